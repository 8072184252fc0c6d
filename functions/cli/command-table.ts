import { InvalidArgumentError, Option } from 'commander';
import { reads } from '../../shared/drift/format/record.ts';
import { readEngines } from '../../shared/drift/readers/engines.ts';
import type { CommandHandler } from './commands/command.ts';
import type { Invocation } from './model/input.ts';

export interface CommandSpec {
  /** The heading under which `--help` lists the command. */
  readonly group: string;
  readonly summary: string;
  readonly details?: string;
  readonly arguments?: readonly Positional[];
  readonly options?: readonly Option[];
  /** Each example is the text after the command's name. */
  readonly examples: readonly string[];
  /**
   * `write` (the default) is refused locally if the repository belongs to an installation. `read` is always allowed.
   * `files` commands work on files, and check the target themselves if they need the backend.
   */
  readonly access?: 'write' | 'read' | 'files';
  readonly load: () => Promise<CommandHandler<never>>;
}

interface Positional {
  readonly field: keyof Invocation;
  readonly usage: string;
  readonly help: string;
}

const groups = {
  installation: 'Installation in AWS:',
  main: 'Main commands:',
  approvals: 'Approvals and freezes:',
  drift: 'Drift:',
  inspect: 'Inspection:',
  runs: 'Recovery and cleanup:',
};

const run: Positional = { field: 'run', usage: '<run>', help: 'run id, or a prefix of it' };
const digest: Positional = { field: 'digest', usage: '<digest>', help: 'plan digest, or at least its first 12 characters' };
const line: Positional = { field: 'line', usage: '<line>', help: 'id of a line in the plan file' };
const environment: Positional = { field: 'env', usage: '<environment>', help: 'environment name' };

const flag = (usage: string, help: string): Option => new Option(usage, help);
const required = (usage: string, help: string): Option => flag(usage, help).makeOptionMandatory();
const repeatable = (usage: string, help: string): Option =>
  flag(usage, `${help} (repeatable)`).argParser<string[]>((value, earlier = []) => [...earlier, value]);

export function parsePositiveInteger(text: string): number {
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new InvalidArgumentError('It must be a positive integer.');
}

const between =
  (min: number, max: number) =>
  (text: string): number => {
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };

const reconcile = flag('--reconcile', 'overwrite changes made outside Lockkeeper').default(false);
const recreate = repeatable('--recreate <line>', 'delete and recreate the resources of this line');
const driftOutput = [
  repeatable('--show <type#path>', 'show the values of this Terraform or Pulumi attribute and its children'),
  flag('--stream', 'print NDJSON, one record per line'),
  flag('--text', 'print a readable list (the default on a terminal)'),
  flag('-o, --output <file>', 'write the output to this file'),
  flag('--fail-on-drift', 'exit with 1 if a resource is drifted, missing or unclaimed'),
];

const toolOutput = {
  group: groups.inspect,
  summary: 'Show the Terraform, OpenTofu or Pulumi output of a run',
  details: 'Known secrets are masked.',
  arguments: [run, { ...line, field: 'other' }],
  examples: ['5d41402abc4b network'],
  access: 'read',
  load: async () => (await import('./commands/tool-output.ts')).toolOutputCommand,
} satisfies CommandSpec;

const secrets = {
  group: groups.installation,
  summary: 'List or set the secrets that plans use in an installation',
  examples: ['list', 'set production/VERCEL_TOKEN'],
  access: 'read',
  load: async () => (await import('./commands/secrets.ts')).secretsCommand,
} satisfies CommandSpec;

