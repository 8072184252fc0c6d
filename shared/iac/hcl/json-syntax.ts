/** Turns HCL's JSON syntax into the tree of the native syntax. */
import { isPlainMap, tryParseObject } from '../../json/json-value.ts';
import { readTemplate } from './expressions.ts';
import { HclSyntaxError, Scanner } from './scanner.ts';
import { type Block, type Body, type Expression, type HclFile, maxDepth } from './syntax.ts';

/** JSON does not mark blocks. These are the ones that Lockkeeper reads, by parent, with their numbers of labels. Others are attributes. */
const blockLabels = new Map(
  Object.entries({
    'configuration/data': 2,
    'configuration/locals': 0,
    'configuration/module': 1,
    'configuration/output': 1,
    'configuration/resource': 2,
    'configuration/terraform': 0,
    'configuration/variable': 1,
    'terraform/backend': 1,
    'terraform/cloud': 0,
    'backend/workspaces': 0,
    'cloud/workspaces': 0,
    'resource/dynamic': 1,
    'resource/lifecycle': 0,
  }),
);

const nowhere = { start: 0, end: 0 };

/** @param holds a file of `values` has no blocks, and its strings are not templates. */
export function parseJsonSyntax(text: string, holds: 'configuration' | 'values'): HclFile {
  const object = tryParseObject(text.replace(/^\uFEFF/, ''));
  try {
    if (object) return { ...bodyOf(object, holds), comments: [] };
  } catch (error) {
    if (!(error instanceof HclSyntaxError)) throw error;
  }
  return { attributes: new Map(), blocks: [], comments: [], errorLine: 1 };
}

function bodyOf(object: Readonly<Record<string, unknown>>, type: string): Body {
  const attributes = new Map<string, Expression>();
  const blocks = Object.entries(object).flatMap(([name, value]) => {
    const labels = blockLabels.get(`${type}/${name}`);
    if (labels !== undefined) return labelled([name], labels, value);
    if (name !== '//') attributes.set(name, expressionOf(value, type === 'values' ? plain : templateOf, 0));
    return [];
  });
  return { attributes, blocks };
}

const labelled = (header: readonly string[], labels: number, value: unknown): Block[] =>
  [value]
    .flat()
    .filter(isPlainMap)
    .flatMap((object) =>
      labels === 0
        ? [{ ...bodyOf(object, header[0] ?? ''), header, ...nowhere }]
        : Object.entries(object).flatMap(([label, inner]) => labelled([...header, label], labels - 1, inner)),
    );

function expressionOf(value: unknown, ofString: (text: string) => Expression, depth: number): Expression {
  if (depth > maxDepth) throw new HclSyntaxError('nested too deeply');
  const inner = (one: unknown): Expression => expressionOf(one, ofString, depth + 1);
  if (typeof value === 'string') return ofString(value);
  if (Array.isArray(value)) return { kind: 'list', items: value.map(inner), ...nowhere };
  if (!isPlainMap(value)) return { kind: 'literal', text: String(value), ...nowhere };
  const entries = Object.entries(value).map(([key, one]) => ({ key: ofString(key), value: inner(one) }));
  return { kind: 'object', entries, ...nowhere };
}

const plain = (text: string): Expression => ({
  kind: 'template',
  parts: [{ kind: 'text', text, ...nowhere }],
  ...nowhere,
});

/** Some strings, such as a variable's default, are taken literally and need not be valid templates. */
function templateOf(text: string): Expression {
  try {
    return { kind: 'template', parts: readTemplate(new Scanner(text), 'input'), ...nowhere };
  } catch (error) {
    if (error instanceof HclSyntaxError) return plain(text);
    throw error;
  }
}
