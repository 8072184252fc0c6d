/** Finds out whether a command would run a protected environment, without any of a plugin's code. */
import { registry } from '../../../shared/adapters/registry.ts';
import { orUndefined } from '../../../shared/errors/error.ts';
import type { ProviderBlock } from '../../../shared/model/config/plan.ts';
import { environmentsOf, type Run } from '../../../shared/model/run/run.ts';
import { blockOfLine } from '../../../shared/plan/provider-override.ts';
import { draftPlan } from '../../../shared/plan/read/parse.ts';
import { gitCodeHost } from '../../../shared/platform/git/code-host.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import { listPendingApprovals } from '../../../shared/store/approvals/find-request.ts';
import { readLedger } from '../../../shared/store/ledger/ledger-line.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import type { State } from '../../queries/reader.ts';
import type { Backend } from '../backends/backend.ts';
import { readPlanBytes } from '../checkout/project/plan-file.ts';
import { type Checkout, placeholderRelease } from '../checkout/release.ts';
import { stateUrlOf } from '../checkout/state-variables.ts';
import type { Context } from '../model/context.ts';
import type { Input } from '../model/input.ts';
import { isReadyToResume, listActiveRuns } from '../runs/poll-run.ts';

export interface PluginUse {
  readonly command: string;
  readonly input: Input<never, 'run' | 'digest'>;
  readonly backend: Pick<Backend, 'read' | 'readScope'>;
}

/** The commands that remove what the ledger has, whatever the plan says now. */
const removals: readonly string[] = ['destroy', 'prune', 'forget', 'move'];

/** Returns why the command counts as protected, as a sentence without its full stop. */
export async function findProtection(
  { command, input, backend }: PluginUse,
  { folder, repository }: Checkout,
  { cwd, environment, readOnly }: Pick<Context, 'cwd' | 'environment' | 'readOnly'>,
): Promise<string | undefined> {
  const policy = await loadPolicy({ codeHost: gitCodeHost(folder) }, repository).catch(() => undefined);
  if (!policy) return 'Any environment may be protected while lockkeeper.yaml cannot be read from the default branch';
  const guarded = (names: readonly string[]): string | undefined => names.find((name) => isProtected(policy, name));
  const ofRun = (run: Run): string | undefined => run.settings.protects?.[0] ?? guarded([run.environment]);
  if (input.digest !== undefined && command !== 'show') return `${command} acts on a run that needs approval`;
  const named = (input.env || environment['LOCKKEEPER_CTX_ENV'])?.trim();
  if (!named && command === 'drift') return 'Without --env, drift may read a protected environment';
  const selected = named || 'preview';

  async function written(): Promise<string | undefined> {
    const { run } = input;
    if (run !== undefined)
      return backend.read(async (state) => ofRun(await findRun(state.store, state.repository.id, run)));
    if (!removals.includes(command)) return guarded(writtenByPlan(cwd, input.plan, selected));
    const ledger = await backend.readScope(input, ({ store }, { key }) => readLedger(store.table, key)).catch(() => []);
    const held = ledger.filter(({ entries }) => entries.length > 0);
    return guarded(held.flatMap((line) => environmentsOf({ environment: selected }, line)));
  }
  const own = guarded([selected]) ?? (await written());
  if (own !== undefined) return `The environment ${own} is protected`;
  if (readOnly) return undefined;
  // On PostgreSQL a command resumes only the runs of its own scope and environment.
  const resumed = stateUrlOf(input, environment) ? undefined : (await backend.read(unfinishedRuns)).find(ofRun);
  return resumed && `This command could resume run ${resumed.id.slice(0, 12)} of ${ofRun(resumed)}, which is protected`;
}

/** The environments that the plan's built-in lines target. The run reports a plan that cannot be read. */
function writtenByPlan(cwd: string, path: string, environment: string): string[] {
  const draft = orUndefined(() => draftPlan(readPlanBytes(cwd, path), path).draft);
  const context = placeholderRelease(environment, {});
  return (draft?.lines ?? []).flatMap((line) => {
    const op = line.environments?.includes(environment) === false ? undefined : registry.find(line.adapter, line.op);
    const block = blockOfLine({ providers: draft?.providers ?? {} }, line) as ProviderBlock;
    return orUndefined(() => op?.writesEnvironment(op.defaults(line.params, context), block, context)) ?? [];
  });
}

async function unfinishedRuns({ store, repository }: State): Promise<Run[]> {
  const awaiting = (await listPendingApprovals(store, repository.id)).map(({ run }) => run);
  const ready = await Promise.all(awaiting.map((run) => isReadyToResume(store, run)));
  return [...(await listActiveRuns(store)), ...awaiting.filter((_run, index) => ready[index])];
}
