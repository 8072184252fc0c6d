import { asFilters, ofNamedRun, ofScope } from '../selectors/declarations.ts';
import { between, type CommandSpec, digest, flag, line, parsePositiveInteger, run } from './spec.ts';

const toolOutput = {
  summary: 'Show what a tool such as Terraform printed in a run',
  details: 'Known secrets are masked. For a running line, shows the output so far.',
  arguments: [run, { ...line, field: 'other' }],
  selectors: ofNamedRun,
  examples: ['5d41402abc4b network'],
  access: 'read',
  load: async () => (await import('../commands/inspection/tool-output.ts')).toolOutputCommand,
} satisfies CommandSpec;

export const inspectionCommands = {
  status: {
    summary: 'Show each environment’s commit, and what the next one waits for',
    details: 'Covers every plan on the default branch. Exits with 0 whatever it finds.',
    options: [
      flag('--history', 'list the past releases instead, newest first'),
      flag('--limit <number>', 'with --history: releases for each environment (default: 10)').argParser(
        between(1, 200),
      ),
    ],
    selectors: {
      uses: ['plan', 'env'],
      because: 'it shows the releases of the default branch. For a preview, use show',
    },
    examples: ['', '--env production --installation Lockkeeper --json', '--history --env production'],
    access: 'read',
    load: async () => (await import('../commands/inspection/status.ts')).statusCommand,
  },
  ui: {
    summary: 'Serve the web console on this machine',
    details: 'Shows runs, approvals, drift and receipts with your own permissions.',
    arguments: [{ field: 'driftFile', usage: '[file]', help: 'drift document or stream to open, or - for stdin' }],
    options: [flag('--port <number>', 'port on 127.0.0.1 (default: a free one)').argParser(parsePositiveInteger)],
    selectors: { uses: ['plan'], readsPlanFile: true, because: 'it shows every environment and scope' },
    examples: ['--sim', '--installation Lockkeeper', 'drift.json'],
    access: 'read',
    load: async () => (await import('../commands/servers/ui.ts')).uiCommand,
  },
  show: {
    summary: 'Show the resources and open runs of a scope, or a saved plan',
    arguments: [{ ...digest, usage: '[digest]' }],
    options: [flag('--full', 'with a digest: print the complete diff of each stack, with secrets masked')],
    selectors: { ...ofScope, unless: { given: ({ digest }) => digest !== undefined, selectors: ofNamedRun } },
    examples: ['--env production', '3f2a9c81e4d0 --full'],
    access: 'read',
    load: async () => (await import('../commands/inspection/show.ts')).showCommand,
  },
  diff: {
    summary: 'Compare two saved plans',
    arguments: [digest, { field: 'other', usage: '<other>', help: 'digest of the later plan' }],
    selectors: ofNamedRun,
    examples: ['3f2a9c81e4d0 9c56cc51b374'],
    access: 'read',
    load: async () => (await import('../commands/inspection/diff.ts')).diffCommand,
  },
  runs: {
    summary: 'List pending approvals and recent runs',
    details: 'Covers every plan, environment and scope, unless --plan, --env, --pr, --branch or --sha narrows it.',
    selectors: asFilters,
    examples: ['', '--pr 42', '--env production --installation Lockkeeper --json'],
    access: 'read',
    load: async () => (await import('../commands/inspection/runs.ts')).runsCommand,
  },
  log: {
    summary: 'Show the log of a run',
    arguments: [run],
    selectors: ofNamedRun,
    examples: ['5d41402abc4b'],
    access: 'read',
    load: async () => (await import('../commands/inspection/log.ts')).logCommand,
  },
  receipt: {
    summary: 'Show the latest receipt or that of a run, or export the audit trail',
    details:
      'Without a run, also verifies the receipt chain of the scope. An export covers every plan, environment and scope, unless --plan, --env, --pr, --branch or --sha narrows it.',
    options: [
      flag('--export <format>', 'print the audit trail as JSON Lines or CSV').choices(['jsonl', 'csv']),
      flag('--since <when>', 'start of the export: date in UTC (2027-01-01), timestamp or time ago (30d)'),
      flag('--until <when>', 'end of the export, not included; written like --since'),
    ],
    arguments: [{ ...run, usage: '[run]' }],
    selectors: {
      ...asFilters,
      unless: {
        given: (flags) => flags.export === undefined,
        selectors: { ...ofScope, unless: { given: ({ run }) => run !== undefined, selectors: ofNamedRun } },
      },
    },
    examples: ['--env production', '5d41402abc4b', '--export csv --since 2027-01-01 --until 2027-04-01'],
    access: 'read',
    load: async () => (await import('../commands/inspection/receipt.ts')).receiptCommand,
  },
  'tool-output': toolOutput,
  words: toolOutput,
} satisfies Record<string, CommandSpec>;
