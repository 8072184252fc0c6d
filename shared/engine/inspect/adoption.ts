import type { Problem } from '../../errors/error.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { fingerprint } from '../../secrets/fingerprint.ts';
import { isAdoptRun } from '../../store/overrides/adoption.ts';
import { type ObservedResources, storeObserved } from '../../store/overrides/observed.ts';
import { runTtl } from '../../store/runs/run-log.ts';
import type { EvaluatedResource, InspectContext, Inspection } from './ownership/context.ts';
import type { Verdict } from './ownership/evaluate-resource.ts';

/** Whether the line overwrites an unmanaged resource, or would do so if a user allowed it. */
export const isAdoption = (verdict: Verdict | undefined): boolean =>
  (verdict?.do === 'update' && verdict.adopts === true) ||
  (verdict?.do === 'refuse' && verdict.problem.code === 'ADOPT_REQUIRED');

/** Stores the resources that need adoption before they are shown, so that a later override covers exactly that state. */
export async function recordShownAdoptions(job: InspectContext, { refusal, resources }: Inspection): Promise<void> {
  const { ports, scope, run, line } = job;
  if (refusal?.code !== 'ADOPT_REQUIRED') return;
  const found: ObservedResources = resources.flatMap(({ verdict, live, identity }) =>
    isAdoption(verdict) && live
      ? [{ identity: identityHash(identity), held: fingerprint(ports.keys.fingerprint, live.hash) }]
      : [],
  );
  const until = runTtl(ports.clock.now());
  await storeObserved(ports, scope, line.spec.id, 'lift', { run: run.id, resources: found, until });
}

/**
 * Refuses an adopt command for a line with nothing to adopt, instead of applying unrelated changes. Resources that this run adopted in an
 * earlier attempt or round still count.
 */
export function nothingToAdopt(job: InspectContext, resources: readonly EvaluatedResource[]): Problem | undefined {
  const { run, line, ledger } = job;
  if (!isAdoptRun(run, line.spec.id)) return undefined;
  if (resources.some(({ verdict }) => isAdoption(verdict) || verdict.do === 'adopt')) return undefined;
  const taken = ledger?.entries.some(
    (entry) => entry.createdBy === 'adopted' && (entry.run === run.id || entry.updatedBy === run.id),
  );
  return taken ? undefined : { code: 'NOTHING_TO_ADOPT', message: `Line ${line.spec.id} has nothing to adopt.` };
}
