import type { ResourceProgress } from '../../iac/job-progress.ts';
import { usesToolJob } from './line-spec.ts';
import type { RunLine } from './run-line.ts';

/** A stack or command that has no result yet. Holds no output, so every reader of the run may see it. */
export interface RunningLine {
  readonly line: string;
  /** When it first waited for its job, epoch ms. */
  readonly since: number;
  readonly resources?: ResourceProgress | undefined;
}

/** Undefined for any other line. The caller must check that the run is still at work. */
export function runningLine({ spec, result, deferredSince, progress, round, phase }: RunLine): RunningLine | undefined {
  if (result || !usesToolJob(spec) || deferredSince === undefined) return undefined;
  const isCurrent = progress?.round === round && progress.phase === phase;
  return { line: spec.id, since: deferredSince, resources: isCurrent ? progress.resources : undefined };
}
