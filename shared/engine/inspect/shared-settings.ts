/**
 * Finds values that differ between previews but go to a resource that all previews share. It plans the lines for two imaginary previews, as
 * if nothing existed: a resource with the same key in both is shared. So it works for every op, and needs no provider.
 */

import { isDeepStrictEqual } from 'node:util';
import { orUndefined, type Problem } from '../../errors/error.ts';
import type { ActiveLine, Plan, ReleaseContext } from '../../model/config/plan.ts';
import { classify } from '../../model/op/line-kind.ts';
import { declaredOutputs, type Op } from '../../model/op/op.ts';
import type { ResourceChange } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { activateLines } from '../../plan/activate.ts';
import { resolveParams } from '../../plan/resolve.ts';
import { mainScope } from '../../plan/scope.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { MAX_WARNINGS } from '../../yaml/tree.ts';
import { emptyReading } from './ownership/context.ts';
import { keepAsPending } from './ownership/declaration.ts';

type Registry = Pick<Ports, 'registry' | 'variable'>;

/** Stand-ins for outputs and secrets, in a form that ids, names and hosts accept. */
const [usual, different] = ['a'.repeat(20), 'b'.repeat(20)];
const defaultHint =
  'Give each preview its own resource, with `${ctx.slug}` in its name, or use a value that suits them all.';

/** @param lines the plan's active lines in `context`, in dependency order. */
export function sharedSettingWarnings(
  ports: Registry,
  plan: Plan,
  lines: readonly ActiveLine[],
  context: ReleaseContext,
): Problem[] {
  const isPreview =
    context.scope !== mainScope && (context.pullRequest !== undefined || context.environment === 'preview');
  const pullRequest = (context.pullRequest ?? 0) + 1;
  const other = {
    ...context,
    pullRequest,
    scope: `pr-${pullRequest}`,
    branch: `${context.branch}-2`,
    sha: 'f'.repeat(40),
  };
  const twins = isPreview ? orUndefined(() => activateLines(plan, other, ports.registry, ports.variable)) : undefined;
  if (twins === undefined) return [];
  const byId = new Map(lines.map((line) => [line.id, line]));
  const perPreview = new Set<string>();
  const varies = (id: string, output: string): boolean => {
    const source = byId.get(id);
    const isOfDeployment =
      source && declaredOutputs(opOf(ports, source), source.params)[output]?.available === 'external';
    return perPreview.has(id) || isOfDeployment === true;
  };
  const warnings = lines.flatMap((line, at): Problem[] => {
    const op = opOf(ports, line);
    const [one, two] = [withStandIns(line, () => false), withStandIns(twins[at] as ActiveLine, varies)];
    if (isDeepStrictEqual(one, two)) return [];
    const [first, second] = [changesOf(op, one, context), changesOf(op, two, other)];
    const shared = first.flatMap((change) =>
      second.filter(({ key }) => key === change.key).map((twin) => [change, twin] as const),
    );
    if (shared.length === 0) perPreview.add(line.id);
    const paths = shared.flatMap(([change, twin]) => differingPaths(change, twin));
    return paths.length === 0 ? [] : [warningFor(plan, line, paths, op)];
  });
  return warnings.slice(0, MAX_WARNINGS);
}

/** What a line would create if nothing existed, with stand-ins for its references. */
export const imaginedChanges = (
  ports: Registry,
  line: ActiveLine,
  context: ReleaseContext,
): readonly ResourceChange[] =>
  orUndefined(() =>
    changesOf(
      opOf(ports, line),
      withStandIns(line, () => false),
      context,
    ),
  ) ?? [];

function withStandIns({ params }: ActiveLine, varies: (line: string, output: string) => boolean): ResolvedParams {
  const output = (line: string, name: string) => ({ value: varies(line, name) ? different : usual, sensitive: false });
  return resolveParams(keepAsPending(params) as ActiveLine['params'], { output, secret: () => usual });
}

/** Empty for a line that holds no setting, and for one that does not accept the stand-ins. */
function changesOf(op: Op, params: ResolvedParams, context: ReleaseContext): readonly ResourceChange[] {
  if (classify(op).kind !== 'resource' || op.promotes !== undefined) return [];
  // An op may reject an imaginary value in any way, and that must not fail the run.
  return orUndefined(() => op.diff(params, emptyReading(op), context)) ?? [];
}

const differingPaths = (change: ResourceChange, twin: ResourceChange): string[] =>
  change.fields
    .filter(({ path, hashAfter }) => twin.fields.some((field) => field.path === path && field.hashAfter !== hashAfter))
    .map(({ path }) => path);

function warningFor(plan: Plan, { id, fieldParams = [] }: ActiveLine, paths: readonly string[], op: Op): Problem {
  const names = [...new Set(paths.map((path) => fieldParams.find((one) => one.path === path)?.param ?? path))];
  const at = plan.lines.find((line) => line.id === id)?.at;
  const message = `line ${quoted(id)}: each preview has its own value for ${listed(names, 'and')}, but all previews read the same setting, and only one pull request can set it`;
  return { code: 'VALUE_SHARED', message, hint: op.sharedSettingHint ?? defaultHint, ...(at && { at }) };
}
