/** The buttons that lead a run on, wherever a page shows it. */

import { isCancellable, isRepeatable, stepIdOf } from '../../../shared/intake/console/button-gate.ts';
import { endedInOrder, gatesAhead, skippedRehearsal } from '../../../shared/intake/requests/record-hotfix.ts';
import { hasEnded, isAwaitingApproval, isWaitingForEvent } from '../../../shared/model/phase/phase.ts';
import type { RunLine } from '../../../shared/model/run/lines/run-line.ts';
import { modeOf } from '../../../shared/model/run/mode.ts';
import { appliesPlan, hasPurpose, isReadOnly, isRemoval } from '../../../shared/model/run/purpose/purpose.ts';
import { traitsOf } from '../../../shared/model/run/purpose/purpose-traits.ts';
import { kindOf, type Run } from '../../../shared/model/run/run.ts';
import { protectedIn } from '../../../shared/model/run/run-settings.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { isProtected } from '../../../shared/policy/policy.ts';
import { gatesText } from '../../../shared/render/text/approval/hotfix-text.ts';
import { releaseName } from '../../../shared/render/text/commit-text.ts';
import { includeOffer } from '../../../shared/render/text/run/rollback-losses.ts';
import { findTakeover } from '../../../shared/reporting/status/taken-over.ts';
import { findActiveFreeze } from '../../../shared/store/freezes/active-freeze.ts';
import { readLinesOfRound } from '../../../shared/store/runs/run-store.ts';
import { approvalsOf } from '../../queries/approval-list.ts';
import { loadRunReport } from '../../queries/run-report.ts';
import type { Offered } from '../model/views.ts';
import { type Candidate, offer, type Visitor, whoApproves } from './offer.ts';

export interface RunOffer extends Offered {
  /** What its hotfix would skip. */
  readonly hotfix: string | undefined;
}

/** @param isInterrupted no process works on the run, whatever its phase says. */
export async function runButtons(visitor: Visitor, run: Run, isInterrupted = false): Promise<RunOffer> {
  if (!visitor.user) return { buttons: [], hotfix: undefined };
  const lines =
    isWaitingForEvent(run) && !isReadOnly(kindOf(run)) ? await readLinesOfRound(visitor.store.table, run) : [];
  const steps = lines.flatMap((line) => confirmButton(run, line));
  const skips = await gatesToSkip(visitor, run);
  const offered = await offer(visitor, [
    ...steps,
    ...(await includeButton(visitor, run)),
    ...(steps.length === 0 ? await retryButton(visitor, run, isInterrupted) : []),
    ...(skips ? [hotfixButton(run, skips)] : []),
    ...(isCancellable(run) ? [cancelButton(run)] : []),
  ]);
  return { ...offered, hotfix: offered.buttons.some(({ action }) => action === 'hotfix') ? skips : undefined };
}

const placeOf = (run: Run): string => `commit ${releaseName(run)} in ${run.environment}`;

function repetitionOf(run: Run): string {
  const kind = kindOf(run);
  const scope = `${run.environment}${run.scope === mainScope ? '' : ` (${run.scope})`}`;
  if (kind === 'destroy') return `This deletes everything that plan ${run.plan.name} manages in ${scope}.`;
  if (hasPurpose(run, 'rollback')) return `A new run rolls ${scope} back to commit ${releaseName(run)}.`;
  if (appliesPlan(kind)) return `A new run applies ${placeOf(run)}.`;
  return `This repeats the ${traitsOf(run).word} in ${scope}${isRemoval(kind) && !traitsOf(run).keepsResources ? ', which can delete resources' : ''}.`;
}

function confirmButton(run: Run, { spec: { id: line }, result }: RunLine): Candidate[] {
  const step = stepIdOf(result);
  if (step === undefined) return [];
  const text = `You confirm that “${result?.manual?.title}” is done in ${run.environment}. Lockkeeper does not check that, and the run goes on.`;
  const request = { verb: 'confirm', run: run.id, line, step } as const;
  return [{ request, label: 'Confirm step', title: `Confirm the step of line ${line}?`, text, confirm: 'It is done' }];
}

async function retryButton(visitor: Visitor, run: Run, isInterrupted: boolean): Promise<Candidate[]> {
  const { store, user } = visitor;
  const request = { verb: 'retry', run: run.id, round: run.round } as const;
  const policy = await user?.policy().catch(() => undefined);
  const gated = isReadOnly(kindOf(run))
    ? undefined
    : [...protectedIn(run.settings), run.environment].find((name) => policy && isProtected(policy, name));
  const applies = isReadOnly(kindOf(run)) ? 'It changes nothing.' : 'It starts at once.';
  const text = `${repetitionOf(run)} ${gated && policy ? whoApproves(visitor, policy, gated) : applies}`;
  const again = { request, label: 'Request again', title: 'Request approval again?', text, confirm: 'Plan again' };
  if (isRepeatable(run))
    return [
      run.outcome === 'rejected' || run.outcome === 'expired'
        ? again
        : { request, label: 'Retry', title: 'Retry this run?', text, confirm: 'Start the run' },
    ];
  // An installation ends and resumes its runs by itself.
  if (modeOf(store).hasTimers) return [];
  const isUnblocked = isAwaitingApproval(run) && !(await findActiveFreeze(store, run));
  if (isUnblocked && run.approval.request.expiresAt <= store.clock.now()) return [again];
  if (!isInterrupted && !isWaitingForEvent(run) && !(isUnblocked && approvalsOf(run).approved)) return [];
  const resumes = `The run of ${placeOf(run)} goes on from where it stopped.`;
  return [{ request, label: 'Resume', title: 'Resume this run?', text: resumes, confirm: 'Resume the run' }];
}

async function includeButton({ store }: Visitor, run: Run): Promise<Candidate[]> {
  const hasReport = run.progress.report !== undefined && (hasEnded(run) || isAwaitingApproval(run));
  const offered = hasPurpose(run, 'rollback') && hasReport && includeOffer(await loadRunReport(store, run));
  if (!offered) return [];
  const { lines: include, ...dialog } = offered;
  const request = { verb: 'rollback', environment: run.environment, plan: run.plan.name, of: run.id, include } as const;
  return [{ request, ...dialog, confirm: 'Include' }];
}

const cancelButton = (run: Run): Candidate => ({
  request: { verb: 'cancel', run: run.id },
  label: 'Cancel run',
  title: 'Cancel this run?',
  text: `The run of ${placeOf(run)} starts no more changes. Lines that are running finish, and what it has applied stays.`,
  confirm: 'Stop the run',
});

const hotfixButton = (run: Run, skips: string): Candidate => ({
  request: { verb: 'hotfix', run: run.id, reason: '' },
  label: 'Hotfix',
  title: 'Release this run as a hotfix?',
  text: `It skips ${skips}. It needs the same approvals as before, and the receipt shows your name and reason.`,
  confirm: 'Record hotfix',
  needsReason: true,
});

/** Undefined unless one of them stops the run now. */
async function gatesToSkip({ store, user }: Visitor, run: Run): Promise<string | undefined> {
  const isStopped = endedInOrder(run) || (isAwaitingApproval(run) && (await findActiveFreeze(store, run))?.window);
  if (!isStopped || (await findTakeover(store.table, run))) return undefined;
  const policy = await user?.policy().catch(() => undefined);
  const gates = policy ? gatesAhead(policy, run) : [];
  return policy && gates.length > 0 ? gatesText(gates, skippedRehearsal(policy, run).rehearsal) : undefined;
}
