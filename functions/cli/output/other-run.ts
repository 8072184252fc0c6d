/** Warnings about a run that a command executed besides its own. */

import type { Step } from '../../../shared/errors/advice.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import type { Run } from '../../../shared/model/run/run.ts';

export const otherRunWarning = ({ id }: Run, message: string, ...more: Step[]): Problem => ({
  code: 'OTHER_RUN_ENDED',
  message,
  next: [{ verb: 'receipt', run: id, when: 'For its report' }, ...more],
});

export const failedCheckWarning = (run: Run): Problem =>
  otherRunWarning(run, `The last check of commit ${run.commit.slice(0, 7)} in ${run.environment} has just failed.`, {
    verb: 'status',
    to: 'see what that holds',
  });
