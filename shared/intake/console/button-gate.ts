/**
 * Whether a user may press a button on a run. The console asks before it shows the button, and the controller again when it is pressed.
 * Each check adds to its command's that the policy allows the user's channel, and that the page is still true. None writes.
 */

import type { ActionOf } from '../../../events/console-request.ts';
import { authorizeActor } from '../../approvals/decisions/authorize.ts';
import { channelRefusal } from '../../approvals/decisions/channel-rules.ts';
import type { ApproverPorts } from '../../approvals/decisions/eligible-approvers.ts';
import { codedError, type LockkeeperError } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import { affectedEnvironments } from '../../lifecycle/control/cancel.ts';
import type { Person } from '../../model/approval/decision.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { hasEnded, isWaitingForEvent, phaseLabels, phaseTraits } from '../../model/phase/phase.ts';
import { isHeldBack } from '../../model/promotion/promotion.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { modeOf } from '../../model/run/mode.ts';
import { appliesPlan, hasPurpose, isReadOnly } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { RunStatus } from '../../model/run/report.ts';
import { environmentsOf, isDashboardRun, kindOf, type Run, runScope } from '../../model/run/run.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { laterRunOf } from '../../store/approvals/closed-request.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import { lastWriterOf } from '../../store/ledger/written-by.ts';
import { recentRuns } from '../../store/runs/latest-runs.ts';
import { isNewer } from '../../store/runs/open-runs.ts';
import { readRunLine } from '../../store/runs/run-store.ts';
import type { LineFinding } from '../../store/scans/findings.ts';
import { readFindings } from '../../store/scans/store-findings.ts';
import { actorOf, authorizeRunAction } from '../requests/authorize-run-action.ts';
import { findStep } from '../requests/confirm-line.ts';

export type RunButton = ActionOf<'retry' | 'cancel' | 'confirm' | 'repair'>;
export type GatePorts = BasePorts & ApproverPorts & Pick<Ports, 'objects'>;

export interface Presser {
  readonly repository: Repository;
  readonly policy: Policy;
  readonly person: Person;
}

/**
 * @param run the one that the button names.
 * @throws LockkeeperError NOT_AN_APPROVER, APPROVER_NOT_A_PERSON; STALE, RUN_OVER or RUN_NOT_OVER if the page is out of date.
 */
export async function checkRunButton(ports: GatePorts, by: Presser, button: RunButton, run: Run): Promise<void> {
  const { repository, policy, person } = by;
  if (button.verb === 'retry' || button.verb === 'cancel') {
    await (button.verb === 'retry' ? checkRetry(ports, button, run) : checkCancel(run));
    checkChannel(by, affectedEnvironments(run));
    // mutation-point: button.role
    return authorizeRunAction(ports, { repository, policy }, person, button.verb, run);
  }
  const [line, ledger] = await Promise.all([
    readRunLine(ports.table, run.id, button.line),
    readLedgerLine(ports.table, runScope(run), button.line),
  ]);
  if (button.verb === 'repair') await checkRepair(ports, button, run, ledger);
  else await checkConfirm(ports, button, run, line);
  const writes = line?.spec.writes ?? ledger?.writes;
  const environments = environmentsOf(run, { ...(writes !== undefined && { writes }), wrote: ledger?.wrote ?? [] });
  checkChannel(by, environments);
  await authorizeActor(ports, actorOf(person), { repository, policy, environments });
}

const short = ({ id }: Run): string => id.slice(0, 12);

export const outOfDate = (message: string): LockkeeperError =>
  codedError('STALE', message, 'Nothing was changed. Reload the page.');

function checkChannel({ policy, person }: Presser, environments: readonly string[]): void {
  // As for a rejection, because the rule on session names is about counting approvals.
  const refusal = channelRefusal(policy, [...new Set(environments)], person, 'reject');
  // mutation-point: button.channel
  if (refusal !== undefined) throw codedError('NOT_AN_APPROVER', refusal, 'Nothing was changed.');
}

/** Identifies a manual step's instructions. Undefined if the line has none to confirm. */
export const stepIdOf = (result: LineResult | undefined): string | undefined =>
  result?.manual && sha256(result.manual.shown.mac).slice(0, 16);

async function checkConfirm(
  ports: GatePorts,
  button: ActionOf<'confirm'>,
  run: Run,
  line: RunLine | undefined,
): Promise<void> {
  if (hasEnded(run) || line?.round !== run.round || stepIdOf(line.result) !== button.step)
    throw outOfDate(`Run ${short(run)} is no longer waiting for these instructions of line ${button.line}.`);
  // A confirmation is for the scope's line, on which a second run may wait with other instructions.
  const found = await findStep(ports, runScope(run), button.line);
  if ('line' in found && stepIdOf(found.line.result) !== button.step)
    throw outOfDate(`Run ${short(found.run)} waits for other instructions of line ${button.line}.`);
}

