import { InvalidArgumentError } from 'commander';
import { productionParts } from '../model/input.ts';
import { noSelectors, ofRecreation, ofRelease, ofRemoval, ofWorkingTree } from '../selectors/declarations.ts';
import { type CommandSpec, digestFile, flag, jobOutput, reconcile, repeatable, waiting } from './spec.ts';

const recreate = repeatable('--recreate <line>', 'delete and recreate the resources of this line');

const selection = [
  repeatable('--only <line>', 'release only this line and the lines it depends on'),
  repeatable('--target <address>', 'with one stack line: release only this resource or module'),
  repeatable('--replace <address>', 'with one stack line: replace this resource'),
];

function parseProductionParts(text: string, earlier: readonly string[] = []): string[] {
  const parts = [...new Set([...earlier, ...text.split(',').map((part) => part.trim())])];
  const isKnown = parts.every((part) => productionParts.some((known) => known === part));
  if (isKnown && (parts.length === 1 || !parts.includes('none'))) return parts;
  throw new InvalidArgumentError('It must be none, or some of migrate, promote and rehearse.');
}

export const mainCommands = {
  init: {
    summary: 'Create a plan file, or add unmanaged resources to it',
    options: [
      repeatable('--adopt <name>', 'adopt only this resource, by key, label or id'),
      flag('--ci <host>', 'write a workflow that keeps its state in PostgreSQL').choices(['github', 'gitlab']),
      flag('--ci-source <source>', 'where that workflow gets Lockkeeper, such as owner/lockkeeper@<commit>'),
      flag('--database <provider>', "who creates each preview's database, such as neon, or none"),
      flag('--database-variable <name>', 'the variable from which the app reads its connection string'),
      flag('--app-host <provider>', "who hosts the app's previews, such as vercel or fly, or none"),
      flag('--visibility <kind>', "of the repository; if private, CI shows a failed preview command's output").choices([
        'private',
        'public',
      ]),
      flag('--add-migrations', 'add the migration lines that an existing plan lacks').default(false),
      flag('--production <parts>', 'what to add for production, separated by commas')
        .choices(productionParts)
        .argParser(parseProductionParts),
      flag('--dry-run', 'show the changes without writing any file').default(false),
    ],
    selectors: ofRelease,
    examples: ['', '--ci github', '--production migrate,promote,rehearse', '--adopt API_URL --dry-run'],
    access: 'files',
    load: async () => (await import('../commands/setup/init.ts')).initCommand,
  },
  validate: {
    summary: 'Check the plan file and lockkeeper.yaml for errors',
    details: 'Warns about what the policy would deny in each environment. Needs no credentials, state or network.',
    selectors: ofWorkingTree,
    examples: ['', '--env production'],
    access: 'read',
    load: async () => (await import('../commands/validate.ts')).validate,
  },
  recipes: {
    summary: 'List the provider recipes, with an example line for each',
    details: 'Includes the recipes in lockkeeper-recipes/.',
    arguments: [{ field: 'recipe', usage: '[name]', help: 'provider or recipe to show in detail' }],
    selectors: noSelectors,
    examples: ['', 'stripe', 'auth0.callback_url'],
    access: 'read',
    load: async () => (await import('../commands/recipes.ts')).recipesCommand,
  },
  plan: {
    summary: 'Show the changes that apply would make',
    options: [
      ...selection,
      reconcile,
      recreate,
      flag('--unmanaged', 'name the unmanaged resources instead of counting them'),
      ...jobOutput,
    ],
    selectors: ofRelease,
    examples: ['', '--env production --installation Lockkeeper'],
    load: async () => (await import('../commands/release/run.ts')).runCommand('plan'),
  },
  apply: {
    summary: 'Create or update resources to match the plan file',
    details:
      'If the run fails, the resources it created are rolled back. Protected environments require approval first.',
    options: [
      ...selection,
      reconcile,
      recreate,
      flag('--if-unplanned', 'for a schedule: apply only a commit that has had no run'),
      ...waiting,
      ...jobOutput,
      digestFile,
    ],
    selectors: {
      ...ofRelease,
      unless: {
        given: ({ recreate, replace }) => [recreate, replace].some((one) => Array.isArray(one) && one.length > 0),
        selectors: ofRecreation,
      },
    },
    examples: [
      '--sim',
      '--pr 42 --wait',
      '--env production --installation Lockkeeper',
      '--only app --replace aws_instance.web',
    ],
    load: async () => (await import('../commands/release/run.ts')).runCommand('apply'),
  },
  destroy: {
    summary: 'Delete the resources that a scope manages',
    details: 'Adopted resources are kept. Needs no plan file.',
    options: [...waiting, ...jobOutput, digestFile],
    selectors: ofRemoval,
    examples: ['--pr 42'],
    load: async () => (await import('../commands/release/run.ts')).runCommand('destroy'),
  },
} satisfies Record<string, CommandSpec>;