/** The top-level commands, in the order of `--help`. A command's module is loaded only when it runs. */
export const commands = {
  init: {
    group: groups.main,
    summary: 'Create a plan file, or add unmanaged resources to it',
    options: [
      repeatable('--adopt <name>', 'adopt only this resource, by key, label or id'),
      flag('--dry-run', 'show the changes without writing any file').default(false),
    ],
    examples: ['', '--adopt API_URL --dry-run'],
    access: 'files',
    load: async () => (await import('./commands/init.ts')).initCommand,
  },
  validate: {
    group: groups.main,
    summary: 'Check the plan file and lockkeeper.yaml for errors',
    details: 'Needs no credentials, state or network.',
    examples: ['', '--env production'],
    access: 'read',
    load: async () => (await import('./commands/validate.ts')).validate,
  },
  recipes: {
    group: groups.main,
    summary: 'List the provider recipes, with an example line for each',
    details: 'Includes the recipes in lockkeeper-recipes/.',
    arguments: [{ field: 'recipe', usage: '[name]', help: 'provider or recipe to show in detail' }],
    examples: ['', 'stripe', 'auth0.callback_url'],
    access: 'read',
    load: async () => (await import('./commands/recipes.ts')).recipesCommand,
  },
  plan: {
    group: groups.main,
    summary: 'Show the changes that apply would make',
    options: [reconcile, recreate],
    examples: ['', '--env production --stack Lockkeeper'],
    load: async () => (await import('./commands/run.ts')).runCommand('plan'),
  },
  apply: {
    group: groups.main,
    summary: 'Create or update resources to match the plan file',
    details: 'If the run fails, the resources it created are rolled back. Protected environments require approval first.',
    options: [
      reconcile,
      recreate,
      flag('--wait', 'wait for deployments and other events, or for another run to release the lease').default(false),
      flag('--wait-timeout <seconds>', 'how long --wait waits').argParser(parsePositiveInteger).default(600),
    ],
    examples: ['--sim', '--pr 42 --wait', '--env production --stack Lockkeeper'],
    load: async () => (await import('./commands/run.ts')).runCommand('apply'),
  },
  destroy: {
    group: groups.main,
    summary: 'Delete the resources that a scope manages',
    details: 'Adopted resources are kept. Needs no plan file.',
    examples: ['--pr 42'],
    load: async () => (await import('./commands/run.ts')).runCommand('destroy'),
  },
  approve: {
    group: groups.approvals,
    summary: 'Approve a plan and apply it',
    details: 'Only the changes in that plan are applied. If the plan is out of date, Lockkeeper plans again and requests a new approval.',
    arguments: [digest],
    examples: ['3f2a9c81e4d0'],
    load: async () => (await import('./commands/decide.ts')).decideCommand('approve'),
  },
  reject: {
    group: groups.approvals,
    summary: 'Reject a plan and end its run',
    arguments: [digest],
    examples: ['3f2a9c81e4d0'],
    load: async () => (await import('./commands/decide.ts')).decideCommand('reject'),
  },
  withdraw: {
    group: groups.approvals,
    summary: 'Withdraw your approval or rejection',
    details: 'Possible until the run acts on your decision. The approval request stays open.',
    arguments: [digest],
    examples: ['3f2a9c81e4d0'],
    load: async () => (await import('./commands/withdraw.ts')).withdrawCommand,
  },
  confirm: {
    group: groups.approvals,
    summary: 'Confirm that a manual step is done, and resume its run',
    arguments: [line],
    examples: ['dns'],
    load: async () => (await import('./commands/run.ts')).applyLineCommand('confirm'),
  },
  freeze: {
    group: groups.approvals,
    summary: 'Block applies in an environment until a given time',
    details: 'You can still plan and approve during a freeze.',
    arguments: [environment],
    options: [
      required('--until <when>', 'date (2027-01-31), timestamp or duration (3d); at most 30 days'),
      required('--reason <text>', 'why the environment is frozen'),
    ],
    examples: ['production --until 3d --reason "Year-end close"'],
    load: async () => (await import('./commands/freeze.ts')).freezeCommand('freeze'),
  },
  unfreeze: {
    group: groups.approvals,
    summary: 'Lift a freeze and resume approved runs',
    arguments: [environment],
    examples: ['production'],
    load: async () => (await import('./commands/freeze.ts')).freezeCommand('unfreeze'),
  },
  drift: {
    group: groups.drift,
    summary: 'Detect changes made outside Lockkeeper',
    details: 'Prints one record per resource and changes nothing. Requires --env if the plan has several environments.',
    options: [
      flag('--member <name>', 'plan name from lockkeeper.yaml, or the id of a Terraform or Pulumi line'),
      flag('--read <read>', 'what to read: live-read or state for a plan, state or plan for Terraform, refresh for Pulumi').choices(reads),
      flag('--resource <address>', 'read only this resource or line'),
      flag('--components', 'not supported; reserved for other engines'),
      ...driftOutput,
    ],
    examples: ['--env production --fail-on-drift', '--env production --member network --read plan'],
    load: async () => (await import('./commands/drift.ts')).driftCommand,
  },
  reconcile: {
    group: groups.drift,
    summary: 'Apply, overwriting the drift of one line',
    arguments: [line],
    examples: ['web'],
    load: async () => (await import('./commands/run.ts')).applyLineCommand('reconcile'),
  },
  absorb: {
    group: groups.drift,
    summary: 'Copy the live values of one line into the plan file',
    details: 'With --stack, pushes the change to a branch for a pull request instead of editing your file.',
    arguments: [line],
    examples: ['web'],
    load: async () => (await import('./commands/absorb.ts')).absorbCommand,
  },
  accept: {
    group: groups.drift,
    summary: 'Keep the drift of one line until a given time, then apply',
    arguments: [line],
    options: [required('--until <when>', 'date (2027-01-31), timestamp or duration (7d)'), required('--reason <text>', 'why the drift is accepted')],
    examples: ['web --until 7d --reason "Hotfix"'],
    load: async () => (await import('./commands/run.ts')).applyLineCommand('accept'),
  },
  adopt: {
    group: groups.drift,
    summary: 'Let one line take over existing resources, then apply',
    details: 'The previous values are stored encrypted.',
    arguments: [line],
    examples: ['web'],
    load: async () => (await import('./commands/run.ts')).applyLineCommand('adopt'),
  },
  ui: {
    group: groups.inspect,
    summary: 'Serve the web console on this machine',
    details: 'Shows runs, approvals, drift and receipts with your own permissions.',
    arguments: [{ field: 'driftFile', usage: '[file]', help: 'drift document or stream to open' }],
    options: [flag('--port <number>', 'port on 127.0.0.1 (default: a free one)').argParser(parsePositiveInteger)],
    examples: ['--sim', '--stack Lockkeeper', 'drift.json'],
    access: 'read',
    load: async () => (await import('./commands/ui.ts')).uiCommand,
  },
  show: {
    group: groups.inspect,
    summary: 'Show the resources and open runs of a scope, or a saved plan',
    arguments: [{ ...digest, usage: '[digest]' }],
    options: [flag('--full', 'with a digest: print the complete Terraform or Pulumi diff, with secrets masked')],
    examples: ['--env production', '3f2a9c81e4d0 --full'],
    access: 'read',
    load: async () => (await import('./commands/show.ts')).showCommand,
  },
  diff: {
    group: groups.inspect,
    summary: 'Compare two saved plans',
    arguments: [digest, { field: 'other', usage: '<other>', help: 'digest of the later plan' }],
    examples: ['3f2a9c81e4d0 9c56cc51b374'],
    access: 'read',
    load: async () => (await import('./commands/plans.ts')).diffCommand,
  },
  runs: {
    group: groups.inspect,
    summary: 'List pending approvals and recent runs',
    examples: ['', '--stack Lockkeeper --json'],
    access: 'read',
    load: async () => (await import('./commands/runs.ts')).runsCommand,
  },
  log: {
    group: groups.inspect,
    summary: 'Show the log of a run',
    arguments: [run],
    examples: ['5d41402abc4b'],
    access: 'read',
    load: async () => (await import('./commands/log.ts')).logCommand,
  },
  receipt: {
    group: groups.inspect,
    summary: 'Show the latest receipt, or the receipt of a run',
    details: 'Without a run, also verifies the receipt chain of the scope.',
    arguments: [{ ...run, usage: '[run]' }],
    examples: ['--env production', '5d41402abc4b'],
    access: 'read',
    load: async () => (await import('./commands/receipt.ts')).receiptCommand,
  },
  'tool-output': toolOutput,
  words: { ...toolOutput, summary: 'Alias of tool-output' },
  setup: {
    group: groups.installation,
    summary: 'Install or update Lockkeeper in your AWS account',
    details:
      'Deploys, registers the GitHub App, stores secrets and runs doctor. Run it again to resume. With --sim, it rehearses on MiniStack and prints a first receipt.',
    options: [
      flag('--yes', 'deploy without confirmation and accept the defaults'),
      flag('--dry-run', 'show the resources and their cost, and change nothing'),
      flag('--repositories <list>', 'allowed repositories: owner/name or owner/*, comma-separated (default: the git remote)'),
      flag('--secrets-prefix <prefix>', 'prefix of secret names (default: derived from the stack name)'),
      flag('--control-concurrency <number>', 'control steps processed at once').argParser(between(2, 1000)),
      flag('--line-concurrency <number>', 'lines processed at once').argParser(between(2, 1000)),
      flag('--github-url <url>', 'GitHub Enterprise URL'),
      flag('--github-owner <account>', 'account that owns the App (default: owner of the first repository)'),
      flag('--github-app-name <name>', 'name of the new App'),
      flag('--github-app-id <id>', 'use this existing App; needs --secret-from github-private-key=VARIABLE').argParser(parsePositiveInteger),
      flag('--replace-github-app', 'replace the stored App or its private key'),
      flag('--slack', 'connect Slack'),
      flag('--no-slack', 'do not offer Slack'),
      flag('--replace-slack', 'replace the stored Slack credentials'),
      repeatable('--secret-from <name=VARIABLE>', 'read <environment>/<NAME>, slack-bot-token, slack-signing-secret or github-private-key from a variable'),
      flag('--skip-secrets', 'do not ask for missing secrets'),
      flag('--no-browser', 'print links without opening them'),
      flag('--callback-port <port>', 'loopback port for GitHub’s redirect (default: any free port)').argParser(between(1024, 65_535)),
      flag('--wait-timeout <seconds>', 'how long to wait for each step in the browser (default: 900)').argParser(parsePositiveInteger),
    ],
    examples: ['', '--sim', '--yes --repositories acme/storefront --secret-from preview/VERCEL_TOKEN=VERCEL_TOKEN'],
    access: 'read',
    load: async () => (await import('./commands/setup.ts')).setupCommand,
  },
  secrets,
  doctor: {
    group: groups.installation,
    summary: 'Check a deployed installation and suggest fixes',
    examples: ['--stack Lockkeeper'],
    access: 'read',
    load: async () => (await import('./commands/doctor.ts')).doctor,
  },
  cancel: {
    group: groups.runs,
    summary: 'Stop a run before its next change',
    details: 'Changes that were already applied are kept.',
    arguments: [run],
    examples: ['5d41402abc4b'],
    load: async () => (await import('./commands/run-action.ts')).runActionCommand('cancel'),
  },
  retry: {
    group: groups.runs,
    summary: 'Repeat a finished run',
    details: 'Uses the same commit, plan, environment and scope.',
    arguments: [run],
    examples: ['5d41402abc4b'],
    load: async () => (await import('./commands/run-action.ts')).runActionCommand('retry'),
  },
  undo: {
    group: groups.runs,
    summary: 'Delete the resources that a run created',
    details: 'Needs no plan file.',
    arguments: [run],
    options: [flag('--restore', 'also restore the values it updated, unless they have changed since')],
    examples: ['5d41402abc4b'],
    load: async () => (await import('./commands/run-action.ts')).runActionCommand('undo'),
  },
  recreate: {
    group: groups.runs,
    summary: 'Apply, deleting and recreating the resources of one line',
    details: 'Use it to replace a value that the provider returns only on creation.',
    arguments: [line],
    examples: ['api-key'],
    load: async () => (await import('./commands/run.ts')).applyLineCommand('recreate'),
  },
  prune: {
    group: groups.runs,
    summary: 'List or delete resources that are no longer in the plan file',
    details: 'Without a line or --all, only lists them. Needs no plan file.',
    arguments: [{ ...line, usage: '[line]', help: 'delete the orphans of this line' }],
    options: [flag('--all', 'delete the orphans of every line')],
    examples: ['', '--all'],
    load: async () => (await import('./commands/run.ts')).runCommand('prune'),
  },
  recover: {
    group: groups.runs,
    summary: 'Rebuild a damaged ledger from the latest valid receipt',
    options: [flag('--yes', 'restore the ledger instead of showing a preview')],
    examples: ['', '--yes'],
    load: async () => (await import('./commands/run.ts')).runCommand('recover'),
  },
  'unsaved-state': {
    group: groups.runs,
    summary: 'Download a state that Terraform or OpenTofu failed to save',
    arguments: [run, { ...line, field: 'other' }],
    options: [required('-o, --output <file>', 'new file to write the state to; it holds secrets in plain text')],
    examples: ['5d41402abc4b network -o errored.tfstate'],
    access: 'read',
    load: async () => (await import('./commands/unsaved-state.ts')).unsavedStateCommand,
  },
} satisfies Record<string, CommandSpec>;

