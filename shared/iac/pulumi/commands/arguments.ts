/** Arguments and environment variables for Pulumi commands. */

export const versionArgs: readonly string[] = ['version'];

/** Disables prompts and color, and names the stack so that the currently selected one is never used. */
const commonArgs = (stack: string): string[] => ['--non-interactive', '--color', 'never', '--stack', stack];

/** Compares live resources with the state without taking a lock. Use with {@link streamingEnvironment}. */
export const refreshArgs = (stack: string, target?: string): string[] => [
  'refresh',
  '--preview-only',
  '--json',
  ...commonArgs(stack),
  ...(target === undefined ? [] : ['--target', target]),
];

/** Saves what these resources are now. Those that are gone leave the state. */
export const saveRefreshArgs = (stack: string, urns: readonly string[]): string[] => [
  'refresh',
  '--yes',
  '--skip-preview',
  ...commonArgs(stack),
  ...urns.flatMap((urn) => ['--target', urn]),
];

/** Installs the program's plugins and packages. */
export const installArgs: readonly string[] = ['install', '--non-interactive', '--color', 'never'];

/** The value is passed on stdin, because any process can read another's arguments. */
export const configSetArgs = (stack: string, name: string, secret: boolean): string[] => [
  'config',
  'set',
  ...commonArgs(stack),
  secret ? '--secret' : '--plaintext',
  '--',
  name,
];

/** Prints the value with its secrets decrypted. */
export const configGetArgs = (stack: string, name: string): string[] => [
  'config',
  'get',
  '--json',
  ...commonArgs(stack),
  '--',
  name,
];

/** Prints the backend's URL. */
export const whoamiArgs: readonly string[] = ['whoami', '--json', '--non-interactive'];

/** Keeps the key in the stack's settings file, if it is of this provider. Otherwise makes one, and saves it in the file and the state. */
export const stackInitArgs = (stack: string, secretsProvider: string): string[] => [
  'stack',
  'init',
  '--no-select',
  ...commonArgs(stack),
  `--secrets-provider=${secretsProvider}`,
];

/** Without `--force`, Pulumi refuses a stack that has resources. */
export const stackRemoveArgs = (stack: string): string[] => ['stack', 'rm', '--yes', ...commonArgs(stack)];

export interface PulumiPreviewCall {
  readonly savePlan: string;
  /** Where Pulumi writes its events, while it prints a document of all steps. Needs {@link eventLogEnvironment}. */
  readonly eventLog?: string | undefined;
  /** Compare with live resources instead of the state, so that the update reverts drift. */
  readonly refresh: boolean;
}

/** Without `eventLog`, use with {@link streamingEnvironment}. */
export const previewArgs = (stack: string, { savePlan, eventLog, refresh }: PulumiPreviewCall): string[] => [
  'preview',
  '--json',
  ...commonArgs(stack),
  '--save-plan',
  savePlan,
  ...(eventLog === undefined ? [] : ['--event-log', eventLog, '--show-sames', '--show-replacement-steps']),
  ...(refresh ? ['--refresh'] : []),
];

export interface UpCall {
  /** Path of the saved plan that constrains the update. */
  readonly plan?: string | undefined;
  readonly refresh: boolean;
  /** Unless skipped, Pulumi's preview rejects an outdated plan before anything is written. */
  readonly skipPreview: boolean;
}

/** Use with {@link streamingEnvironment}: the document of its preview can crash Pulumi while it holds the lock. */
export const upArgs = (stack: string, { plan, refresh, skipPreview }: UpCall): string[] => [
  'up',
  '--yes',
  '--json',
  ...commonArgs(stack),
  ...(plan === undefined ? [] : ['--plan', plan]),
  ...(refresh ? ['--refresh'] : []),
  ...(skipPreview ? ['--skip-preview'] : []),
];

export const destroyPreviewArgs = (stack: string): string[] => [
  'destroy',
  '--preview-only',
  '--json',
  ...commonArgs(stack),
];

export const destroyArgs = (stack: string): string[] => [
  'destroy',
  '--yes',
  '--skip-preview',
  '--json',
  ...commonArgs(stack),
];

export const outputArgs = (stack: string, { secrets }: { readonly secrets: boolean }): string[] => [
  'stack',
  'output',
  '--json',
  ...commonArgs(stack),
  ...(secrets ? ['--show-secrets'] : []),
];

/** Exports the state without taking a lock or calling providers. */
export const exportArgs = (stack: string, { secrets }: { readonly secrets: boolean }): string[] => [
  'stack',
  'export',
  ...commonArgs(stack),
  ...(secrets ? ['--show-secrets'] : []),
];

export const pulumiEnvironment: Readonly<Record<string, string>> = {
  PULUMI_SKIP_UPDATE_CHECK: 'true',
  // If the stack's settings name no key, each job would make its own, and could not read the secrets in another job's saved plan.
  PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER: 'true',
};

/** Makes a preview's `--json` emit events. The default single document does not identify drifted resources. */
export const streamingEnvironment: Readonly<Record<string, string>> = {
  PULUMI_ENABLE_STREAMING_JSON_PREVIEW: 'true',
  PULUMI_SKIP_UPDATE_CHECK: 'true',
};

/** Enables `--event-log`, as Pulumi's Automation API does. */
export const eventLogEnvironment: Readonly<Record<string, string>> = {
  PULUMI_DEBUG_COMMANDS: 'true',
  PULUMI_ENABLE_STREAMING_JSON_PREVIEW: 'false',
};

export const noSuchStackExitCode = 6;
