import { type Advice, type AdviceParts, type Advised, advised } from './advice.ts';
import { type Code, codes } from './codes.ts';
import type { Details } from './detail-fields.ts';

/** A position in a file. Line and column are 1-based. */
export interface Position {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** An error or warning, in the form that all layers report. Without advice of its own, it has that of its code. */
export interface Problem extends Advised {
  readonly code: Code;
  /** A redacted, human-readable sentence. It says what happened, and names no command. */
  readonly message: string;
  readonly at?: Position;
  /** Machine-readable details. Must not contain secrets. Read them through details.ts. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/** A problem whose details the compiler checks against its code. */
export type CodedProblem<C extends Code> = Problem & { readonly code: C; readonly details?: NoInfer<Details<C>> };

/** An expected failure with an error code. The compiler checks its details against that code. */
export class LockkeeperError<C extends Code = Code> extends Error {
  override readonly name = 'LockkeeperError';
  readonly problem: Problem;

  constructor(problem: CodedProblem<C>, options?: ErrorOptions) {
    super(problem.message, options);
    // mutation-point: error.code
    this.problem = problem;
  }

  get code(): Code {
    return this.problem.code;
  }
}

export const codedError = (code: Code, message: string, ...advice: AdviceParts): LockkeeperError =>
  new LockkeeperError({ code, message, ...advised(...advice) });

export const usageError = (message: string, ...advice: AdviceParts): LockkeeperError =>
  codedError('USAGE', message, ...advice);

export const hasOwnAdvice = ({ hint, next }: Advised): boolean => hint !== undefined || next !== undefined;

/** The problem's own advice, or else that of its code. A newer installation may report a code that this version does not know. */
export const adviceOf = (problem: Advised & Pick<Problem, 'code'>): Advice =>
  hasOwnAdvice(problem) ? ownAdviceOf(problem) : (codes[problem.code]?.advice ?? []);

export const ownAdviceOf = ({ hint, next = [] }: Advised): Advice => [...(hint ? [hint] : []), ...next];

/** The same problem with other advice. To add to it, pass `...adviceOf(problem)` too. */
export function withAdvice<P extends Advised>(problem: P, ...advice: AdviceParts): P {
  const { hint: _hint, next: _next, spelled: _spelled, ...rest } = problem;
  return { ...rest, ...advised(...advice) } as P;
}

/** Whether a thrown value is an expected failure with one of these codes. */
export const hasCode = (thrown: unknown, ...wanted: Code[]): boolean =>
  thrown instanceof LockkeeperError && wanted.includes(thrown.code);

/** Whether the provider or the network failed in a way that may pass. The request may have taken effect. */
export const isOutage = (code: Code): boolean => code === 'PROVIDER_TRANSIENT' || code === 'PROVIDER_TIMEOUT';

/** An outage, or a provider that asks for a later retry. */
export const isTemporary = (code: Code): boolean => code === 'PROVIDER_AGAIN' || isOutage(code);

/** Whether the job should retry later instead of failing. */
export const isRetryableError = (error: LockkeeperError): boolean =>
  error.code === 'STORE_UNREACHABLE' || error.code === 'PROVIDER_AGAIN';

/** An error for which `isPermanent` holds. */
export const permanentError = (problem: Omit<Problem, 'details'>, options?: ErrorOptions): LockkeeperError =>
  new LockkeeperError({ ...problem, details: { permanent: true } }, options);

/** Whether the code means that a scope's state is corrupt, missing, moved, too new or written with another key. */
export const isUnreadable = (code: Code | undefined): boolean =>
  code === 'RECEIPT_CORRUPT' ||
  code === 'RECEIPT_VERSION' ||
  code === 'LEDGER_LOST' ||
  code === 'KEY_CHANGED' ||
  code === 'STATE_MOVED';

/** Undefined if `work` fails with such a code. Use it where one damaged scope must not stop the work on others. */
export async function unlessUnreadable<T>(work: () => Promise<T>): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (!isUnreadable(problemOf(error).code)) throw error;
    return undefined;
  }
}

/** Converts a thrown value to a problem. Errors without a code become INTERNAL, unless the disk caused them. */
export function problemOf(thrown: unknown): Problem {
  if (thrown instanceof LockkeeperError) return thrown.problem;
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  const fault = diskFault(error);
  if (fault)
    return {
      code: 'WRITE_FAILED',
      message: `${(error as { path?: string }).path ?? 'A file'} cannot be written: ${fault}.`,
    };
  return { code: 'INTERNAL', message: error.message, details: { name: error.name } };
}

/** The provider's response is not what the request should have given. */
export const badResponse = (message: string, details?: Details<'PROVIDER_RESPONSE'>): LockkeeperError =>
  new LockkeeperError({ code: 'PROVIDER_RESPONSE', message, ...(details && { details }) });

/** The same error with other advice. */
export const withHint = (error: LockkeeperError, ...advice: AdviceParts): LockkeeperError =>
  new LockkeeperError(withAdvice(error.problem, ...advice), { cause: error });

/**
 * Returns the job's message to the queue for `seconds` without acknowledging it (P1.1). `claimed`: another worker holds the job and may finish
 * sooner. `later`: an earlier retry is pointless. `unavailable`: an AWS request failed; the handler logs it and backs off by receive count.
 * `limited`: GitHub named the time at which its rate limit ends.
 */
export class RetryLater extends Error {
  override readonly name = 'Again';
  readonly seconds: number;
  readonly because: 'claimed' | 'later' | 'unavailable' | 'limited';

  constructor(why: string, seconds: number, because: RetryLater['because'] = 'later') {
    super(why);
    this.seconds = Math.max(0, Math.ceil(seconds));
    this.because = because;
  }
}

/**
 * A run's step waits for a tool job that it started. The controller wakes the run with a new message, because the job
 * can outlast the deliveries that one message gets.
 */
export class StillWorking extends RetryLater {}

/** Returns undefined if `read` throws, for reads whose reason for failing does not matter. */
export function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

const faults: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is used up',
  EROFS: 'the disk is read-only',
  EFBIG: 'the file size limit is reached',
};

/** Describes a system error that the state of the disk caused, as in `the disk is full (ENOSPC)`. Undefined for any other error. */
export function diskFault(error: unknown): string | undefined {
  const code = (error as { readonly code?: unknown } | undefined)?.code;
  return typeof code === 'string' && Object.hasOwn(faults, code) ? `${faults[code]} (${code})` : undefined;
}
