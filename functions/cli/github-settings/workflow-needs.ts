/** What the workflow in the working tree needs at GitHub. It may be edited, or from an older version. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { throwProblems } from '../../../shared/errors/details.ts';
import { orUndefined, usageError } from '../../../shared/errors/error.ts';
import { maxBytes, readFileUpTo } from '../../../shared/input/limits.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { environmentPolicy, isProtected, policyOf } from '../../../shared/policy/policy.ts';
import { soakIn } from '../../../shared/policy/promotion.ts';
import type { DatabaseRole } from '../../../shared/table/side.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { isStateVariable } from '../checkout/state-variables.ts';
import { githubPath, mergePreviewVerb, reviewName } from '../ci/workflow-names.ts';

interface NeededTimer {
  /** The GitHub environment of the soak's job. Undefined if the workflow has no such job. */
  readonly name: string | undefined;
  readonly minutes: number;
}

export interface NeededEnvironment {
  /** At GitHub. */
  readonly name: string;
  /** In the plans. */
  readonly environment: string;
  readonly role: DatabaseRole;
  /** Only the default branch may use it. */
  readonly isLimited: boolean;
  /** One of its jobs approves a plan. */
  readonly approves: boolean;
  readonly secrets: readonly string[];
  /** Its jobs that roll back or run a typed command. */
  readonly urgentJobs: readonly string[];
  /** Set if commits soak before they enter `environment`. */
  readonly soak?: NeededTimer | undefined;
}

/** GitHub environments with the same owner get the same tokens. A merge preview never gets those of a release. */
export const tokenOwner = ({ environment, role }: NeededEnvironment): string =>
  role === 'review' ? reviewName(environment) : environment;

const inputs = z.looseObject({ environment: z.unknown().optional(), command: z.unknown().optional() });
const job = z.looseObject({
  environment: z.union([z.string(), z.object({ name: z.string() }).transform(({ name }) => name)]).optional(),
  needs: z.union([z.string().transform((id) => [id]), z.array(z.string())]).catch([]),
  steps: z.array(z.looseObject({ with: inputs.nullish() })).default([]),
});
const workflow = z.object({ env: z.unknown().optional(), jobs: z.record(z.string(), job) });
type Job = z.infer<typeof job> & { readonly id: string };

export const hasGithubWorkflow = (cwd: string): boolean => existsSync(join(repositoryRoot(cwd), githubPath));

/** Empty if the file is missing or unreadable. */
export const workflowText = (cwd: string, path: string): string =>
  orUndefined(() => readFileUpTo(join(repositoryRoot(cwd), path), maxBytes.projectFile).toString()) ?? '';

/** Uses the working tree's policy, which need not be merged yet. @throws LockkeeperError USAGE, POLICY_INVALID */
export function readWorkflowNeeds(cwd: string): NeededEnvironment[] {
  const { policy = policyOf(), problems = [] } = readPolicyFile(cwd) ?? {};
  throwProblems(problems);
  if (!hasGithubWorkflow(cwd))
    throw usageError(
      `${githubPath} is missing.`,
      'If you renamed it, restore that name: a second workflow would run every job twice.',
      { verb: 'init', flags: { ci: 'github' }, when: 'Otherwise' },
    );
  return workflowNeeds(workflowText(cwd, githubPath), policy);
}

const unusable = (reason: string): Error =>
  usageError(`${githubPath} ${reason}.`, 'Correct it.', {
    verb: 'init',
    flags: { ci: 'github' },
    to: 'write a new one instead',
    first: 'delete it',
  });

/** @throws LockkeeperError USAGE */
export function workflowNeeds(text: string, policy: Policy): NeededEnvironment[] {
  const { data } = workflow.safeParse(orUndefined(() => parse(text, { logLevel: 'error' })));
  if (!data) throw unusable('is missing, or is not a workflow');
  const all = Object.entries(data.jobs).flatMap(([id, one]): Job[] => (one.environment ? [{ ...one, id }] : []));
  const jobs = all.filter((one) => secretsIn([one, data.env]).some(isStateVariable));
  if (jobs.length === 0) throw unusable('has no job with an environment and the secret LOCKKEEPER_STATE');
  return [...Map.groupBy(jobs, nameOf)].map(([name, group]): NeededEnvironment => {
    const steps = group.flatMap((one) => one.steps.flatMap((step) => (step.with ? [step.with] : [])));
    const working = steps.filter((step) => step.environment && step.command !== 'validate');
    const [environment, ...others] = new Set(working.map((step) => String(step.environment)));
    if (environment === undefined || others.length > 0 || `${name}${environment}`.includes('${{'))
      throw unusable(`does not use ${name} for exactly one named environment, so its role is unknown`);
    const secrets = secretsIn([group, data.env]);
    const previewsMerge = working.map(({ command }) => command === mergePreviewVerb);
    if (previewsMerge.every(Boolean))
      return { name, environment, role: 'review', isLimited: false, approves: false, secrets, urgentJobs: [] };
    if (previewsMerge.some(Boolean))
      throw unusable(`uses ${name} for a merge preview and for other commands, whose secrets no pull request may get`);
    const role = isProtected(policy, environment) ? 'production' : 'preview';
    const hasPreviews = policy.plans.some(({ events }) => events.pullRequest.includes(environment));
    const approves = role === 'production' && steps.some(({ command }) => command === 'approve');
    const isLimited = role === 'production' || !hasPreviews;
    const urgentJobs = group.filter(isUrgent).map(({ id }) => id);
    const soak = neededTimer(policy, environment, all);
    return { name, environment, role, isLimited, approves, secrets, urgentJobs, soak };
  });
}

/** GitHub ignores the case of an environment's name. */
const nameOf = ({ environment }: Job): string => String(environment).toLowerCase();

/** The command may be an expression that chooses between a rollback and its dry run. */
const isUrgent = ({ steps }: Job): boolean =>
  steps.some((step) => /\b(rollback|dispatch)\b/.test(String(step.with?.command)));

/** The soak's job is one that the environment's apply needs, and whose GitHub environment only such jobs name. */
function neededTimer(policy: Policy, environment: string, jobs: readonly Job[]): NeededTimer | undefined {
  const { after } = environmentPolicy(policy, environment);
  const soakMs = after && soakIn(policy, after.environment)?.soakMs;
  if (!soakMs) return undefined;
  const awaited = jobs
    .filter(({ steps }) =>
      steps.some((step) => step.with?.command === 'apply' && step.with.environment === environment),
    )
    .flatMap(({ needs }) => needs);
  const isSoak = ({ id }: Job): boolean => id.startsWith('soak-');
  const found = jobs.find(
    (one) => awaited.includes(one.id) && jobs.filter((other) => nameOf(other) === nameOf(one)).every(isSoak),
  );
  return { name: found && nameOf(found), minutes: Math.ceil(soakMs / 60_000) };
}

/** GitHub ignores the case of a secret's name, and supplies GITHUB_TOKEN itself. */
function secretsIn(part: unknown): string[] {
  const expressions = JSON.stringify(part).match(/\$\{\{[^}]*/g) ?? [];
  const names = expressions
    .join(' ')
    .toUpperCase()
    .match(/(?<=[^\w.-]SECRETS\.)\w+/g);
  return [...new Set(names)].filter((name) => name !== 'GITHUB_TOKEN');
}
