/** Which accounts `npm run test:live` uses. It reads the given variables only: no profile, no instance role, no metadata service. */
import { isProduction } from '../../shared/adapters/launchdarkly/environment.ts';
import type { ProviderBlock } from '../../shared/model/config/plan.ts';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';
import { type AwsTarget, emulatorAt } from '../contract/aws-target.ts';

export type ProviderName =
  | 'neon'
  | 'vercel'
  | 'clerk'
  | 'netlify'
  | 'cloudflare'
  | 'launchdarkly'
  | 'supabase'
  | 'planetscale';

export interface ProviderAccount {
  readonly adapter: ProviderName;
  readonly credential: string;
  /** Further credentials, by variable. */
  readonly others?: Readonly<Record<string, string>>;
  readonly provider: ProviderBlock;
  /** Replaces the provider's own API address. */
  readonly url: string | undefined;
}

export interface Accounts {
  readonly aws: AwsTarget | undefined;
  readonly providers: readonly ProviderAccount[];
  /** One line for each suite that does not run, with the reason. */
  readonly skipped: readonly string[];
}

const neverRun = [
  'vercel.deploy: its deployments cannot be removed by the op',
  'http.resource, http.list_item: they belong to no particular service',
];

export function accountsOf(variables: Environment): Accounts {
  const aws = awsOf(variables);
  const providers = [
    accountOf(variables, 'neon', 'branch', 'NEON_API_KEY', ['project']),
    vercelOf(variables),
    clerkOf(variables),
    accountOf(variables, 'netlify', 'env', 'NETLIFY_AUTH_TOKEN', ['site']),
    accountOf(variables, 'cloudflare', 'pages_env', 'CLOUDFLARE_API_TOKEN', ['account', 'project']),
    launchDarklyOf(variables),
    accountOf(variables, 'supabase', '*', 'SUPABASE_ACCESS_TOKEN', ['project']),
    planetScaleOf(variables),
  ];
  const noRole = typeof aws !== 'string' && !aws.roleArn ? ['Step Functions: set LOCKKEEPER_LIVE_SFN_ROLE_ARN'] : [];
  return {
    aws: typeof aws === 'string' ? undefined : aws,
    providers: providers.filter((found) => typeof found !== 'string'),
    skipped: [aws, ...noRole, ...providers, ...neverRun].filter((found) => typeof found === 'string'),
  };
}

/** The reason to skip a suite, if any of its variables is unset. */
function lacking(suite: string, variables: Environment, names: readonly string[]): string | undefined {
  const unset = names.filter((name) => !variables[name]);
  return unset.length > 0 ? `${suite}: set ${unset.join(', ')}` : undefined;
}

const hosts = { DYNAMODB: 'dynamodb', S3: 's3', SQS: 'sqs', SFN: 'states' };

function awsOf(variables: Environment): AwsTarget | string {
  const { AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN } = variables;
  if (AWS_ENDPOINT_URL) return emulatorAt(AWS_ENDPOINT_URL);
  const AWS_REGION = variables['AWS_REGION'] || variables['AWS_DEFAULT_REGION'];
  const required = { AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION };
  const endpoints = Object.entries(hosts).map(([service, host]) => {
    const name = `AWS_ENDPOINT_URL_${service}`;
    return [name, variables[name] || `https://${host}.${AWS_REGION}.amazonaws.com`];
  });
  const environment = { ...required, AWS_SESSION_TOKEN, ...Object.fromEntries(endpoints) };
  const target = { environment, pollSeconds: 2, roleArn: variables['LOCKKEEPER_LIVE_SFN_ROLE_ARN'] };
  return lacking('DynamoDB, S3, SQS, Step Functions', required, Object.keys(required)) ?? target;
}

/** Reads each key of the provider block from `LOCKKEEPER_LIVE_<ADAPTER>_<KEY>`. */
function accountOf(
  variables: Environment,
  adapter: ProviderName,
  op: string,
  token: string,
  keys: readonly string[],
): ProviderAccount | string {
  const nameOf = (key: string): string => `LOCKKEEPER_LIVE_${adapter}_${key}`.toUpperCase();
  const provider = Object.fromEntries(keys.map((key) => [key, variables[nameOf(key)] ?? '']));
  const account = {
    adapter,
    credential: variables[token] ?? '',
    provider,
    url: variables[`${adapter.toUpperCase()}_API_URL`],
  };
  return lacking(`${adapter}.${op}`, variables, [token, ...keys.map(nameOf)]) ?? account;
}

function launchDarklyOf(variables: Environment): ProviderAccount | string {
  const account = accountOf(variables, 'launchdarkly', 'flag_target', 'LAUNCHDARKLY_ACCESS_TOKEN', [
    'project',
    'environment',
  ]);
  return typeof account !== 'string' && isProduction(account.provider)
    ? 'launchdarkly.flag_target: use a test environment, not production'
    : account;
}

function planetScaleOf(variables: Environment): ProviderAccount | string {
  const { PLANETSCALE_SERVICE_TOKEN_ID = '' } = variables;
  const account = accountOf(variables, 'planetscale', '*', 'PLANETSCALE_SERVICE_TOKEN', ['organization', 'database']);
  if (typeof account === 'string') return account;
  return (
    lacking('planetscale.*', variables, ['PLANETSCALE_SERVICE_TOKEN_ID']) ?? {
      ...account,
      others: { PLANETSCALE_SERVICE_TOKEN_ID },
    }
  );
}

function vercelOf(variables: Environment): ProviderAccount | string {
  const {
    VERCEL_TOKEN: credential = '',
    LOCKKEEPER_LIVE_VERCEL_PROJECT: project = '',
    LOCKKEEPER_LIVE_VERCEL_TEAM: team,
    VERCEL_API_URL: url,
  } = variables;
  const provider = { project, ...(team ? { team } : {}) };
  return (
    lacking('vercel.env', variables, ['VERCEL_TOKEN', 'LOCKKEEPER_LIVE_VERCEL_PROJECT']) ?? {
      adapter: 'vercel',
      credential,
      provider,
      url,
    }
  );
}

function clerkOf(variables: Environment): ProviderAccount | string {
  const { CLERK_SECRET_KEY: credential = '', CLERK_API_URL: url } = variables;
  if (credential.startsWith('sk_live_'))
    return 'clerk.redirect_allow: CLERK_SECRET_KEY belongs to a production instance; use a development key';
  return (
    lacking('clerk.redirect_allow', variables, ['CLERK_SECRET_KEY']) ?? {
      adapter: 'clerk',
      credential,
      provider: {},
      url,
    }
  );
}
