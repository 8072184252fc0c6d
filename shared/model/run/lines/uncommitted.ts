import { detailsOf } from '../../../errors/details.ts';
import { isWrite } from '../../approval/effect.ts';
import type { LineSpec } from './line-spec.ts';
import type { RunLine } from './run-line.ts';

/** Identifies the files outside its commit that a line of a protected local run would use. Undefined if there are none. */
export const uncommittedDigest = ({ warnings = [] }: LineSpec): string | undefined =>
  warnings
    .flatMap((warning) => detailsOf(warning, 'FILES_UNCOMMITTED').digest ?? [])
    .sort()
    .join(' ') || undefined;

/** Whether a planned line would write with such files. Only a decision on this very plan allows that. */
export const runsUncommitted = ({ spec, result }: RunLine): boolean =>
  uncommittedDigest(spec) !== undefined && (result?.effects?.some(isWrite) ?? true) && result?.status !== 'unchanged';
