import { advised } from '../../errors/advice.ts';
import { LockkeeperError, permanentError } from '../../errors/error.ts';

/**
 * The effect of a failed AWS request. `refused`: the service rejected it. `unsent`: no connection was made. `unknown`: it may have taken
 * effect, or may still.
 */
export type AwsFailure = 'refused' | 'unsent' | 'unknown';

const unsentCodes = new Set(['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH']);

export function classifyAwsFailure(error: unknown): AwsFailure {
  const { name, code, status } = errorFields(error);
  if (status !== undefined && status >= 400 && status < 500) return 'refused';
  if (unsentCodes.has(code) || name === 'CredentialsProviderError') return 'unsent';
  return 'unknown';
}

/** Name of the exception without the prefix that some emulators put before it. */
export const exceptionName = (error: unknown): string => errorFields(error).name.replace(/^.*[#.]/, '');

export const statusOf = (error: unknown): number | undefined => errorFields(error).status;

const throttles =
  /Throttl|^(ProvisionedThroughputExceededException|RequestLimitExceeded|TooManyRequestsException|SlowDown)$/;

/** Whether AWS asks the caller to slow down. Most services say so with HTTP 400. */
export const isThrottled = (error: unknown): boolean => statusOf(error) === 429 || throttles.test(exceptionName(error));

/** Errors that retrying cannot fix. Expired credentials, clock skew and unknown errors may be temporary, so they are not listed. */
const permanent =
  /AccessDenied|NotAuthorized|^(AllAccessDisabled|KmsDisabled|ResourceNotFoundException|NoSuchBucket|QueueDoesNotExist|NonExistentQueue|StateMachineDoesNotExist|Validation(Exception|Error)|InvalidInputException|InvalidMessageContents)$/;

/** Wraps an AWS error as STORE_UNREACHABLE, marked permanent if a retry cannot help. */
export function awsRequestError(what: string, error: unknown): LockkeeperError {
  const { name, message, status } = errorFields(error);
  const summary = status === undefined ? name : `${name}, HTTP ${status}`;
  const problem = { code: 'STORE_UNREACHABLE', message: `${what} failed (${summary}): ${message}` } as const;
  if (!permanent.test(exceptionName(error))) return new LockkeeperError(problem, { cause: error });
  const advice = advised(
    'AWS refused the request.',
    /permissions boundary/i.test(message) &&
      'A boundary that was written for 0.2.0 must allow more: see “Permissions boundaries” in docs/reference/installation.md.',
    { verb: 'retry', first: 'restore the permission or resource that AWS names' },
  );
  return permanentError({ ...problem, ...advice }, { cause: error });
}

function errorFields(error: unknown): { name: string; code: string; message: string; status: number | undefined } {
  if (!(error instanceof Error)) return { name: 'Error', code: '', message: String(error), status: undefined };
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  const metadata =
    '$metadata' in error && typeof error.$metadata === 'object' && error.$metadata !== null ? error.$metadata : {};
  const status =
    'httpStatusCode' in metadata && typeof metadata.httpStatusCode === 'number' ? metadata.httpStatusCode : undefined;
  return { name: error.name, code, message: error.message || code, status };
}
