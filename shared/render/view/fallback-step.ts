import type { Step } from '../../errors/advice.ts';
import { changesSomething } from '../../errors/verbs.ts';
import { isReadOnly } from '../../model/run/purpose/purpose.ts';
import type { RunStatus } from '../../model/run/report.ts';
import { mainScope } from '../../plan/scope.ts';
import type { ReadReport } from '../text/shown-report.ts';

const seeStatus: Step = { verb: 'status', to: 'see what is live and what comes next' };
export const askAgain = { verb: 'retry', when: 'If it is still wanted', to: 'plan it again' } as const satisfies Step;

export const retryFailed = {
  verb: 'retry',
  when: 'If the cause is not in the commit',
  first: 'fix it',
} as const satisfies Step;

/** Undefined where nothing has stopped, or a request or a preview's state says how it goes on. */
const steps: Readonly<Record<RunStatus, Step | undefined>> = {
  complete: undefined,
  awaiting: undefined,
  skipped: undefined,
  partial: { verb: 'log', to: 'follow the run' },
  failed: retryFailed,
  rejected: askAgain,
  expired: askAgain,
  cancelled: askAgain,
  superseded: seeStatus,
  stale: seeStatus,
  'fenced-out': seeStatus,
};

/** The step that a stopped run offers if none of the `offered` ones leads on. A run that only reads, or whose arguments were refused, is repeated by its command. */
export function fallbackStep(
  { status, kind, scope, started, problem }: ReadReport,
  offered: readonly Step[],
): Step | undefined {
  const step = started || isReadOnly(kind) || problem?.code === 'USAGE' ? undefined : steps[status];
  const leadsOn = (one: Step): boolean => step?.verb !== 'retry' || changesSomething(one);
  if (offered.some(leadsOn)) return undefined;
  return step === seeStatus && scope !== mainScope ? { verb: 'list-runs', to: 'see the later runs' } : step;
}
