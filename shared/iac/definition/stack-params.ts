/** What the ops of all stack tools share. */

import { z } from 'zod';
import { parseExact } from '../../json/exact-json.ts';
import type { Params, Scalar } from '../../model/config/plan.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import type { Op, OutputSpec } from '../../model/op/op.ts';
import { isValue, type Resolved, type ResolvedParams, type Value } from '../../model/op/value.ts';
import { noResource } from '../../plan/params/no-resource.ts';
import { invalid, invalidParam, plainOutput } from '../../plan/params/param.ts';
import { entriesAt } from '../../plan/params/value-tree.ts';
import { leaves } from '../../plan/resolve.ts';
import { quoted } from '../../text/quoted.ts';

/** A stack's op only describes the stack, and a tool job runs the tool. So the op has no provider to call. */
export const stackOp = {
  ...noResource,
  version: 1,
  provider: z.strictObject({}),
  defaults: (given) => given,
  identity: async () => ({}),
  diff: () => [],
} satisfies Partial<Op<undefined>>;

const subpathPattern = /^(?:\.|(?!.*(?:^|\/)\.{0,2}(?:\/|$))[^/\\\p{Cc}][^\\\p{Cc}]*(?<!\/))$/u;

/** A relative path that cannot escape the repository. */
export const repositoryPath = z
  .string()
  .regex(
    subpathPattern,
    'expected a relative path such as `infra/network`, without `..`, `//` or a leading or trailing `/`',
  );

/** A file relative to the stack's folder. It may lie in a parent folder; the job refuses one outside the repository. */
export const relativeFile = z
  .string()
  .regex(
    /^[^/\\\p{Cc}][^\\\p{Cc}]*(?<!\/)$/u,
    'expected a file relative to `path`, such as `../envs/production.tfvars`',
  );

const watchPattern = z
  .string()
  .regex(
    /^(?![/!])(?:[^\\?[\]{}\p{Cc}]|\$\{ctx\.[\w.]+\})+$/u,
    'expected a path relative to `path` with only `*` and `**` as wildcards, such as `../shared/**/*.json`',
  );

export const whenChangedParam = z
  .union([z.boolean(), z.array(watchPattern)], {
    error: 'expected `true`, `false` or a list of paths relative to `path`, such as `[../shared/**/*.json]`',
  })
  .optional()
  .describe(
    'Skip the stack while its files, local modules and inputs match the last successful apply. A list adds paths to watch, relative to `path`. Drift scans still cover it. Default: `false`.',
  );

/** The error for a workspace or stack name. It quotes the value, because the plan file may show only a template. */
export const invalidName = (rule: string): { error(issue: { readonly input: unknown }): string } => ({
  error: ({ input }) =>
    `${quoted(String(input))} is not valid: ${rule}. For one per branch or pull request, use \`\${ctx.slug}\``,
});

export const exactVersion = (example: string) =>
  z.string().regex(/^\d+\.\d+\.\d+$/, `expected an exact version, such as \`${example}\``);

/** Returns the outputs that the line exposes. Their sensitivity is unknown until the tool runs. */
export function declaredOutputs(line: Params, name: z.ZodType<string>, about: string): Record<string, OutputSpec> {
  const names = z.array(name).safeParse(line['outputs'] ?? []);
  return Object.fromEntries((names.data ?? []).map((output) => [output, plainOutput(about)]));
}

/** Collects the tool's input values and marks the secret ones. Omits pending values. @throws LockkeeperError PARAM_INVALID for `keep`. */
export function stackVariables(
  given: ResolvedParams,
  param: string,
  keepHint: string,
): Pick<StackLine, 'variables' | 'secretVariables' | 'structured'> {
  const all = given[param] ?? {};
  if (Array.isArray(all) || isValue(all)) throw invalid(`\`${param}\` must be a map of names to values.`);
  const kept = leaves({ [param]: all }).find(({ value }) => value.kind === 'keep');
  if (kept) throw invalidParam(kept.path, `cannot be \`keep\`: ${keepHint}`);
  const known = entriesAt(given, param).filter(([, node]) =>
    leaves({ node }).every(({ value }) => value.kind === 'known'),
  );
  const structured = known.filter(([, node]) => !isValue(node) || (node.kind === 'known' && node.structured));
  return {
    variables: Object.fromEntries(known.map(([name, node]) => [name, encoded(node)])),
    secretVariables: known.filter(([, node]) => isValue(node) && secretsIn(node).length > 0).map(([name]) => name),
    ...(structured.length > 0
      ? { structured: Object.fromEntries(structured.map(([name, node]) => [name, { secrets: secretsIn(node) }])) }
      : {}),
  };
}

/** A list or map becomes JSON text. Another stack's list or map inside it is nested, not quoted. */
function encoded(node: Resolved): Scalar {
  if (isValue(node) && node.kind === 'known') return node.value;
  return JSON.stringify(
    mapLeaves(node, (leaf) =>
      leaf.kind !== 'known' ? null : leaf.structured ? parseExact(String(leaf.value)) : leaf.value,
    ),
  );
}

export function mapLeaves(node: Resolved, convert: (leaf: Value) => unknown): unknown {
  if (Array.isArray(node)) return node.map((item: Resolved) => mapLeaves(item, convert));
  return isValue(node)
    ? convert(node)
    : Object.fromEntries(Object.entries(node).map(([name, child]) => [name, mapLeaves(child, convert)]));
}

export const secretsIn = (node: Resolved): string[] =>
  leaves({ node }).flatMap(({ value }) => (value.kind === 'known' && value.sensitive ? [String(value.value)] : []));
