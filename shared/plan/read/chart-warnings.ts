/** A plan file is YAML 1.2, and a values file is not. Warns wherever the same text would give a chart something else. */
import { isMap, isScalar, isSeq, type Node, type Scalar, type YAMLMap } from 'yaml';
import type { Problem } from '../../errors/error.ts';
import { formatAttributePath } from '../../json/attribute-path.ts';
import { isPlainMap } from '../../json/json-value.ts';
import type { PlanPath } from '../../model/config/plan.ts';
import { quoted } from '../../text/quoted.ts';
import { goKey, goScalar, goText, keepsColon } from '../../yaml/go-scalar.ts';
import { isMergeKey, keyName, mergeSources, pairFinder, pairsOf, resolveAlias, type YamlPair } from '../../yaml/map.ts';
import { MAX_WARNINGS, type YamlTree } from '../../yaml/tree.ts';
import { type ChartValues, formPaths, literalKeyAdvice } from '../chart-values.ts';

interface Difference {
  readonly path: PlanPath;
  readonly of: 'key' | 'value';
  /** Completes a sentence about the value, as in "`tag` is sent as the text `"on"`, but Helm would …". */
  readonly text: string;
}

/** The tree must have no problems, which bounds its aliases. */
export function chartWarnings(charts: readonly ChartValues[], tree: YamlTree): Problem[] {
  const differencesIn = differenceFinder(tree);
  const all = charts.flatMap((chart) =>
    [...keepForms(chart), ...differencesIn(chart)].map((found) => ({ ...found, line: chart.line })),
  );
  const more = all.length > MAX_WARNINGS ? `. ${all.length - MAX_WARNINGS} more such values are not listed` : '';
  return all.slice(0, MAX_WARNINGS).map(({ line, path, of, text }, index) => ({
    code: 'VALUE_AMBIGUOUS',
    message: `line ${quoted(line)}: ${quoted(formatAttributePath(path.slice(2)))} ${text}${index === MAX_WARNINGS - 1 ? more : ''}`,
    at: tree.positionOf(path, of),
  }));
}

/** Not an error, because the file stays valid in the environments that do not run the line. */
const keepForms = ({ values, path }: ChartValues): Difference[] =>
  formPaths(values, path)
    .filter((form) => form.at(-1) === 'keep')
    .map((form) => ({
      path: form.slice(0, -1),
      of: 'value',
      text: `is Lockkeeper’s \`{ keep: true }\`, with which this line cannot be planned. ${literalKeyAdvice('keep')}`,
    }));

function differenceFinder({ document, targets }: YamlTree): (chart: ChartValues) => Difference[] {
  const pairNamed = pairFinder(targets);
  const resolved = (node: unknown): Node | null => resolveAlias((node ?? null) as Node | null, targets);

  const childOf = (node: Node | null, step: string | number): Node | null =>
    resolved(isSeq(node) ? node.items[Number(step)] : isMap(node) ? pairNamed(node, String(step))?.value : null);

  /** In the order in which Helm sets them, so the last of a name wins. */
  const helmPairs = (map: Node | null): YamlPair[] =>
    pairsOf(map as YAMLMap).flatMap((pair) =>
      isMergeKey(pair.key)
        ? (mergeSources(pair.value, targets) ?? []).map(resolved).reverse().flatMap(helmPairs)
        : pair,
    );

  function walk(node: Node | null, value: unknown, path: PlanPath): Difference[] {
    if (isScalar(node)) return located(path, 'value', scalarDifference(node, value, document.text));
    if (Array.isArray(value)) return value.flatMap((item, index) => walk(childOf(node, index), item, [...path, index]));
    if (!isMap(node) || !isPlainMap(value)) return [];
    const helms = new Map(helmPairs(node).map((pair) => [keyName(pair.key, targets), pair]));
    return Object.entries(value).flatMap(([name, inside]) => {
      const [pair, at] = [pairNamed(node, name), [...path, name]];
      return [
        ...located(at, 'key', keyDifference(resolved(pair?.key) as Scalar, name, document.text)),
        ...located(at, 'key', pair === helms.get(name) ? undefined : overridden),
        ...walk(resolved(pair?.value), inside, at),
      ];
    });
  }

  return ({ path, values }) => walk(path.reduce<Node | null>(childOf, document.root), values, path);
}

const located = (path: PlanPath, of: Difference['of'], text: string | undefined): Difference[] =>
  text === undefined ? [] : [{ path, of, text }];

const overridden =
  'keeps this value, but Helm would take the one from a later `<<`: write a single `<<`, as the first key of its map';

function scalarDifference(node: Scalar, ours: unknown, file: string): string | undefined {
  const read = goScalar(node);
  // A template gets every number as a float.
  const helms = typeof read === 'bigint' ? Number(read) : read;
  if (helms === ours) return spellingDifference(node, file);
  const [sent, other] = [ours, helms].map((value) => quoted(JSON.stringify(value)));
  const start = `is sent as the ${typeName(ours)} ${sent}, but Helm would`;
  if (typeof helms === 'number' && !Number.isFinite(helms)) return `${start} refuse it: write ${sent}`;
  if (typeof helms === 'number' && Math.abs(helms) > Number.MAX_SAFE_INTEGER)
    return `${start} round it to a number: write ${sent}, or put the number in one of the \`values_files\``;
  return `${start} read the ${typeName(helms)} ${other}: write ${sent} or ${other}`;
}

const typeName = (value: unknown): string => (typeof value === 'string' ? 'text' : typeof value);

function keyDifference(key: Scalar, name: string, file: string): string | undefined {
  const helms = goKey(key, file);
  if (helms === name) return spellingDifference(key, file);
  if (keepsColon(key, file)) return 'is `null`, but Helm would read the colon as text: write `null`, or use quotes';
  const result = helms === undefined ? 'refuse it' : `rename it to ${quoted(helms)}`;
  return `keeps its key, but Helm would ${result}: write the key as ${quoted(JSON.stringify(name))}`;
}

function spellingDifference(node: Scalar, file: string): string | undefined {
  const written = file.slice(node.range?.[0], node.range?.[1]);
  const code = /[\u0085\u2028\u2029]/.exec(written)?.[0].charCodeAt(0).toString(16).padStart(4, '0');
  if (code)
    return `keeps the character U+${code}, but Helm would read a line break: remove it, or write \`\\u${code}\` in double quotes`;
  if (goText(node, file) !== node.source)
    return 'has an empty line after a `\\`, but Helm would read one more line break there: write `\\n`, or remove that line';
  if (/^[|>][-+]?\d.*\n+ \s*$/.test(written))
    return 'is a block of only spaces, which are dropped, but Helm would keep some: write it in double quotes';
  if (written.startsWith('?') && /[[{,]$/.test(file.slice(0, node.range?.[0]).trimEnd().slice(-1)))
    return 'keeps its `?`, but Helm would read that as the start of a key: put it in quotes';
  return undefined;
}
