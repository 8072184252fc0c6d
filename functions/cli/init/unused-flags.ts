/** Compares the files after `init` with its flags. Earlier releases accept these flags anywhere, so an unmet one is a warning. */

import type { Advice, Step } from '../../../shared/errors/advice.ts';
import { type Problem, withAdvice } from '../../../shared/errors/error.ts';
import type { Plan } from '../../../shared/model/config/plan.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { policyPath } from '../../../shared/policy/policy.ts';
import type { Invocation } from '../model/input.ts';
import { previewProviders } from './add-app.ts';
import { previewLinesOf } from './add-migrations.ts';
import { databaseStep, hostNames } from './deployments.ts';
import { detect, none } from './detect.ts';
import { isUsable } from './migrations/find.ts';
import type { AnswerName } from './model/doubts.ts';
import { previewMigrations } from './production-lines.ts';
import { repositoryFiles } from './repository/repository-files.ts';
import { databaseChoices } from './sections.ts';
import { outputFor, previewOutputOf } from './visibility.ts';

/** These select or configure the plan run in which `init` looks for resources to adopt. */
const runFlags = ['env', 'pr', 'branch', 'sha', 'sim', 'installation', 'local', 'concurrency', 'memory'] as const;

export type Flags = Partial<Pick<Invocation, AnswerName | 'ci' | 'ciSource' | 'adopt' | (typeof runFlags)[number]>>;

/** The files as `init` has left them, or would without `--dry-run`. */
export interface Outcome {
  readonly cwd: string;
  /** Undefined if the plan's path has no valid file, as with `--ci` for the plans that the policy lists. */
  readonly plan: Plan | undefined;
  readonly policy: Policy | undefined;
  /** A workflow that was edited, and so not replaced. */
  readonly keptWorkflow: string | undefined;
  readonly isNewPlan: boolean;
  readonly hasPlanned: boolean;
}

/** Why a flag had no effect, as the end of a sentence, and what to do. */
type Miss = readonly [why: string, ...advice: Advice];
type Check = (flags: Flags, outcome: Outcome) => Miss | undefined;

const again = (flags: Readonly<Record<string, string | true>>, to: string): Step => ({ verb: 'init', flags, to });

const usedAmong = (plan: Plan | undefined, names: readonly string[]): string[] =>
  plan ? [...new Set(previewProviders(plan))].filter((name) => names.includes(name)) : [];

const keepsLines = (used: readonly string[]): Miss => [
  `the plan has lines for ${used.join(' and ')}, and no line is ever removed`,
  'Remove them, then run the command again.',
];

/** Whether `--add-migrations` would add a line. */
const canAddMigration = (flags: Flags, { cwd, plan }: Outcome): boolean =>
  !flags.addMigrations &&
  !(plan && previewMigrations(plan).length > 0) &&
  detect(repositoryFiles(cwd), flags).migrations.some(isUsable);

/** So that a plan that is generated again is for the same host. */
const withUsedHost = (flags: Flags, plan: Plan | undefined): Flags => {
  const appHost = flags.appHost ?? usedAmong(plan, hostNames)[0];
  return appHost === undefined ? flags : { ...flags, appHost };
};

const database: Check = (flags, outcome) => {
  const [{ database: name, databaseVariable: variable }, { plan }] = [flags, outcome];
  const used = usedAmong(
    plan,
    databaseChoices.map(({ id }) => id),
  );
  if (name === undefined || used.includes(name)) return undefined;
  if (used.length > 0) return keepsLines(used);
  if (name === none) return undefined;
  const step = again(
    { 'add-migrations': true, database: name, ...(variable && { 'database-variable': variable }) },
    'add both',
  );
  const why = 'an existing plan gets a database only with a migration';
  return [why, canAddMigration(flags, outcome) ? step : databaseStep(withUsedHost(flags, plan), 'add only a database')];
};

const databaseVariable: Check = (flags, outcome) => {
  const [{ databaseVariable: name }, { plan, isNewPlan }] = [flags, outcome];
  const lines = plan ? previewLinesOf(plan) : [];
  if (name === undefined || lines.some(({ params }) => JSON.stringify(params).includes(`"${name}"`))) return undefined;
  const why = 'no new line connects to a database';
  if (isNewPlan || !canAddMigration(flags, outcome)) return [why, `Set ${name} in the lines of the plan that need it.`];
  return [why, again({ 'add-migrations': true, 'database-variable': name }, 'add a migration that reads it')];
};

const appHost: Check = ({ appHost: name, ci, adopt }, { plan }) => {
  const used = usedAmong(plan, hostNames);
  if (name === undefined || used.includes(name)) return undefined;
  if (name === none) return used.length > 0 ? keepsLines(used) : undefined;
  if (!ci && !adopt?.length) return ['its lines could not be added', 'Add them to the plan.'];
  return [`${ci ? '--ci' : '--adopt'} adds no app to an existing plan`, again({ 'app-host': name }, 'add its lines')];
};

const visibility: Check = ({ visibility: kind }, { policy }) => {
  const output = policy && previewOutputOf(policy);
  if (kind === undefined || output === outputFor(kind)) return undefined;
  const setting = `\`environments.preview.commands.failure_output\` to \`${outputFor(kind)}\` in ${policyPath}`;
  return output === undefined
    ? [
        "it decides who sees a failed command's output, and the policy lets previews run none",
        `Once it does, set ${setting}.`,
      ]
    : ['the policy cannot be edited safely', `Set ${setting}.`];
};

const addMigrations: Check = ({ addMigrations: isGiven }, { plan }) =>
  isGiven && plan && previewMigrations(plan).length === 0
    ? ['no migration was found that a preview can run', 'Add a command line that migrates it.']
    : undefined;

const ciSource: Check = ({ ciSource: source }, { keptWorkflow }) =>
  source !== undefined && keptWorkflow !== undefined
    ? [
        `${keptWorkflow} may have been edited, so it was kept`,
        'Change the source there, or delete the file and run the command again.',
      ]
    : undefined;

const runFlag =
  (name: (typeof runFlags)[number]): Check =>
  (flags, { hasPlanned }) =>
    flags[name] && !hasPlanned
      ? [
          'it applies only when an existing plan is searched for resources to adopt',
          'Leave it out, or run the command again with no flag that adds to the files.',
        ]
      : undefined;

const checks: Readonly<Record<string, Check>> = {
  '--app-host': appHost,
  '--database': database,
  '--database-variable': databaseVariable,
  '--visibility': visibility,
  '--add-migrations': addMigrations,
  '--ci-source': ciSource,
  ...Object.fromEntries(runFlags.map((name) => [`--${name}`, runFlag(name)])),
};

export const unusedFlagWarnings = (flags: Flags, outcome: Outcome): Problem[] =>
  Object.entries(checks).flatMap(([flag, check]) => {
    const [why, ...advice] = check(flags, outcome) ?? [];
    const message = `${flag} had no effect, because ${why}.`;
    return why === undefined ? [] : [withAdvice<Problem>({ code: 'INIT_INCOMPLETE', message }, ...advice)];
  });
