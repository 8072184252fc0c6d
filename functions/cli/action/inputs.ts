import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { z } from 'zod';
import { type LockkeeperError, usageError } from '../../../shared/errors/error.ts';
import { parseMemory } from '../../../shared/input/memory-size.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { defaultPlanPath } from '../../../shared/model/config/plan.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { ciFacts, isForkEvent } from '../checkout/git/ci-variables.ts';
import { planReference } from '../checkout/project/plan-name.ts';
import { repositoryRoot, resolveProjectFolder } from '../checkout/project/project-folder.ts';
import { parseInvocation } from '../command-line.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { defaultWaitSeconds } from '../runs/poll-run.ts';

const text = z.string().optional();
const boolean = z.stringbool({ truthy: ['true'], falsy: ['false'] });
const seconds = z.coerce.number('expected a number of seconds').int().positive();

const commands = [
  'validate',
  'plan',
  'apply',
  'destroy',
  'approve',
  'rollback',
  'drift',
  'clean-up',
  'dispatch',
  'merge-preview',
] as const;

/** Repeats the defaults of action.yml, because GitHub applies a default only to an omitted input, not to an empty one. */
export const inputSchema = z.object({
  command: z.enum([...commands, 'plan-rollback']).default('validate'),
  installation: text,
  stack: text,
  'role-to-assume': z.string().startsWith('arn:', 'expected the ARN of an IAM role').optional(),
  'role-duration-seconds': seconds.min(900, 'the minimum is 900').max(43_200, 'the maximum is 43200').default(3600),
  'aws-region': text,
  environment: text,
  'working-directory': z.string().default('.'),
  plan: z.string().default('release.plan.yaml'),
  pr: text,
  branch: text,
  sha: text,
  only: text,
  target: text,
  replace: text,
  to: text,
  include: text,
  exclude: text,
  reconcile: boolean.default(false),
  'dry-run': boolean.default(false),
  reason: text,
  wait: boolean.default(false),
  'if-approval-required': z.enum(['fail', 'continue', 'wait']).default('fail'),
  'wait-timeout': seconds.default(defaultWaitSeconds),
  memory: text.refine((size) => size === undefined || parseMemory(size), 'expected a size such as 4GiB'),
  digest: text,
  run: text,
  reviewed: boolean.default(false),
  announce: boolean.default(false),
  'if-unplanned': boolean.default(false),
  comment: boolean.default(true),
  'github-token': text,
});

/** `stack` is read as `installation`, and `plan-rollback` as `rollback` with `dry-run`. */
export interface Inputs extends Omit<z.infer<typeof inputSchema>, 'stack' | 'command'> {
  readonly command: (typeof commands)[number];
}

export interface Step {
  readonly inputs: Inputs;
  readonly invocation: Invocation;
  /** The command runs in the repository root, so that every path it reports is one that GitHub can annotate. */
  readonly root: string;
}

export const inputError = (name: keyof Inputs, reason: string): LockkeeperError =>
  usageError(`Input \`${name}\`: ${reason}.`, 'Correct it under `with` in the workflow file.');

/** Reads the `INPUT_*` variables, and passes them through the CLI's parser. @throws LockkeeperError USAGE */
export function readStep({ environment, cwd, version }: Pick<Context, 'environment' | 'cwd' | 'version'>): Step {
  const inputs = readInputs(environment);
  const folder = resolve(cwd, inputs['working-directory']);
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory())
    throw inputError('working-directory', `${folder} is not a folder`);
  const { command, installation, environment: env, plan, pr, branch, sha, memory } = inputs;
  // With `=`, no value can be read as another flag.
  const given = { installation, env, plan: plan === defaultPlanPath ? undefined : plan, pr, branch, sha, memory };
  const flags = Object.entries(definedFields(given)).map(([name, value]) => `--${name}=${value}`);
  const invocation = parseInvocation(
    [command, ...flags, ...selectionFlags(inputs), ...rollbackFlags(inputs), ...ownArguments(inputs)],
    version,
  );
  // An expression that came out empty looks like an omitted input, and would select the workflow's own branch.
  if (command === 'destroy' && !(invocation.pr ?? branch ?? ciFacts(environment).pullRequest))
    throw inputError('pr', 'destroy needs `pr` or `branch`, because this event has no pull request');
  // Such a job may hold credentials, and its event can be caused by anyone.
  if (command === 'rollback' && isForkEvent(environment))
    throw inputError('command', 'a job for a fork’s pull request cannot roll back');
  const project = resolveProjectFolder(folder, invocation);
  const root = repositoryRoot(folder);
  const path = planReference(root, project.cwd, project.invocation.plan);
  const resolved = { ...invocation, plan: path, wait: inputs.wait, waitTimeout: inputs['wait-timeout'] };
  return { inputs, root, invocation: resolved };
}

