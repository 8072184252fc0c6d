import type { Entry } from '../../model/ledger/entry.ts';
import { asKind } from '../../model/op/line-kind.ts';
import type { JobOutcome, LineResult } from '../../model/run/run-line.ts';
import { isVerification } from '../../model/run/selection.ts';
import { applyAction } from '../apply/action.ts';
import { applyStep } from '../apply/apply-step.ts';
import { markStale } from '../apply/mark-stale.ts';
import { withRenewal } from '../apply/renew-entries.ts';
import { unselectedResult } from '../inspect/dashboard-selection.ts';
import type { ApplyJob, LineKind, PlanJob } from './line-kind.ts';
import { planAction, planStep } from './plan-one-time.ts';
import { limitSize, planWithLedger, planWithPendingNames, unscannable } from './plan-result.ts';
import { removeEntries } from './remove-entries.ts';

interface OneTimeSteps extends Pick<LineKind, 'applyUnselected' | 'isSatisfied'> {
  /** Whether a ledger entry is of this kind. */
  holds(entry: Entry): boolean;
  plan(job: PlanJob): Promise<LineResult>;
  /** @returns `moved` if the approval does not cover it. */
  apply(job: ApplyJob): Promise<LineResult | 'moved'>;
}

/** A kind that happens once for its inputs, so that it needs all of them to be planned. It has no outputs to wait for. */
function oneTimeKind(steps: OneTimeSteps): LineKind {
  const evaluate = async (job: PlanJob): Promise<JobOutcome> =>
    job.pending[0] === undefined
      ? planWithLedger(job, async (read) => ({ result: await steps.plan(read) }))
      : planWithPendingNames(job, job.pending[0]);
  const apply = async (job: ApplyJob): Promise<JobOutcome> => {
    const result = await steps.apply(job);
    if (result === 'moved') return markStale(job);
    return { result: { ...result, ...(job.line.spec.account ? {} : { account: job.call.identity }) } };
  };
  return {
    planUnselected: async () => ({ result: unselectedResult }),
    applyUnselected: steps.applyUnselected,
    plan: async (job) => limitSize(job, await evaluate(job)),
    scan: async (job) => limitSize(job, unscannable(await evaluate(job), job.pending[0])),
    apply: (job) => withRenewal(job, apply),
    isSatisfied: steps.isSatisfied,
    undo: (job, undone) => removeEntries(job, undone, steps.holds),
  };
}

/** One request that is sent once for each trigger. */
export const actionKind: LineKind = oneTimeKind({
  plan: (job) => planAction(job, asKind('action', job.op).action),
  apply: (job) => applyAction(job, asKind('action', job.op).action),
  // A verification needs the outputs that an action recorded.
  applyUnselected: async ({ run }) => (isVerification(run) ? undefined : { result: unselectedResult }),
  isSatisfied: ({ run }, { entries }) =>
    entries.some(({ action, fingerprint }) => action?.run === run.id && fingerprint !== undefined),
  holds: ({ action }: Entry) => action !== undefined,
});

/** A step that a user performs by hand. */
export const manualKind: LineKind = oneTimeKind({
  plan: (job) => planStep(job, asKind('manual', job.op).manual),
  apply: (job) => applyStep(job, asKind('manual', job.op).manual),
  applyUnselected: async () => ({ result: unselectedResult }),
  isSatisfied: (_job, { entries }) => entries.some(({ manual }) => manual !== undefined),
  holds: ({ manual }: Entry) => manual !== undefined,
});