export const isCancellable = ({ phase, progress }: Run): boolean =>
  phaseTraits[phase].cancellable && progress.stopping === undefined;

async function checkCancel(run: Run): Promise<void> {
  if (isCancellable(run)) return;
  throw codedError('RUN_OVER', `Run ${short(run)} is already ${hasEnded(run) ? 'over' : 'stopping'}.`);
}

const stopped: ReadonlySet<RunStatus | undefined> = new Set(['failed', 'rejected', 'expired', 'cancelled']);

/** Only its plan shows that nothing can go back. Another try would end the same way. */
export const isRefusedRollback = (run: Run): boolean =>
  hasPurpose(run, 'rollback') && run.progress.problem?.code === 'ROLLBACK_REFUSED';

/** Whether the run stopped short, and is of a kind that can be repeated. */
export const isRepeatable = (run: Run): boolean =>
  hasEnded(run) &&
  stopped.has(run.outcome) &&
  !isRefusedRollback(run) &&
  !isDashboardRun(run) &&
  !hasPurpose(run, 'exec', 'scan') &&
  !traitsOf(run).retires;

async function checkRetry(ports: GatePorts, { round }: ActionOf<'retry'>, run: Run): Promise<void> {
  if (run.round !== round) throw outOfDate(`Run ${short(run)} has already gone on.`);
  // Without timers, a retry also resumes a run that was interrupted, or whose approval outlasted a freeze.
  if (isWaitingForEvent(run) || (!hasEnded(run) && !modeOf(ports).hasTimers)) return;
  if (!hasEnded(run)) throw codedError('RUN_NOT_OVER', `Run ${short(run)} is ${phaseLabels[run.phase]}.`);
  if (!isRepeatable(run)) throw outOfDate(`Run ${short(run)} cannot be repeated from the console.`);
  const later = await replacementOf(ports, run);
  // mutation-point: button.replaced
  if (later) throw outOfDate(`Run ${short(later)} has taken the place of run ${short(run)}.`);
}

/** The later run that does what this one did not. The index can lag. */
export async function replacementOf({ table }: Pick<BasePorts, 'table'>, run: Run): Promise<Run | undefined> {
  if (!hasEnded(run) || run.outcome === 'complete') return undefined;
  const isAlike = (other: Run): boolean => other.request.purpose.name === run.request.purpose.name;
  // The merge previews of all pull requests share a scope.
  if (isReadOnly(kindOf(run)))
    return (await recentRuns(table, run.repository.id)).find(
      (other) =>
        isAlike(other) && runScope(other) === runScope(run) && other.commit === run.commit && isNewer(other, run),
    );
  const later = await laterRunOf(table, run);
  if (!stopped.has(run.outcome)) return later;
  // A removal or a rollback was meant for what the scope had then, so any later writer ends it.
  const isAboutState = !appliesPlan(kindOf(run)) || hasPurpose(run, 'rollback');
  const replaces = (other: Run): boolean =>
    !isHeldBack(other) &&
    !isReadOnly(kindOf(other)) &&
    (isAboutState ||
      isAlike(other) ||
      (!traitsOf(other).isPartial && (other.request.intent === run.request.intent || other.outcome === 'complete')));
  if (later && replaces(later)) return later;
  return (await recentRuns(table, run.repository.id)).find(
    (other) => runScope(other) === runScope(run) && isNewer(other, run) && replaces(other),
  );
}

/** Whether no run has written the line since the scan, so that its findings still hold. */
export const isAsScanned = ({ lastRun }: Pick<LineFinding, 'lastRun'>, ledger: LedgerLine | undefined): boolean =>
  ledger !== undefined && lastWriterOf(ledger) === lastRun;

/** Whether an apply would revert some of the line's drift. */
export const isRepairable = ({ resources }: LineFinding): boolean =>
  resources.some(({ drifted, effect, stays }) => drifted && effect && stays !== 'all');

/** The commit that the scope has, which a repair applies again so that it releases nothing newer. */
export async function commitToRepair({ table }: Pick<BasePorts, 'table'>, scan: Run): Promise<string | undefined> {
  const head = await readHead(table, runScope(scan));
  return liveCommitsOf(head)?.commit ?? head?.history.at(-1)?.sha;
}

async function checkRepair(
  ports: GatePorts,
  { line, commit }: ActionOf<'repair'>,
  scan: Run,
  ledger: LedgerLine | undefined,
): Promise<void> {
  const finding = (await readFindings(ports, scan))?.lines.find(({ id }) => id === line);
  if (!finding || !isRepairable(finding))
    throw outOfDate(`Run ${short(scan)} found no drift in line ${line} that an apply would revert.`);
  // mutation-point: button.as-scanned
  if (!isAsScanned(finding, ledger)) throw outOfDate(`A run has written line ${line} since this scan.`);
  if ((await commitToRepair(ports, scan)) !== commit)
    throw outOfDate(`${scan.environment} no longer has commit ${commit.slice(0, 7)}.`);
}
