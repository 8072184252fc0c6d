/** Warnings about a run that a command executed besides its own. */

import type { Problem } from '../../../shared/errors/error.ts';
import type { Run } from '../../../shared/model/run/run.ts';

export const otherRunWarning = ({ id }: Run, text: string): Problem => ({
  code: 'OTHER_RUN_ENDED',
  message: `${text} See \`lockkeeper run receipt ${id.slice(0, 12)}\`.`,
});

export const failedCheckWarning = (run: Run): Problem =>
  otherRunWarning(
    run,
    `The last check of commit ${run.commit.slice(0, 7)} in ${run.environment} has just failed. \`lockkeeper status\` shows what that holds.`,
  );
