import { isStack } from '../engine/line-call.ts';
import { savedIn } from '../engine/stack-effects.ts';
import { LockkeeperError } from '../errors/error.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import { inEnvironment, policyOf } from '../policy/policy.ts';
import type { Policy } from '../policy/types.ts';
import { keepObject, sourcesPrefix } from '../stacks/kept-object.ts';
import { backendId, splitInitArgs } from '../stacks/terraform/backend.ts';
import type { KeptObject, LineSpec, Run, SourceOf, StackSpec } from './items.ts';
import { loadPolicy } from './load-policy.ts';
import type { PhaseLine } from './phase.ts';
import { readRunLines } from './run-store.ts';
import type { ControlWorld } from './world.ts';

/** The environment's tool settings from policy. Empty if policy has no `stacks` section, so older stacks can still be destroyed. */
export function stackSpec(policy: Policy, run: Pick<Run, 'environment' | 'options'>): StackSpec {
  const { stacks, drift } = inEnvironment(policy, run.environment);
  const { env = {}, secrets = {}, planRole, applyRole, timeLimitMs = usualTimeLimitMs } = stacks ?? {};
  return {
    env,
    ...policyBackends(policy),
    // Unmerged code is planned without secrets.
    secrets: run.options.afterMerge ? {} : secrets,
    ...(planRole === undefined ? {} : { planRole }),
    ...(applyRole === undefined ? {} : { applyRole }),
    timeLimitMs,
    show: drift.show ?? [],
  };
}

function policyBackends({ environments }: Policy): Pick<StackSpec, 'backends'> {
  const ids = Object.entries(environments).map(([name, { stacks }]) => [name, backendId(splitInitArgs(stacks?.env['TF_CLI_ARGS_init'] ?? '').config)] as const);
  return ids.some(([, id]) => id !== undefined) ? { backends: Object.fromEntries(ids.map(([name, id]) => [name, id ?? 'default'])) } : {};
}

const usualTimeLimitMs = 3_600_000;

/** Addresses of the secrets that an environment's tools are given. */
export const stackSecrets = (policy: Policy, run: Pick<Run, 'environment' | 'options'>): readonly string[] => Object.values(stackSpec(policy, run).secrets);

export const holdsStack = ({ entries }: Pick<LedgerLine, 'entries'>): boolean => entries.some(({ stack }) => stack !== undefined);

/**
 * Adds tool settings and the approved saved plan to stack lines. Each phase carries the saved plan over from the previous one, so a recheck's
 * plan replaces it only if that plan is approved.
 */
export async function withStacks(
  world: ControlWorld,
  run: Run,
  lines: readonly PhaseLine[],
  policy: Policy,
  isStackLine: (spec: LineSpec) => boolean = (spec) => isStack(world, spec),
): Promise<PhaseLine[]> {
  if (!lines.some(({ spec }) => isStackLine(spec))) return [...lines];
  const given = stackSpec(policy, run);
  const known = new Map((await readRunLines(world.table, run.id)).map(({ spec, result }) => [spec.id, [result?.stack?.saved, spec.stack?.saved]]));
  return lines.map(({ spec, after }) => {
    if (!isStackLine(spec)) return { spec, after };
    const wanted = spec.approved && savedIn(spec.approved)?.sha256;
    const saved = (known.get(spec.id) ?? []).find((one): one is KeptObject => one !== undefined && (wanted === undefined || one.sha256 === wanted));
    return { spec: { ...spec, stack: { ...given, ...(saved ? { saved } : {}) } }, after };
  });
}

/**
 * Stores encrypted source archives, so tool jobs need no repository access. A missing or oversized commit fails only the lines that need it;
 * other code host errors are thrown.
 */
export async function storeSources(world: ControlWorld, run: Run, commits: readonly string[]): Promise<Pick<Run, 'sources'>> {
  const wanted = [...new Set(commits)];
  if (wanted.length === 0) return {};
  const stored: [string, SourceOf][] = [];
  for (const commit of wanted) stored.push([commit, await storeSource(world, run, commit)]);
  return { sources: { ...run.sources, ...Object.fromEntries(stored) } };
}

const ofTheLine: ReadonlySet<string> = new Set(['SOURCE_TOO_LARGE', 'PROVIDER_NOT_FOUND', 'PLAN_MISSING']);

async function storeSource(world: ControlWorld, run: Run, commit: string): Promise<SourceOf> {
  try {
    const bytes = await world.codeHost.archive(run.repository, commit);
    return await keepObject(world, `${sourcesPrefix}${run.id}/`, world.ids.fresh(), bytes);
  } catch (error) {
    if (!(error instanceof LockkeeperError) || !ofTheLine.has(error.code)) throw error;
    return { problem: error.problem };
  }
}

/** Collects the sources, secret addresses and tool settings for the stacks of a removal, from the ledger and policy. */
export async function stacksOfRemoval(
  world: ControlWorld,
  run: Run,
  taken: readonly LedgerLine[],
  policy?: Policy,
): Promise<{ readonly sources: Pick<Run, 'sources'>; readonly tools: readonly string[]; give(lines: readonly PhaseLine[]): Promise<PhaseLine[]> }> {
  const holding = new Set(taken.filter(holdsStack).map(({ line }) => line));
  if (holding.size === 0) return { sources: {}, tools: [], give: async (lines) => [...lines] };
  // An invalid policy must not keep previews alive, so fall back to the defaults.
  const known = policy ?? (await loadPolicy(world, run.repository).catch(() => policyOf()));
  const entries = taken.flatMap((line) => line.entries).filter(({ createdBy }) => createdBy !== 'adopted');
  return {
    sources: await storeSources(
      world,
      run,
      entries.flatMap(({ stack }) => stack?.commit ?? []),
    ),
    tools: stackSecrets(known, run),
    give: (lines) => withStacks(world, run, lines, known, ({ id }) => holding.has(id)),
  };
}
