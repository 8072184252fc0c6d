import type { CommandSpec } from './spec.ts';

const group = 'Integrations:';

export const integrationCommands = {
  mcp: {
    group,
    summary: 'Serve tools to a coding agent over MCP on stdio',
    details: 'The agent can validate, plan, apply and inspect. It cannot approve, confirm, reconcile or adopt, or override the flags given here.',
    arguments: [{ field: 'folder', usage: '[folder]', help: 'project folder (default: the working directory)' }],
    examples: ['--sim', '--stack Lockkeeper', '~/storefront --env preview'],
    access: 'read',
    load: async () => (await import('../commands/mcp.ts')).mcpCommand,
  },
} satisfies Record<string, CommandSpec>;
