import { isUnreadable, problemOf } from '../../errors/error.ts';
import { closeEarly } from '../../lifecycle/finish/close-early.ts';
import { loadPlanOrEndRun, protectedEnvironments } from '../../lifecycle/plan/load-plan.ts';
import { prepareLines } from '../../lifecycle/prepare/prepare-lines.ts';
import { verifyScopeReadable } from '../../lifecycle/start/verify-ledger.ts';
import { sourceOfMoves } from '../../lifecycle/transfer/follow-moves.ts';
import { predecessorOf } from '../../lifecycle/transfer/transfer-ownership.ts';
import type { Policy } from '../../model/config/policy.ts';
import { scanOf } from '../../model/run/purpose/purpose.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { withDependencies } from '../../plan/with-dependencies.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { liveCommitsOf, readIntactHead } from '../../store/ledger/head.ts';
import { saveRunOrRetry } from '../../store/runs/run-store.ts';
import { syncScanSchedules } from '../../store/scans/update-schedule.ts';
import { scopeKey } from '../../table/keys.ts';
import { publishScanFailure } from './finalize-scan.ts';

/**
 * Prepares a scan as a plan without a lease, for the selected lines and their dependencies. Uses the current policy, so an automatic scan ends
 * early if scans have since been disabled.
 */
export async function prepareScan(ports: Ports, initial: Run): Promise<void> {
  let run = initial;
  const head = await readIntactHead(ports.table, runScope(run));
  const live = liveCommitsOf(head)?.commit;
  if (live !== undefined && live !== run.commit) run = await saveRunOrRetry(ports, run, { commit: live });
  const asOf = run.scan.asOf ?? { fence: head?.settled?.fence ?? 0, at: run.request.startedAt };
  const failed = changedRun(run, {
    scan: { asOf, ...(scanOf(run)?.by !== 'person' && { watched: true }) },
  });
  const loaded = await loadPlanOrEndRun(ports, run, (problem) => publishScanFailure(ports, failed, problem));
  if (!loaded) return;
  const scan = scanOf(run);
  const { drift, slack } = environmentPolicy(loaded.policy, run.environment);
  if (scan?.by !== 'person' && !drift.enabled)
    return closeEarly(
      ports,
      run,
      'superseded',
      `The policy on ${run.repository.defaultBranch} no longer enables drift scans for ${run.environment}.`,
    );
  await syncScanSchedules(ports, run.repository, loaded.policy);
  await verifyScopeReadable(ports, run).catch(async (error: unknown) => {
    const problem = problemOf(error);
    if (isUnreadable(problem.code)) await publishScanFailure(ports, failed, problem);
    throw error;
  });
  const wanted = scan?.lines ?? configuredLines(loaded.policy, run);
  // Store the selection, so that the findings are treated as partial.
  if (scan && wanted && !scan.lines)
    run = await saveRunOrRetry(ports, run, {
      request: { purpose: { name: 'scan', scan: { ...scan, lines: wanted } }, options: run.request.options },
    });
  const lines = wanted === undefined ? loaded.lines : withDependencies(loaded.lines, wanted);
  const predecessor = (await predecessorOf(ports, run)) ?? (await sourceOfMoves(ports, run, loaded));
  const protects = protectedEnvironments(ports, run, loaded);
  await prepareLines(
    ports,
    run,
    { ...loaded, lines },
    {
      kind: 'drift',
      warnings: loaded.warnings,
      scan: { asOf, ...(drift.notify ? {} : { silent: true }) },
      settings: {
        ...(slack ? { slack } : {}),
        ...(predecessor ? { predecessor: scopeKey(predecessor) } : {}),
        ...(protects.length > 0 ? { protects } : {}),
      },
    },
  );
}

/** A scan requested by a user ignores `drift.lines`. */
const configuredLines = (policy: Policy, { environment, request }: Run): readonly string[] | undefined =>
  scanOf({ request })?.by === 'person' ? undefined : environmentPolicy(policy, environment).drift.lines;
