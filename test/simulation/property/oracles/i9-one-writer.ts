import type { Observations } from '../state.ts';
import { lastRunOf, setTo, type Write } from './table-writes.ts';

/** I9: provider writes need a live lease, and ledger writes must come from its holder, even if it has expired. Fences never decrease. */
export function writtenWithoutLease(stage: Observations): string[] {
  const atProviders = stage.sent.flatMap(({ run, method, name, lease, at }) => {
    const holds = lease?.['holder'] === run.id && lease['released'] !== true && (lease['expiresAt'] as number) >= at;
    return holds
      ? []
      : [
          `I9: run ${run.id} sent ${method} ${name} while ${String(lease?.['holder'])} had the lease until ${String(lease?.['expiresAt'])}, at ${at}`,
        ];
  });
  return [...atProviders, ...inLedgers(stage)];
}

/** Inserts cannot be fenced. They are harmless because they are empty. */
const isEmptyInsert = (write: Write): boolean =>
  'put' in write.change && (write.change.put['entries'] as unknown[]).length === 0;

/** The next lease holder records a tool job's end under its own fence but the old run's id (P9). */
function isEndNoted(write: Write, fence: number | undefined): boolean {
  const job = setTo(write, 'external') as { readonly run: string; readonly ended?: number } | undefined;
  return job?.ended !== undefined && job.run === lastRunOf(write) && setTo(write, 'fence') === fence;
}

function inLedgers({ harness }: Observations): string[] {
  const leases = new Map<string, { holder: string; fence: number }>();
  const fences = new Map<string, number>();
  const wrong: string[] = [];
  for (const write of harness.memory.writes.filter(({ applied }) => applied)) {
    const { pk, sk } = write.key;
    if (sk === 'LEASE' && pk.startsWith('SCOPE#')) {
      const before = leases.get(pk);
      const fence = (setTo(write, 'fence') as number | undefined) ?? before?.fence ?? 0;
      if (before && fence < before.fence)
        wrong.push(`I9: the fence of ${pk} went back from ${before.fence} to ${fence}`);
      leases.set(pk, { holder: (setTo(write, 'holder') as string | undefined) ?? before?.holder ?? '', fence });
    }
    if (!sk.startsWith('LEDGER#')) continue;
    const lease = leases.get(pk);
    const run = isEmptyInsert(write) || isEndNoted(write, lease?.fence) ? undefined : lastRunOf(write);
    const holder = lease?.holder;
    if (run !== undefined && run !== holder)
      wrong.push(`I9: run ${run} wrote ${pk} ${sk} while ${holder} had the lease`);
    const item = `${pk} ${sk}`;
    const fence = setTo(write, 'fence') as number | undefined;
    if ('delete' in write.change) fences.delete(item);
    else if (fence !== undefined) {
      if (fence < (fences.get(item) ?? 0)) wrong.push(`I9: the fence of ${item} went back to ${fence}`);
      fences.set(item, fence);
    }
  }
  return wrong;
}
