/**
 * Keeps a `destroy` command and another scope's run of the same target apart (P10). They hold different leases, so each
 * saves its job's record and only then looks for the other. At least one of them sees the other.
 *
 *     destroy:  record ─▶ look ─▶ run, or give way
 *     run:      record ─▶ look ─▶ run, or wait and look again
 *
 * If a permissions boundary denies the look, no `destroy` starts, so a run has none to wait for.
 */

import { isDenied } from '../../../errors/details.ts';
import { problemOf } from '../../../errors/error.ts';
import type { StartRefusal } from '../../../iac/jobs/runner-limits.ts';
import { canonicalJson } from '../../../json/canonical-json.ts';
import { isJobOpen } from '../../../model/iac/tool-record.ts';
import { commandEntryIn } from '../../../model/kinds/command.ts';
import type { CommandEntry, UsedResources } from '../../../model/ledger/command-entry.ts';
import { resourcesUsedBy, teardownsOf } from '../../../model/ledger/teardown.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { isLive, readIntactLease } from '../../../store/lease/lease.ts';
import { holderLabel } from '../../../store/lease/uses.ts';
import { inBatches } from '../../../table/write.ts';
import type { HoldContext } from '../../remove/release.ts';
import { requireToolPorts } from '../../stacks/job/job.ts';
import type { CommandContext } from '../records/context.ts';
import { scriptReader } from '../records/destroy-scripts.ts';
import { readUsedResources } from '../records/used-resources.ts';
import { findProvider, type ProviderSearch, type RemovedCommand } from './find-provider.ts';
import { listScopes, readAwaited, readIntactLedger, readNeighbours } from './neighbours.ts';
import { findResourceUser } from './remaining-user.ts';

type Job = HoldContext & { readonly ports: WorkerPorts };

const searchOf = ({ ports, run }: Job): ProviderSearch => ({
  ports,
  run,
  read: scriptReader({ keys: ports.keys, objects: requireToolPorts(ports).objects }),
});

const unlessDenied = <T>(read: Promise<T>): Promise<T | undefined> =>
  read.catch((error: unknown) => {
    if (!isDenied(problemOf(error))) throw error;
    return undefined;
  });

const cannotLook: StartRefusal = {
  message:
    'AWS denies the line worker `dynamodb:Query` on the table’s index `repo`. Unlike 0.2.0, it checks there that no other scope uses what a `destroy` command removes. Allow that in its permissions boundary.',
  permanent: true,
};

/** Refuses a `destroy` if a line began to need its target after the removal was prepared. Only preparation can hand a teardown over. */
export async function lateUser(job: Job, entry: CommandEntry): Promise<StartRefusal | undefined> {
  const { ports, run, scope, ledger } = job;
  const refusal = (why: string): StartRefusal => ({
    message: `${why}. Another removal leaves the command to that line.`,
    permanent: true,
  });
  const user = await findResourceUser(job, teardownsOf(entry.record));
  if (user) return refusal(user.why);
  const neighbours = await unlessDenied(readNeighbours(ports, run, []));
  if (!neighbours) return cannotLook;
  const removed = { scope, holder: ledger, entry, awaited: (await readAwaited(ports, scope, entry))?.entry };
  const others = neighbours.live.filter((neighbour) => neighbour.scope !== scope);
  const { provider } = await findProvider(searchOf(job), removed, others);
  return provider && refusal(`Line ${provider.line} of ${holderLabel(provider, run)} now provides the same thing`);
}

/** Holds a run back while another scope's `destroy` works on its target, or on a resource whose outputs it receives. */
export async function removalAhead(job: CommandContext & Job, entry: CommandEntry): Promise<StartRefusal | undefined> {
  const { ports, run, scope, ledger } = job;
  const others = ((await unlessDenied(listScopes(ports.table, run))) ?? []).filter((other) => other.scope !== scope);
  const removedCommands = (await inBatches(others, (other) => runningDestroys(job, other.scope))).flat();
  if (removedCommands.length === 0) return undefined;
  const [search, used] = [searchOf(job), namesOf(await readUsedResources(job))];
  for (const removed of removedCommands) {
    const sharesResource = namesOf(teardownsOf(removed.entry.record).flatMap(resourcesUsedBy)).some((name) =>
      used.includes(name),
    );
    const self = { scope, line: ledger.line, holder: ledger, entry };
    if (!sharesResource && !(await findProvider(search, removed, [self])).provider) continue;
    const { line } = removed.holder;
    const whose = `line ${line} of ${holderLabel({ scope: removed.scope, line }, run)}`;
    return { message: `the \`destroy\` command of ${whose} has not ended`, permanent: false };
  }
  return undefined;
}

const namesOf = (used: readonly UsedResources[]): string[] =>
  used.flatMap(({ adapter, account, keys }) => keys.map((key) => canonicalJson([adapter, account, key])));

/** Ignores jobs under an expired lease: polls renew the lease, so no worker is left to close their records. */
async function runningDestroys({ ports }: Job, scope: string): Promise<RemovedCommand[]> {
  const lease = await readIntactLease(ports, scope);
  if (!lease || !isLive(lease, ports.clock.now())) return [];
  const removedCommands: RemovedCommand[] = [];
  for (const holder of (await readIntactLedger(ports, scope)).lines) {
    const entry = commandEntryIn(holder);
    if (entry?.record.destroying === undefined || !isJobOpen(holder.external)) continue;
    removedCommands.push({ scope, holder, entry, awaited: (await readAwaited(ports, scope, entry))?.entry });
  }
  return removedCommands;
}
