/** Makes `.gitlab-ci.yml` include the generated jobs, and changes none of its other rows. */
import { isDeepStrictEqual } from 'node:util';
import { isMap, isNode, isScalar, isSeq, type Node, parseAllDocuments } from 'yaml';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { isPlainMap } from '../../../../shared/json/json-value.ts';
import { gitlabPath } from '../../ci/workflow-names.ts';

export const mainPath = '.gitlab-ci.yml';
const entry = `local: ${gitlabPath}`;

export interface MainFile {
  /** The file with the include. Undefined if it cannot be added safely. */
  readonly text: string | undefined;
  /** The pipeline stage for the generated jobs. */
  readonly stage: string;
  readonly notes: readonly string[];
}

export function includeIn(text: string): MainFile {
  const before = settingsIn(text);
  const included = [before?.['include'] ?? []].flat();
  const isIncluded = included.some(
    (one) => String(isPlainMap(one) ? one['local'] : one).replace(/^\//, '') === gitlabPath,
  );
  const edited = isIncluded ? text : before && withInclude(text);
  const expected = { ...before, include: [...included, { local: gitlabPath }] };
  const isSafe = isIncluded || (edited !== undefined && isDeepStrictEqual(settingsIn(edited), expected));
  const manual = `${mainPath} was not changed. Add \`- ${entry}\` to its \`include\` list.`;
  return {
    text: isSafe ? edited : undefined,
    stage: stageIn(before?.['stages']),
    notes: [...(isSafe ? [] : [manual]), ...workflowNotes(before ?? {})],
  };
}

/** The last document: a header with `spec` may come before it. */
const documentOf = (text: string) => parseAllDocuments(text, { uniqueKeys: false, logLevel: 'silent' }).at(-1);

function settingsIn(text: string): Record<string, unknown> | undefined {
  const document = documentOf(text);
  if (document?.errors.length || /[\0\ufffd]/.test(text)) return undefined;
  const value: unknown = orUndefined(() => document?.toJS({ maxAliasCount: 10_000 }) ?? {});
  return isPlainMap(value) ? value : undefined;
}

function withInclude(text: string): string {
  const newline = text.includes('\r\n') ? '\r\n' : '\n';
  const insert = (at: number, rows: readonly string[]): string => {
    const head = text.slice(0, at);
    return `${head}${head === '' || head.endsWith('\n') ? '' : newline}${rows.join(newline)}${newline}${text.slice(at)}`;
  };
  const top = documentOf(text)?.contents;
  const pair = isMap(top) ? top.items.find(({ key }) => isScalar(key) && key.value === 'include') : undefined;
  if (!pair || !isNode(pair.value))
    return insert(text.length, [...(text === '' ? [] : ['']), 'include:', `  - ${entry}`]);
  const value: Node = pair.value;
  const [start = 0, end = 0] = value.range ?? [];
  const indent = ' '.repeat(start - text.lastIndexOf('\n', start) - 1);
  const own = text.slice(start, end);
  const replace = (by: string): string => `${text.slice(0, start)}${by}${text.slice(end)}`;
  if (isSeq(value) && !value.flow) return insert(end, [`${indent}- ${entry}`]);
  if (isSeq(value)) return replace(own.replace(/,?\s*\]$/, `${value.items.length > 0 ? ', ' : ''}{ ${entry} }]`));
  if (!isMap(value) || value.flow) return replace(`[${own}, { ${entry} }]`);
  return replace(`- ${own.trimEnd().replaceAll('\n', '\n  ')}${newline}${indent}- ${entry}${newline}`);
}

/** A pipeline whose jobs are all in `.pre` or `.post` does not start. */
function stageIn(stages: unknown): string {
  const names = [stages ?? []].flat(10).filter((name) => typeof name === 'string' && !name.startsWith('.'));
  return names.includes('deploy') ? 'deploy' : String(names.at(-1) ?? 'deploy');
}

function workflowNotes({ workflow, include: _, ...rest }: Record<string, unknown>): string[] {
  if (isPlainMap(workflow) && workflow['rules'])
    return [`Check that \`workflow:rules\` in ${mainPath} lets merge request and scheduled pipelines run.`];
  const hasJobs = Object.values(rest).some((value) => isPlainMap(value) && 'script' in value);
  return hasJobs && !/merge_request/i.test(JSON.stringify(rest))
    ? [
        'Merge requests get a pipeline of their own. Add your tests to it with `rules`, so that they still gate a merge.',
      ]
    : [];
}
