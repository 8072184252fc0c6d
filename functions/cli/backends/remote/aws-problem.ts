import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { exceptionName, statusOf } from '../../../../shared/platform/aws/aws-errors.ts';

const refusedCredentials = new Set([
  'ExpiredToken',
  'ExpiredTokenException',
  'InvalidClientTokenId',
  'UnrecognizedClientException',
  'InvalidSignatureException',
  'SignatureDoesNotMatch',
  'AuthFailure',
  'InvalidAccessKeyId',
]);
const denied = /^(AccessDenied|AccessDeniedException|UnauthorizedOperation|AuthorizationError|NotAuthorized)$/;
const networkErrors = new Set(['ENOTFOUND', 'EAI_AGAIN', 'ECONNREFUSED', 'EHOSTUNREACH', 'ENETUNREACH']);

/** Converts AWS credential, permission and network errors to AWS_ACCESS, also when wrapped in STORE_UNREACHABLE. Returns other errors unchanged. */
export function explainAwsError(thrown: unknown): unknown {
  const cause = thrown instanceof LockkeeperError ? thrown.cause : thrown;
  if (thrown instanceof LockkeeperError && (thrown.code !== 'STORE_UNREACHABLE' || cause === undefined)) return thrown;
  const explanation = explain(cause);
  return explanation === undefined
    ? thrown
    : new LockkeeperError({ code: 'AWS_ACCESS', ...explanation }, { cause: thrown });
}

export async function withAwsErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw explainAwsError(error);
  }
}

function explain(error: unknown): { message: string; hint: string } | undefined {
  if (!(error instanceof Error)) return undefined;
  const name = exceptionName(error);
  if (/^(CredentialsProviderError|ProviderError|TokenProviderError)$/.test(name)) {
    const hint = 'Log in (`aws sso login`), or set AWS_PROFILE or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.';
    return { message: `No AWS credentials found: ${firstLine(error)}`, hint };
  }
  if (/^Region (is missing|not accepted)/.test(error.message))
    return {
      message: 'The AWS region is missing or invalid.',
      hint: 'Set AWS_REGION to the installation’s region, such as us-east-1.',
    };
  if (refusedCredentials.has(name))
    return {
      message: `AWS rejected your credentials (${name}).`,
      hint: 'They may have expired. Log in again, for example with `aws sso login`.',
    };
  if (/MultiFactorAuthentication failed/.test(error.message))
    return {
      message: `AWS rejected the MFA code: ${firstLine(error)}`,
      hint: 'A code works only once. Wait for the next one, then run the command again.',
    };
  if (denied.test(name) || (statusOf(error) === 403 && name !== 'NotFound')) {
    const permissions = /service control policy/.test(error.message)
      ? 'A policy of the account’s organization denies this, and no IAM permission overrides it. Check AWS_REGION: a project from AWS’s new sign-up has one region, which AWS Settings shows. See docs/guides/deploy.md#in-a-new-aws-account.'
      : 'See docs/guides/deploy.md for the IAM permissions that each command needs.';
    return { message: `AWS denied access: ${firstLine(error)}`, hint: permissions };
  }
  const code = 'code' in error ? String(error.code) : '';
  if (networkErrors.has(code))
    return {
      message: `AWS cannot be reached: ${firstLine(error)}`,
      hint: 'Check the network, AWS_REGION and AWS_ENDPOINT_URL.',
    };
  return undefined;
}

const firstLine = ({ message, name }: Error): string => (message || name).split('\n')[0] ?? '';