/** Every command and subcommand, by its full name. */
export const commandTable = {
  ...commands,
  'secrets list': { ...secrets, summary: 'List stored secrets and those that your plans still need', examples: ['', '--env production'] },
  'secrets set': {
    ...secrets,
    summary: 'Store a secret from a hidden prompt or stdin',
    arguments: [{ field: 'secretName', usage: '<name>', help: '<environment>/<NAME>, or NAME with --env' }],
    options: [flag('--replace', 'overwrite an existing value without asking')],
    examples: ['preview/VERCEL_TOKEN', 'STRIPE_KEY --env production --replace'],
  },
  'drift ingest': {
    group: groups.drift,
    summary: 'Convert the output of another tool to drift records',
    details:
      'Reads `terraform show -json`, `tofu show -json`, `pulumi refresh --preview-only --json` and more, offline. With --env, also shows the values listed under `drift.show` in lockkeeper.yaml.',
    arguments: [{ field: 'ingest', usage: '<file>', help: 'output of the tool, or - for stdin' }],
    options: [
      flag('--member <name>', 'workspace member that the input belongs to'),
      flag('--engine <engine>', 'tool that wrote the input, if it cannot be detected').choices(readEngines),
      flag('--beside <file>', 'listing or plan that accompanies a choudoufu live plan'),
      ...driftOutput,
    ],
    examples: ['plan.json --member network'],
    access: 'files',
    load: async () => (await import('./commands/drift-ingest.ts')).ingestCommand,
  },
} satisfies Record<string, CommandSpec>;

export type CommandName = keyof typeof commandTable;
