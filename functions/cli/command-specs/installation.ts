import { between, type CommandSpec, flag, parsePositiveInteger, parseVersion, repeatable } from './spec.ts';

const secrets = {
  summary: 'List or set the secrets that plans use in an installation',
  selectors: { uses: ['plan', 'env'], readsPlanFile: true },
  examples: ['list', 'set production/VERCEL_TOKEN'],
  access: 'read',
  load: async () => (await import('../commands/setup/secrets.ts')).secretsCommand,
} satisfies CommandSpec;

export const installationCommands = {
  setup: {
    summary: 'Install, update or remove Lockkeeper in your AWS account',
    details:
      'Deploys, registers the GitHub App, stores secrets and runs doctor. Run it again to resume. With --sim, it rehearses on MiniStack and prints a first receipt.',
    options: [
      flag('--yes', 'deploy or remove without confirmation, and accept the defaults'),
      flag('--dry-run', 'show what would be deployed or removed, and change nothing'),
      flag('--remove', 'list the live previews, then remove the installation; asks before deleting its data'),
      flag('--delete-data', 'with --remove --yes: also delete the table, the bucket and the keys permanently'),
      flag('--revert-drift', 'restore the installation’s resources that were edited or deleted outside CloudFormation'),
      flag(
        '--repositories <list>',
        'allowed repositories: owner/name or owner/*, comma-separated (default: the git remote)',
      ),
      flag('--secrets-prefix <prefix>', 'prefix of secret names (default: derived from the installation’s name)'),
      flag('--control-concurrency <number>', 'control steps processed at once').argParser(between(2, 1000)),
      flag('--line-concurrency <number>', 'lines processed at once').argParser(between(2, 1000)),
      flag('--max-function-memory <MB>', 'most memory of a function, if the account caps it').argParser(
        between(512, 10_240),
      ),
      flag('--github-url <url>', 'GitHub Enterprise URL'),
      flag('--github-owner <account>', 'account that owns the App (default: owner of the first repository)'),
      flag('--github-app-name <name>', 'name of the new App'),
      flag('--github-app-id <id>', 'use this existing App; needs --secret-from github-private-key=VARIABLE').argParser(
        parsePositiveInteger,
      ),
      flag('--replace-github-app', 'replace the stored App or its private key'),
      flag('--console', 'serve the web console, where users sign in with GitHub'),
      flag('--no-console', 'remove the web console'),
      flag('--replace-client-secret', 'replace the App’s client secret, which the console uses'),
      flag('--slack', 'connect Slack'),
      flag('--no-slack', 'do not offer Slack'),
      flag('--replace-slack', 'replace the stored Slack credentials'),
      repeatable(
        '--secret-from <name=VARIABLE>',
        'read <environment>/<NAME>, slack-bot-token, slack-signing-secret, github-private-key or github-client-secret from a variable',
      ),
      flag('--skip-secrets', 'do not ask for missing secrets'),
      flag('--no-browser', 'print links without opening them'),
      flag('--callback-port <port>', 'loopback port for GitHub’s redirect (default: any free port)').argParser(
        between(1024, 65_535),
      ),
      flag('--wait-timeout <seconds>', 'how long to wait for each step in the browser (default: 900)').argParser(
        parsePositiveInteger,
      ),
    ],
    selectors: { uses: ['plan', 'env'], readsPlanFile: true },
    examples: [
      '',
      '--sim',
      '--remove',
      '--yes --repositories acme/storefront --secret-from preview/VERCEL_TOKEN=VERCEL_TOKEN',
    ],
    access: 'read',
    load: async () => (await import('../commands/setup/setup.ts')).setupCommand,
  },
  secrets,
  keys: {
    summary: 'Show or rotate the fingerprint and sealing keys',
    details:
      'Also works on local state. `rotate` adds new keys, `retire` deletes the previous ones once nothing needs them, and `reset` continues after a loss.',
    arguments: [
      {
        field: 'other',
        usage: '[action]',
        help: 'what to do (default: status)',
        choices: ['status', 'rotate', 'retire', 'reset'],
      },
    ],
    options: [
      flag('--yes', 'with reset: give up the lost keys; without it, only preview'),
      flag('--force', 'with retire: lose what still needs a previous key'),
      flag('-o, --output <file>', 'in PostgreSQL: new file for the next LOCKKEEPER_STATE or LOCKKEEPER_STATE_KEY'),
    ],
    selectors: { uses: [], because: 'the keys serve every plan and scope' },
    examples: ['', 'rotate --installation Lockkeeper', 'retire --installation Lockkeeper', 'reset'],
    load: async () => (await import('../commands/setup/keys.ts')).keysCommand,
  },
  doctor: {
    summary: 'Check the setup, and list the steps of an upgrade',
    details:
      'Checks the plans, the policy, the state, and the workflow or installation. Lists the upgrade steps that they call for. Changes nothing.',
    options: [
      flag(
        '--from-version <version>',
        'list the upgrade steps since this version (default: read from the state)',
      ).argParser(parseVersion),
      flag('--send-test', 'send a test to each receiver in the policy’s notify, or to those of --env'),
    ],
    selectors: { uses: [], unless: { given: ({ sendTest }) => sendTest === true, selectors: { uses: ['env'] } } },
    examples: ['', '--installation Lockkeeper', '--from-version 0.2.0', '--send-test'],
    access: 'read',
    load: async () => (await import('../commands/setup/doctor.ts')).doctorCommand,
  },
  'secrets list': {
    ...secrets,
    summary: 'List stored secrets and those that your plans still need',
    examples: ['', '--env production'],
  },
  'secrets set': {
    ...secrets,
    summary: 'Store a secret from a hidden prompt or stdin',
    arguments: [{ field: 'secretName', usage: '<name>', help: '<environment>/<NAME>, or NAME with --env' }],
    options: [flag('--replace', 'overwrite an existing value without asking')],
    examples: ['preview/VERCEL_TOKEN', 'STRIPE_KEY --env production --replace'],
  },
} satisfies Record<string, CommandSpec>;
