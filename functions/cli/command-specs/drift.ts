import { engines, reads } from '../../../shared/drift/format/record.ts';
import { noSelectors, ofRelease, ofScope } from '../selectors/declarations.ts';
import { type CommandSpec, flag, line, repeatable, required } from './spec.ts';

/** The others write only drift documents, which name their engine. */
const readEngines = engines.filter((engine) => !['warden', 'sql', 'lockkeeper', 'kubernetes'].includes(engine));

const driftOutput = [
  repeatable('--show <type#path>', 'show the values of this attribute of a stack, and of its children'),
  flag('--stream', 'print NDJSON, one record per line'),
  flag('--text', 'print a readable list (the default on a terminal)'),
  flag(
    '--format <format>',
    'markdown, or the schema of the JSON or NDJSON; chant’s cannot describe Lockkeeper’s own lines',
  ).choices(['lockkeeper', 'chant', 'markdown']),
  flag('-o, --output <file>', 'write the output to this file'),
  flag('--fail-on-drift', 'exit with 1 if a resource is drifted, missing or unclaimed'),
];

export const driftCommands = {
  drift: {
    summary: 'Detect changes made outside Lockkeeper, and resolve them',
    details:
      'Prints one record per resource and changes nothing. Without --pr or --sim, requires --env if the plan has several environments.',
    options: [
      flag('--all-plans', 'read every plan that was applied in --env, and exit with 1 if any read fails'),
      flag('--member <name>', 'plan name from lockkeeper.yaml, or the id of a stack line'),
      flag(
        '--read <read>',
        'what to read: live-read or state for a plan, state or plan for Terraform, refresh for Pulumi',
      ).choices(reads),
      flag('--resource <address>', 'read only this resource or line'),
      flag('--components', 'not supported; reserved for other engines'),
      ...driftOutput,
    ],
    selectors: {
      ...ofRelease,
      unless: { given: ({ read }) => read === 'state', selectors: { ...ofScope, readsPlanFile: true } },
    },
    examples: [
      '--env production --fail-on-drift',
      '--env production --all-plans --fail-on-drift',
      '--env production --member network --read plan',
    ],
    load: async () => (await import('../commands/release/drift.ts')).driftCommand,
  },
  reconcile: {
    summary: 'Apply, overwriting the drift of one line',
    arguments: [line],
    selectors: ofRelease,
    examples: ['web'],
    load: async () => (await import('../commands/release/run.ts')).applyLineCommand('reconcile'),
  },
  absorb: {
    summary: 'Copy the live values of one line into the plan file',
    details: 'With --installation, pushes the change to a branch for a pull request instead of editing your file.',
    arguments: [line],
    selectors: ofRelease,
    examples: ['web'],
    load: async () => (await import('../commands/release/absorb.ts')).absorbCommand,
  },
  accept: {
    summary: 'Keep the drift of one line until a given time, then apply',
    arguments: [line],
    options: [
      required('--until <when>', 'date (2027-01-31), timestamp or duration (7d)'),
      required('--reason <text>', 'why the drift is accepted'),
    ],
    selectors: ofRelease,
    examples: ['web --until 7d --reason "Hotfix"'],
    load: async () => (await import('../commands/release/run.ts')).applyLineCommand('accept'),
  },
  adopt: {
    summary: 'Let one line take over existing resources, then apply',
    details: 'The previous values are stored encrypted.',
    arguments: [line],
    selectors: ofRelease,
    examples: ['web'],
    load: async () => (await import('../commands/release/run.ts')).applyLineCommand('adopt'),
  },
  simulate: {
    summary: 'Edit a simulated provider, to try drift with --sim',
    details: 'Without arguments, lists the edits and their fields. No real provider is called.',
    arguments: [
      { field: 'edit', usage: '[edit]', help: 'what a user does at the provider' },
      { field: 'fields', usage: '[fields]', help: 'its fields, as a YAML or JSON map' },
    ],
    selectors: noSelectors,
    examples: ['', 'vercel.set "{ project: storefront, key: BANNER, value: Sale }"'],
    access: 'read',
    load: async () => (await import('../commands/release/simulate.ts')).simulateCommand,
  },
  'drift ingest': {
    summary: 'Convert the output of another tool to drift records',
    details:
      'Reads `terraform show -json`, `tofu show -json`, `pulumi refresh --preview-only --json`, drift v1 documents and streams, and more, offline. With --env, also shows the values listed under `drift.show` in lockkeeper.yaml.',
    arguments: [{ field: 'ingest', usage: '<file>', help: 'output of the tool, or - for stdin' }],
    options: [
      flag('--member <name>', 'workspace member that the input belongs to'),
      flag('--engine <engine>', 'tool that wrote the input, if it cannot be detected').choices(readEngines),
      flag('--beside <file>', 'listing or plan that accompanies a choudoufu live plan'),
      ...driftOutput,
    ],
    selectors: { uses: ['env'], because: 'it reads only the file that you name' },
    examples: ['plan.json --member network'],
    access: 'files',
    load: async () => (await import('../commands/release/drift-ingest.ts')).ingestCommand,
  },
} satisfies Record<string, CommandSpec>;
