import { withRestoreRedeploys } from '../../engine/restore/redeploy.ts';
import { releasesToRestore, restoredByRollback } from '../../engine/restore/selection.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { runningToolJobs } from '../../lifecycle/finish/finalize.ts';
import { destroyLines } from '../../lifecycle/prepare/destroy-lines.ts';
import type { Entry, LedgerLine } from '../../model/ledger/entry.ts';
import { withJobSettingsOf } from '../../model/run/lines/line-spec.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { continuesOnFailure } from '../../model/run/on-failure.ts';
import { appliesPlan } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { hasCrashed, isCancelled, type Run, runScope } from '../../model/run/run.ts';
import { count } from '../../render/text/labels.ts';
import { mustRollBack } from '../../reporting/report/build-report.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { enterLease } from '../../store/lease/lease.ts';
import { createdByRun } from '../../store/ledger/created-by-run.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { enterPhase } from '../../store/runs/lines/enter-phase.ts';
import { logEvent } from '../../store/runs/run-log.ts';
import { readLinesOfRound } from '../../store/runs/run-store.ts';
import { stopRecordedJobs } from '../../store/tool-jobs/stop-recorded-jobs.ts';

export async function needsRollback(ports: Pick<Ports, 'table'>, run: Run): Promise<boolean> {
  if (!appliesPlan(run.kind) || isCancelled(run) || traitsOf(run).appliesReleased) return false;
  return hasCrashed(run) || mustRollBack(run, await readLinesOfRound(ports.table, run));
}

/** Starts rolling back the changes of all rounds or, with `on_failure: continue`, of the failed lines. Returns false if there are none. */
export async function rollBack(
  ports: BasePorts & Pick<Ports, 'objects' | 'keys' | 'tools'>,
  run: Run,
): Promise<boolean> {
  const scope = runScope(run);
  const head = await readHead(ports.table, scope);
  const [made, updated] = [createdByRun(run.id, head), restoredByRollback(run, head)];
  const ledger = await readLedger(ports.table, scope);
  await stopOwnToolJobs(ports, run, ledger);
  const released = releasesToRestore(run, head);
  const written = ledger.filter(({ entries }) => entries.some((one) => made(one) || updated(one) || released(one)));
  if (written.length === 0) return false;
  const ran = await readLinesOfRound(ports.table, run);
  const failed = new Set(ran.filter(isRolledBackAlone).map(({ spec }) => spec.id));
  // mutation-point: on-failure.finished-stay
  const stays = ({ line }: LedgerLine): boolean => continuesOnFailure(run) && !failed.has(line);
  const lines = destroyLines(written, (line) => !stays(line));
  if (lines.length === 0) return false;
  const specs = new Map(ran.map((line) => [line.spec.id, line.spec]));
  // A build would also take the values of the lines that stay, and so get half of the release.
  const due = new Set(ledger.filter(stays).flatMap(({ entries }) => entries.flatMap(dueDeployment)));
  const isRedeployed = (entry: Entry): boolean =>
    updated(entry) && !due.has(deploymentOf(entry, entry.previous?.redeploy));
  const restoring = new Set(written.filter(({ entries }) => entries.some(released)).map(({ line }) => line));
  const inPlanOrder = lines.map((line) => {
    const ran = specs.get(line.spec.id) ?? line.spec;
    // A release goes back in a job, which needs the settings of its apply.
    const spec = restoring.has(ran.id) ? withJobSettingsOf(ran, line.spec) : line.spec;
    return { ...line, spec: { ...spec, order: ran.order } };
  });
  const entered = await enterPhase(ports, run, {
    phase: 'rolling-back',
    lines: withRestoreRedeploys(
      run,
      inPlanOrder,
      ledger.filter((line) => !stays(line)),
      isRedeployed,
    ),
    change: {},
    fence: 0,
  });
  if (entered) await logEvent(ports, entered, 'rolling back', { detail: count(lines.length, 'line') });
  return true;
}

/** A crash while entering the rollback may have moved the result to `applied` already. */
const isRolledBackAlone = ({ spec, applied, result }: RunLine): boolean =>
  !spec.noRollback && ['failed', 'blocked'].includes((applied ?? result)?.status ?? '');

const deploymentOf = ({ adapter, account }: Entry, group = ''): string => canonicalJson([adapter, account, group]);

const dueDeployment = (entry: Entry): string[] =>
  entry.redeployDue === undefined ? [] : [deploymentOf(entry, entry.redeployDue)];

/** Rollback must not start while a tool job is running. @throws RetryLater until the jobs have stopped. */
async function stopOwnToolJobs(
  ports: BasePorts & Pick<Ports, 'objects' | 'keys' | 'tools'>,
  run: Run,
  ledger: readonly LedgerLine[],
): Promise<void> {
  const running = runningToolJobs(run, ledger);
  if (running.length === 0) return;
  const entry = await enterLease(ports, runScope(run), run.id);
  if (entry.ours) await stopRecordedJobs(ports, runScope(run), entry.lease.fence, running);
}
