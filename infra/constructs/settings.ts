/** What the CDK app and the `aws setup` command must agree on. This file does not import the CDK. */
import { usageError } from '../../shared/errors/error.ts';

const repository = '([\\w.-]+/([\\w.-]+|\\*)|\\d+|\\*)';
export const repositoriesPattern = `^${repository}(\\s*,\\s*${repository})*$`;

export const defaultInstallation = 'Lockkeeper';
export const defaultSecretsPrefix = 'lockkeeper';

/** The console's secret, below the prefix. */
export const consoleSecret = 'console';

export const settingForms = {
  installation: {
    pattern: /^[A-Za-z][A-Za-z0-9-]{0,63}$/,
    form: 'up to 64 letters, digits and hyphens, starting with a letter',
  },
  secretsPrefix: { pattern: /^[A-Za-z0-9_-]{1,64}$/, form: 'up to 64 letters, digits, hyphens and underscores' },
  console: { pattern: /^(true|false)$/, form: 'true or false' },
  githubOwner: { pattern: /^[\w.-]+$/, form: 'the name of one GitHub organization or user' },
  repositories: { pattern: new RegExp(repositoriesPattern), form: 'a list of owner/name, owner/*, numeric ids or *' },
};

/** @param label how the user named the setting. @throws LockkeeperError USAGE for a value that AWS or the allow-list would reject. */
export function checkSetting(name: keyof typeof settingForms, value: unknown, label: string = name): string {
  const { pattern, form } = settingForms[name];
  if (typeof value === 'string' && pattern.test(value)) return value;
  throw usageError(`Invalid option ${label}=${String(value)}: use ${form}.`);
}

/**
 * The most characters of allow-list that can fit into Lambda's 4 KB of environment variables. The controller's other
 * variables contain the installation's name up to six times and the secrets prefix five times. A longer region name
 * leaves a little less. The console's address takes 80 characters.
 */
export const allowListRoom = (installation: string, secretsPrefix: string, hasConsole: boolean): number =>
  2_890 - 6 * Math.min(installation.length, 25) - 5 * secretsPrefix.length - (hasConsole ? 80 : 0);

/** @throws LockkeeperError USAGE for a list that would fail the deployment. */
export function checkAllowListFits(
  list: string,
  installation: string,
  secretsPrefix: string,
  hasConsole: boolean,
): void {
  const room = allowListRoom(installation, secretsPrefix, hasConsole);
  if (list.length <= room) return;
  throw usageError(
    `The list of repositories has ${list.length} characters, but Lambda’s environment variables have room for ${room}. Use owner/* or numeric ids.`,
    'With owner/*, only the repositories where the GitHub App is installed can use Lockkeeper.',
  );
}

/** The CloudFormation parameter that limits each function's memory. With the CDK's prop, an output of this name replaces it. */
export const memoryCapName = 'MaxFunctionMemory';

/** The sizes that the functions have, in MB, and therefore the caps that differ in effect. */
export const memorySizes = [512, 1024, 2048] as const;
export type MemorySize = (typeof memorySizes)[number];
export const [leastMemory, , fullMemory] = memorySizes;
/** The most that Lambda gives a function in any account, in MB. */
const lambdaMaxMemory = 10_240;

/** The largest size within a cap, or undefined if no function fits. */
export const memoryWithin = (cap: number): MemorySize | undefined => memorySizes.findLast((size) => size <= cap);

/** @param label how the user named the setting. @throws LockkeeperError USAGE unless the cap is a size that Lambda has and the functions fit. */
export function checkMemoryCap(cap: unknown, label: string): MemorySize {
  const size = typeof cap === 'number' && Number.isInteger(cap) && cap <= lambdaMaxMemory && memoryWithin(cap);
  if (size) return size;
  throw usageError(
    `Invalid option ${label}=${String(cap)}: use a number of MB from ${leastMemory} to ${lambdaMaxMemory}.`,
  );
}

/** A template and its file list, with which the `aws setup` command deploys without the CDK. */
export interface SetupPackage {
  readonly template: {
    readonly Resources: Readonly<
      Record<string, { readonly Type: string; readonly Properties?: Readonly<Record<string, unknown>> }>
    >;
    readonly Outputs?: Readonly<Record<string, { readonly Value: string }>>;
  };
  /** Folders of `dist/functions`, by the S3 key of their zip file. */
  readonly assets: Readonly<Record<string, string>>;
}

/** The contents of `dist/setup.json`. */
export interface SetupPackages extends SetupPackage {
  readonly withConsole: SetupPackage;
}

/** Values in the packaged template that the `aws setup` command replaces. */
export const placeholders = {
  secretsPrefix: '__SECRETS_PREFIX__',
  githubApiUrl: '__GITHUB_API_URL__',
  codeBucket: 'lockkeeper-code-bucket-placeholder',
};

/** Lets the `aws setup` command recognize its own CloudFormation stack after a failed creation. */
export const setupDescription = 'Lockkeeper: release control plane, deployed by lockkeeper aws setup';
