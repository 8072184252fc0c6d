/** The plan and the policy in memory, so that `init` checks all its changes before it writes one. */

import { isUtf8 } from 'node:buffer';
import { relative, resolve } from 'node:path';
import { registry } from '../../../shared/adapters/registry.ts';
import { throwProblems } from '../../../shared/errors/details.ts';
import { type LockkeeperError, type Problem, usageError } from '../../../shared/errors/error.ts';
import type { Plan, PlanLine, PlanValue } from '../../../shared/model/config/plan.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { readPlan } from '../../../shared/plan/read/read.ts';
import { policyOf, policyPath } from '../../../shared/policy/policy.ts';
import { readPolicy } from '../../../shared/policy/read/read.ts';
import type { Path } from '../../../shared/yaml/path.ts';
import { policyInWorkingTree } from '../checkout/project/listed-plans.ts';
import type { PlanFile } from '../checkout/project/plan-file.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { mergedRecipes } from '../checkout/project/recipe-files.ts';
import { appendLines } from './insert.ts';
import type { Answers } from './model/doubts.ts';
import { flow, flowText, type NewLine } from './model/line-text.ts';
import { setValue } from './set-value.ts';
import { policyHeader, starterPolicy } from './starter-policy.ts';

type DraftPlan = Pick<PlanFile, 'path' | 'bytes' | 'plan'>;

export interface Draft extends DraftPlan {
  /** The appended lines, and their text. */
  readonly lines: readonly NewLine[];
  readonly added: string;
  /** The policy's whole text, if `init` creates or changes it. */
  readonly policy?: string | undefined;
  /** A sentence for each value that was set in an existing part of a file. */
  readonly edits: readonly string[];
  /** What the user has to do or know. */
  readonly notes: readonly string[];
}

export type PolicyDraft = Pick<Draft, 'policy' | 'edits'>;

export const draftOf = ({ path, bytes, plan }: DraftPlan): Draft => ({
  path,
  bytes,
  plan,
  lines: [],
  added: '',
  edits: [],
  notes: [],
});

export const withNotes = (draft: Draft, ...notes: readonly string[]): Draft => ({
  ...draft,
  notes: [...draft.notes, ...notes],
});

/**
 * Appends lines, and checks that the result parses to the original lines followed by the new ones.
 * @param advice the words before those lines in the error's hint.
 * @throws LockkeeperError USAGE
 */
export function withLines(
  cwd: string,
  draft: Draft,
  lines: readonly NewLine[],
  comment: string,
  advice = 'Add these manually',
): Draft {
  if (lines.length === 0) return draft;
  const { path } = draft;
  const { bytes, added } = appendLines(draft.bytes, lines, comment);
  const { plan, problems } = readPlan(bytes, path, registry, mergedRecipes(cwd));
  const wanted = [...draft.plan.lines, ...lines].map(({ id }) => id);
  const same = JSON.stringify(plan?.lines.map(({ id }) => id)) === JSON.stringify(wanted);
  if (same && problems.length === 0)
    return { ...draft, bytes, plan: plan as Plan, lines: [...draft.lines, ...lines], added: draft.added + added };
  const names = lines.map(({ id }) => id).join(', ');
  const message = `Adding the lines ${names} would make ${path} invalid${problems[0] ? `: ${problems[0].message}` : ''}.`;
  throw usageError(message, `Nothing was written. ${advice}: ${lines.map(flowText).join(' ')}`);
}

const settingText = (path: Path, value: PlanValue): string => `\`${path.join('.')}\` to \`${flow(value)}\``;

/** @param shown the path as a person would name it. @throws LockkeeperError USAGE */
export function withPlanValue(cwd: string, draft: Draft, path: Path, value: PlanValue, shown = path): Draft {
  const bytes = Buffer.from(edited(draft.bytes, path, value) ?? '');
  const { plan, problems } = readPlan(bytes, draft.path, registry, mergedRecipes(cwd));
  const setting = `${settingText(shown, value)} in ${draft.path}`;
  if (!plan || problems.length > 0) throw cannotSet(setting, bytes.length > 0 ? problems[0] : undefined);
  return { ...draft, bytes, plan, edits: [...draft.edits, setting] };
}

/** Creates the policy if there is none. @throws LockkeeperError USAGE, POLICY_INVALID */
export function withPolicyValue<D extends PolicyDraft>(cwd: string, draft: D, path: Path, value: PlanValue): D {
  const existing = policyInWorkingTree(repositoryRoot(cwd));
  const before = draft.policy === undefined ? (existing ?? Buffer.from(newPolicy)) : Buffer.from(draft.policy);
  const policy = edited(before, path, value);
  const [problem] = policy === undefined ? [] : readPolicy(policy, policyPath).problems;
  const setting = `${settingText(path, value)} in ${policyPath}`;
  if (policy === undefined || problem) throw cannotSet(setting, problem);
  return { ...draft, policy, edits: existing ? [...draft.edits, setting] : draft.edits };
}

export const addedLines = ({ plan, lines }: Draft): PlanLine[] =>
  plan.lines.filter(({ id }) => lines.some((line) => line.id === id));

/** Creates the policy that the appended lines need, or says what the existing one lacks. */
export function withStarterPolicy(cwd: string, draft: Draft, visibility: Answers['visibility']): Draft {
  const root = repositoryRoot(cwd);
  const path = relative(root, resolve(cwd, draft.path)).replaceAll('\\', '/');
  const { text, notes } = starterPolicy(root, path, addedLines(draft), { lines: [], onTerraform: [] }, visibility);
  return { ...withNotes(draft, ...notes.filter((note) => !draft.notes.includes(note))), policy: text };
}

/** The policy as it will be. @throws LockkeeperError POLICY_INVALID */
export function policyOfDraft(cwd: string, { policy: text }: PolicyDraft): Policy {
  const { policy, problems = [] } = (text === undefined ? readPolicyFile(cwd) : readPolicy(text, policyPath)) ?? {};
  throwProblems(problems);
  return policy ?? policyOf();
}

const newPolicy = `${policyHeader}\nversion: 1\n`;

/** A file that is not UTF-8 would lose bytes. */
const edited = (bytes: Buffer, path: Path, value: PlanValue): string | undefined =>
  isUtf8(bytes) ? setValue(bytes.toString(), path, value) : undefined;

const cannotSet = (setting: string, problem: Problem | undefined): LockkeeperError =>
  usageError(
    `Cannot set ${setting}${problem ? `: ${problem.message}` : ''}.`,
    `Nothing was written. ${problem ? 'Correct that' : 'Set it manually'}, then run the command again.`,
  );
