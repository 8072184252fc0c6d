import type { Tool } from '@modelcontextprotocol/server';
import { z } from 'zod';
import { reads } from '../../../shared/drift/format/record.ts';
import { defaultTools } from '../../../shared/iac/stack-tools.ts';
import { listed } from '../../../shared/text/quoted.ts';
import type { Target } from '../model/input.ts';

/** Names reach git's arguments and the commands that a person pastes. */
const name = z
  .string()
  .max(255)
  .regex(/^[^\s`-][^\s`]*$/, 'must not be empty, start with "-", or contain spaces or backquotes');

const stackReads = defaultTools().flatMap(({ op, drift }) =>
  drift.reader ? `${listed(drift.reads, 'or')} for ${op.adapter}.${op.name}` : [],
);

const selector = {
  plan: z
    .string()
    .max(1024)
    .regex(/^[^`]+\.ya?ml$/, 'must be a .yaml or .yml file')
    .describe('Plan file inside the project folder. Default: release.plan.yaml.'),
  env: name.describe('Environment. Default: preview.'),
  pr: z.int().min(1).max(999_999_999).describe('Pull request number. Without one, the scope is the branch.'),
  branch: name.describe('Branch. Default: the checked-out branch.'),
  sha: name.describe('Commit. Default: HEAD.'),
};

const names = z.array(z.string()).min(1);

/** Without `replace`, which deletes resources on request, as `recreate` does. */
const selection = {
  only: names.describe('Ids of lines. The run covers only these and the lines they depend on.'),
  target: names.describe('With one stack line in `only`: cover only these resource or module addresses.'),
};

/** Shorter than the 60 seconds after which the SDK's client cancels a request. */
export const defaultWaitTimeout = 45;

const optional = <Shape extends z.ZodRawShape>(shape: Shape) => z.strictObject(shape).partial();

interface ToolSpec {
  readonly title: string;
  readonly description: string;
  /** What the tool touches: project files, stored state, or providers through a run. */
  readonly effect: 'reads-files' | 'reads-state' | 'reads-providers' | 'writes-providers';
  readonly input: z.ZodObject;
}

/** Everything that an agent may ask for. Not derived from the command table, so that a new flag is never exposed by accident. */
export const tools = {
  validate: {
    title: 'Validate the plan file',
    description:
      'Check the plan, policy and recipe files offline, for every environment unless `env` is given. Returns `problems` with file and line. A POLICY_DENIED among `warnings` would stop a run in that environment.',
    effect: 'reads-files',
    input: optional(selector),
  },
  plan: {
    title: 'Preview changes',
    description:
      'Compare the plan file with live state. Returns the changes that apply would make in `lines`, and `requiresApproval`. ' +
      'If the environment has rules, `ruling` says whether they allow the plan, ask for review or deny it. ' +
      'For production from a feature branch, it shows what the merge would change.',
    effect: 'reads-providers',
    input: optional({ ...selector, ...selection }),
  },
  apply: {
    title: 'Apply changes or request approval',
    description:
      'Change resources to match the plan file, and return a `receipt`. Its status `partial` means that the run is still waiting. ' +
      'In a protected environment, returns ENV_NOT_APPROVED with a `digest` and `commands` for a person instead.',
    effect: 'writes-providers',
    input: optional({
      ...selector,
      ...selection,
      wait: z.boolean().describe('Wait for deployments and for other runs in the scope. Never waits for a person.'),
      waitTimeout: z.int().min(1).max(3600).describe(`Seconds that \`wait\` waits. Default: ${defaultWaitTimeout}.`),
    }),
  },
  show: {
    title: 'Show a scope or a saved plan',
    description:
      'Show the resources, open runs and pending approvals of a scope. With `digest`, show that plan. With `cursor`, continue a truncated result.',
    effect: 'reads-state',
    input: optional({
      ...selector,
      digest: name.describe('Plan digest, or at least its first 12 characters.'),
      full: z.boolean().describe('With `digest`: add the complete diff of each stack.'),
      cursor: name.describe('From `truncated` in the result of any tool. Other arguments are then ignored.'),
    }).refine(({ full, digest }) => !full || digest !== undefined, { path: ['full'], message: 'needs `digest`' }),
  },
  drift: {
    title: 'Detect drift',
    description:
      'Report changes made outside Lockkeeper, without repairing them. Returns `counts` and one record per resource.',
    effect: 'reads-providers',
    input: optional({
      ...selector,
      env: name.describe('Environment. Required if the plan has several.'),
      member: name.describe('Plan name from lockkeeper.yaml, or the id of a stack line.'),
      read: z.enum(reads).describe(`live-read (default) or state for a plan, ${stackReads.join(', ')}.`),
      resource: z
        .string()
        .max(1024)
        .regex(/^[^-]/, 'must not be empty or start with "-"')
        .describe('Read only this line or resource address.'),
    }),
  },
  status: {
    title: 'Show what is released',
    description:
      'Show the commit in each environment of the default branch (`current`), any holds (`releaseHolds`), and what the next one waits for (`next`).',
    effect: 'reads-state',
    input: optional({
      env: name.describe('Environment. Default: all.'),
      history: z.boolean().describe('List the past `releases` instead. Only a person can roll back to one.'),
      limit: z.int().min(1).max(200).describe('With `history`: releases for each environment. Default: 10.'),
    }),
  },
  runs: {
    title: 'List runs',
    description: 'List the recent runs and pending approvals (`questions`) of the repository.',
    effect: 'reads-state',
    input: optional({}),
  },
  receipt: {
    title: 'Show a receipt',
    description: 'Show the latest receipt of a scope and verify its chain. With `run`, show the outcome of that run.',
    effect: 'reads-state',
    input: optional({ ...selector, run: name.describe('Run id, or a prefix of it.') }),
  },
} satisfies Record<string, ToolSpec>;

export type ToolName = keyof typeof tools;

export const isToolName = (text: string): text is ToolName => Object.hasOwn(tools, text);

const envelope = z.looseObject({
  ok: z.boolean(),
  command: z.string(),
  error: z.looseObject({ code: z.string(), message: z.string(), hint: z.string().optional() }).optional(),
});

/** Omits `$schema`, which validators for older drafts reject. */
function toJsonSchema(schema: z.ZodObject): Tool['inputSchema'] {
  const { $schema: _dialect, ...rest } = z.toJSONSchema(schema);
  return rest as Tool['inputSchema'];
}

export function listTools({ installation }: Target): Tool[] {
  return Object.entries<ToolSpec>(tools).map(([tool, { title, description, effect, input }]) => {
    const writes = effect === 'writes-providers';
    const isOffline = effect === 'reads-files' || (effect === 'reads-state' && installation === undefined);
    return {
      name: tool,
      title,
      description,
      inputSchema: toJsonSchema(input),
      outputSchema: toJsonSchema(envelope),
      annotations: {
        readOnlyHint: !writes,
        destructiveHint: writes,
        idempotentHint: !writes,
        openWorldHint: !isOffline,
      },
    };
  });
}
