import type { ToolFailure } from '../../../shared/model/iac/tool-work.ts';

/** An expected job failure. Only `failure` is reported to the worker. */
export class ToolFailed extends Error {
  readonly failure: ToolFailure;

  constructor(failure: Omit<ToolFailure, 'did' | 'diagnostics'> & Partial<Pick<ToolFailure, 'diagnostics'>>) {
    super(failure.message);
    this.failure = { did: 'failed', diagnostics: [], ...failure };
  }
}

/** Adds facts to an expected failure, and rethrows it. Any other error stays as it is. */
export const rethrowWith =
  (facts: Partial<ToolFailure>) =>
  (error: unknown): never => {
    throw error instanceof ToolFailed ? new ToolFailed({ ...error.failure, ...facts }) : error;
  };
