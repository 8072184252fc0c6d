import type { Problem } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { FailedPreview } from '../../store/dashboard/row.ts';

export type RowProblem = Pick<FailedPreview, 'code' | 'message' | 'hint' | 'next'>;

const unknownFailure: Problem = { code: 'INTERNAL', message: 'The run failed.' };

/** The part of a masked problem that a row stores. */
export const rowProblem = ({ code, message, hint, next }: Problem = unknownFailure): RowProblem => ({
  code,
  message,
  ...definedFields({ hint, next }),
});
