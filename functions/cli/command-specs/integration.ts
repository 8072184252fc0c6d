import { noSelectors, ofLedger } from '../selectors/declarations.ts';
import { type CommandSpec, comment, digestFile, flag, jobOutput } from './spec.ts';

export const integrationCommands = {
  mcp: {
    summary: 'Serve tools to a coding agent over MCP on stdio',
    details:
      'The agent can validate, plan, apply and inspect. It cannot approve, confirm, reconcile or adopt, or override the flags given here.',
    arguments: [{ field: 'folder', usage: '[folder]', help: 'project folder (default: the working directory)' }],
    selectors: ofLedger,
    examples: ['--sim', '--installation Lockkeeper', '~/storefront --env preview'],
    access: 'read',
    load: async () => (await import('../commands/servers/mcp.ts')).mcpCommand,
  },
  dispatch: {
    summary: 'In a CI job, run a command that a user typed',
    details:
      'The generated workflows use it. --env names the environment whose secrets the job has. For a pull request, it checks out the head commit, and refuses a fork.',
    arguments: [{ field: 'typed', usage: '<command>', help: 'the command with its flags, as one argument' }],
    options: [flag('--reviewed', 'only the environment’s reviewers can let this job run'), ...jobOutput, digestFile],
    selectors: {
      uses: ['env'],
      refuses: [
        {
          names: ['pr', 'branch', 'sha'],
          message: 'tools dispatch takes the job’s environment, and no scope.',
          hint: 'Pass --env, and put --pr into the command.',
        },
      ],
    },
    examples: ['--env preview "resource recreate migrate --pr 7"'],
    load: async () => (await import('../commands/release/dispatch.ts')).dispatchCommand,
  },
  'merge-preview': {
    summary: 'In a pull request’s CI job, plan what the merge would change',
    details:
      'The generated workflows use it for an environment with `plan_on_pull_request: ci`. It merges the pull request into the default branch’s tip, checks that out, and plans it with the review role’s LOCKKEEPER_STATE.',
    options: [comment, flag('--announce', 'plan nothing, and only withdraw the comment’s earlier plan')],
    selectors: {
      uses: ['env', 'plan'],
      refuses: [
        {
          names: ['pr', 'branch', 'sha'],
          message: 'tools merge-preview plans the job’s own pull request.',
          hint: 'Pass only --env and --plan.',
        },
      ],
    },
    examples: ['--env production --comment'],
    access: 'files',
    load: async () => (await import('../commands/release/merge-preview.ts')).mergePreviewCommand,
  },
  completion: {
    summary: 'Print the tab completion script for a shell',
    arguments: [{ field: 'shell', usage: '<shell>', help: 'your shell', choices: ['bash', 'zsh', 'fish'] }],
    selectors: noSelectors,
    examples: ['bash', 'zsh', 'fish'],
    details:
      'In bash or zsh, add `eval "$(lockkeeper tools completion <shell>)"` to your startup file. In fish, pipe the script to `source`.',
    access: 'read',
    load: async () => (await import('../commands/completion.ts')).completionCommand,
  },
  schema: {
    summary: 'Print a JSON Schema for editors',
    details: 'After an upgrade, use it to update the release.plan.schema.json that init wrote.',
    arguments: [
      {
        field: 'schemaOf',
        usage: '[format]',
        help: 'the plan file by default, or lockkeeper.yaml',
        choices: ['plan', 'policy'],
      },
    ],
    selectors: noSelectors,
    examples: ['', 'policy'],
    access: 'read',
    load: async () => (await import('../commands/schema.ts')).schemaCommand,
  },
} satisfies Record<string, CommandSpec>;