const commandOfInput = {
  digest: 'approve',
  run: 'dispatch',
  reviewed: 'dispatch',
  announce: 'merge-preview',
  'if-unplanned': 'apply',
} as const;

const emptyDigest = (): LockkeeperError =>
  usageError(
    'Input `digest`: it is empty. Run this job only if the status of the job that planned is `awaiting`.',
    'If it was, look for “Skip output” in that job’s log: GitHub drops an output that contains the text of a secret, however short. Make that secret longer or a variable. Then run all jobs again.',
  );

/** The arguments that only one command takes. */
function ownArguments(inputs: Inputs): string[] {
  const { command, digest, installation, plan, run = '', reviewed } = inputs;
  for (const name of Object.keys(commandOfInput) as (keyof typeof commandOfInput)[])
    if (inputs[name] && command !== commandOfInput[name])
      throw inputError(name, `it needs the command ${commandOfInput[name]}`);
  if (inputs['if-unplanned']) return ['--if-unplanned'];
  if (command === 'dispatch') return [...(reviewed ? ['--reviewed'] : []), '--', run];
  if (command === 'merge-preview') {
    if (installation !== undefined) throw inputError('command', 'an installation makes its own merge previews');
    return inputs.announce ? ['--announce'] : [];
  }
  if (command === 'approve') {
    if (installation !== undefined)
      throw inputError('command', 'an installation takes approvals from people, not from a job');
    if (digest !== undefined) return ['--', digest];
    throw emptyDigest();
  }
  if (command !== 'drift') return [];
  return ['--text', '--fail-on-drift', ...(plan === defaultPlanPath ? ['--all-plans'] : [])];
}

/** Each row of an input is one value, because an address can hold commas and spaces. */
function selectionFlags(inputs: Inputs): string[] {
  return (['only', 'target', 'replace'] as const).flatMap((name) => {
    const values = (inputs[name] ?? '').split('\n').flatMap((row) => row.trim() || []);
    if (values.length > 0 && inputs.command !== 'plan' && inputs.command !== 'apply')
      throw inputError(name, 'it needs the command plan or apply');
    return values.map((value) => `--${name}=${value}`);
  });
}

/** Ids may also be separated by commas or spaces, because the form that starts a workflow has one row for each input. */
function rollbackFlags(inputs: Inputs): string[] {
  const { command, environment, to, reason } = inputs;
  if (command !== 'rollback') {
    const stray = (['to', 'include', 'exclude', 'reconcile', 'dry-run', 'reason'] as const).find(
      (name) => inputs[name],
    );
    if (stray) throw inputError(stray, 'it needs the command rollback');
    return [];
  }
  if (environment === undefined) throw inputError('environment', 'rollback needs it');
  const lines = (['include', 'exclude'] as const).flatMap((name) =>
    (inputs[name]?.match(/[^\s,]+/g) ?? []).map((id) => `--${name}=${id}`),
  );
  const values = Object.entries(definedFields({ to, reason })).map(([name, value]) => `--${name}=${value}`);
  const switches = (['reconcile', 'dry-run'] as const).flatMap((name) => (inputs[name] ? [`--${name}`] : []));
  return [...values, ...lines, ...switches];
}

function readInputs(environment: Context['environment']): Inputs {
  const given = Object.keys(inputSchema.shape).map((name) => [
    name,
    environment[`INPUT_${name.toUpperCase()}`]?.trim() || undefined,
  ]);
  const { data, error } = inputSchema.safeParse(Object.fromEntries(given));
  if (data) return resolveAlias(data);
  const [issue] = error.issues;
  throw inputError(issue?.path[0] as keyof Inputs, String(issue?.message));
}

function resolveAlias({ stack, installation = stack, command, ...others }: z.infer<typeof inputSchema>): Inputs {
  if (stack !== undefined && stack !== installation)
    throw inputError(
      'installation',
      `it is ${quoted(String(installation))}, but its alias \`stack\` is ${quoted(stack)}. Remove \`stack\``,
    );
  if (command === 'plan-rollback') return { ...others, installation, command: 'rollback', 'dry-run': true };
  return { ...others, installation, command };
}
