import { type Code, codes } from './codes.ts';
import { diskFault } from './disk-fault.ts';

/** A position in a file. Line and column are 1-based. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** An error or warning, in the form that all layers report. */
export interface Problem {
  readonly code: Code;
  /** A redacted, human-readable sentence. */
  readonly message: string;
  readonly hint?: string;
  readonly at?: Position;
  /** Machine-readable details. Must not contain secrets. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/** An expected failure with an error code. */
export class LockkeeperError extends Error {
  override readonly name = 'LockkeeperError';
  readonly problem: Problem;

  constructor(problem: Problem, options?: ErrorOptions) {
    super(problem.message, options);
    this.problem = { hint: codes[problem.code].hint, ...problem };
  }

  get code(): Code {
    return this.problem.code;
  }
}

/** Whether the job should retry later instead of failing. */
export const isRetryableError = (error: LockkeeperError): boolean =>
  error.code === 'STORE_UNREACHABLE' || error.code === 'PROVIDER_AGAIN';

/** Whether retrying cannot help: AWS denied the request, or a wait has passed its deadline. The line or run fails at once. */
export const isPermanent = (problem: Problem): boolean => problem.details?.['permanent'] === true;

/** An error for which {@link isPermanent} holds. */
export const permanentError = (problem: Omit<Problem, 'details'>, options?: ErrorOptions): LockkeeperError =>
  new LockkeeperError({ ...problem, details: { permanent: true } }, options);

/** Whether the code means that a scope's stored state is corrupt, missing, from a newer version or written with another key. */
export const isUnreadable = (code: Code | undefined): boolean =>
  code === 'RECEIPT_CORRUPT' || code === 'RECEIPT_VERSION' || code === 'LEDGER_LOST' || code === 'KEY_CHANGED';

/** Converts a thrown value to a problem. Errors without a code become INTERNAL, unless the disk caused them. */
export function problemOf(thrown: unknown): Problem {
  if (thrown instanceof LockkeeperError) return thrown.problem;
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  const fault = diskFault(error);
  if (fault)
    return {
      code: 'WRITE_FAILED',
      message: `${(error as { path?: string }).path ?? 'A file'} cannot be written: ${fault}.`,
      hint: codes.WRITE_FAILED.hint,
    };
  return { code: 'INTERNAL', message: error.message, hint: codes.INTERNAL.hint, details: { name: error.name } };
}
