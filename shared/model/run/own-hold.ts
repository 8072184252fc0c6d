import type { Hold } from '../approval/hold.ts';
import { purposeIf } from './purpose/purpose.ts';
import { traitsOf } from './purpose/purpose-traits.ts';
import type { Run } from './run.ts';

/** Whether the hold comes from taking back what this run takes back, and so does not bind it. */
export const isOwnUndo = (run: Run, cause: Hold['cause']): boolean =>
  cause.is === 'rollback'
    ? traitsOf(run).appliesReleased
    : cause.is === 'undo' && cause.undone === purposeIf(run, 'undo')?.run;
