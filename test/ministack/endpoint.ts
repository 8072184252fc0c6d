/** Finds a LocalStack-compatible endpoint. */

export interface Endpoint {
  /** Base URL without a trailing slash. */
  readonly url: string;
  /** For example `MiniStack 1.6.4`. */
  readonly version: string;
}

const defaultEndpoint = 'http://127.0.0.1:4566';

const HEALTH_TIMEOUT_MS = 30_000;

const addressIn = (environment: Variables): string =>
  (environment['AWS_ENDPOINT_URL'] || defaultEndpoint).replace(/\/+$/, '');

type Variables = Readonly<Record<string, string | undefined>>;

/**
 * Returns the endpoint at `AWS_ENDPOINT_URL` or the default address, if it passes LocalStack's health check. Real AWS never does, so this test
 * cannot run against an account by mistake.
 */
export async function findEndpoint(environment: Variables): Promise<Endpoint | undefined> {
  const url = addressIn(environment);
  try {
    const ask = (path: string) => fetch(`${url}${path}`, { signal: AbortSignal.timeout(HEALTH_TIMEOUT_MS) });
    const answer = await ask('/_localstack/health');
    const health = (await answer.json()) as { services?: unknown; version?: unknown };
    if (!answer.ok || typeof health.services !== 'object') return undefined;
    return { url, version: `${(await ask('/_ministack/health')).ok ? 'MiniStack' : 'LocalStack'} ${health.version}` };
  } catch {
    return undefined;
  }
}

/** Environment variables that point the CDK and the SDK at the endpoint. */
export const variablesOf = ({ url }: Endpoint): Record<string, string> => ({
  AWS_ENDPOINT_URL: url,
  AWS_ENDPOINT_URL_S3: url,
  AWS_REGION: region,
  AWS_DEFAULT_REGION: region,
  AWS_ACCESS_KEY_ID: 'test',
  AWS_SECRET_ACCESS_KEY: 'test',
  AWS_EC2_METADATA_DISABLED: 'true',
});

export const region = 'us-east-1';
export const account = '000000000000';

/** Instructions for starting an endpoint. */
export const needsOf = (
  environment: Variables,
): string => `No LocalStack-compatible endpoint answers at ${addressIn(environment)} (AWS_ENDPOINT_URL overrides the address).

Run with a temporary MiniStack, without Docker (Python 3.10 or later):
  test/ministack/ministack.sh npm run test:deployed

Or LocalStack, which needs Docker and an account token:
  docker run --rm -d -p 127.0.0.1:4566:4566 -e LOCALSTACK_AUTH_TOKEN -v /var/run/docker.sock:/var/run/docker.sock localstack/localstack
  npm run test:deployed

LOCKKEEPER_REQUIRE_ENDPOINT=1 makes the missing endpoint a failure.
`;
