import { databaseRoles } from '../../../shared/table/side.ts';
import { type CommandSpec, flag, repeatable, required } from './spec.ts';

export const stateCommands = {
  'state init': {
    summary: 'Create the schema, and a database role each for previews and production',
    details:
      'Asks for the administrator’s URL, or reads LOCKKEEPER_STATE_URL. Needs LOCKKEEPER_STATE_KEY if the database has state. Writes each role’s secret to a file, and offers to set up GitHub with gh. Safe to repeat.',
    options: [
      flag('-o, --output <folder>', 'folder for the secrets (default: state-secrets in the state folder)'),
      flag('--review-role', 'also create a role that can only plan protected environments, as before a merge'),
      flag('--new-password <role>', 'replace the role’s password and end its sessions').choices(databaseRoles),
      flag(
        '--force',
        'give production a newly protected environment although the preview role has its ledger, or replace a password without the key',
      ),
      flag('--github [repository]', 'create the workflow’s environments and secrets, also without a terminal'),
      repeatable('--secret-from <name=VARIABLE>', 'with --github: read <environment>/<NAME> from a variable'),
      flag('--replace', 'with --github: overwrite the state’s secrets, and those from --secret-from'),
    ],
    selectors: { uses: [], because: 'it sets up every plan and environment' },
    examples: ['', '--github --secret-from preview/NEON_API_KEY=KEY', '--new-password preview'],
    access: 'files',
    load: async () => (await import('../commands/setup/state-init.ts')).stateInitCommand,
  },
  'state copy': {
    summary: 'Move this repository’s state to another store',
    details:
      'A store is local, local:<folder>, postgres (LOCKKEEPER_STATE, or LOCKKEEPER_STATE_URL and LOCKKEEPER_STATE_KEY) or installation:<name>. Needs administrator rights. The source then refuses runs. Repeat the command to resume.',
    options: [
      required('--from <store>', 'the store that has the state'),
      flag('--to <store>', 'the store that gets it'),
      flag('--dry-run', 'check both stores and list what would move'),
      flag('--abort', 'undo an unfinished copy; --to may be left out if that store is gone'),
    ],
    selectors: {
      uses: [],
      because: 'it moves every plan, environment and scope',
    },
    examples: ['--from local --to postgres', '--from postgres --to installation:Lockkeeper --dry-run'],
    access: 'files',
    load: async () => (await import('../commands/setup/state-copy.ts')).stateCopyCommand,
  },
} satisfies Record<string, CommandSpec>;
