/** Spells a step as a pull request comment, which only an installation receives. */

import { named } from '../../events/command-spelling.ts';
import type { Step, StepScope } from '../errors/advice.ts';
import { type VerbRow, verbs } from '../errors/verbs.ts';
import { defaultPlanPath } from '../model/config/plan.ts';
import { shellQuote } from '../text/shell-quote.ts';
import { argumentOf, type Flags, flagWords, scopeOf } from './command.ts';
import type { Topic } from './reader.ts';

export interface Comment {
  readonly comment: string;
  /** The pull request that takes it: by number, any that is merged into the default branch, any at all, or one that may show the request. */
  readonly on: number | 'merged' | 'any' | 'request';
}

/** Undefined if no comment does what the step asks. */
export function commentOf(step: Step, topic: Topic): Comment | undefined {
  const row: VerbRow = verbs[step.verb];
  const on = row.comment && pullRequestFor(row.comment, step, topic);
  const words = on && wordsOf(step, topic);
  const values = (row.takes ?? [])
    .filter((name) => name !== 'environment')
    .map((name) => argumentOf(name, step, topic));
  if (!on || !words || values.includes(undefined)) return undefined;
  const { until, reason } = row.needs ?? {};
  const parts = [
    words,
    ...values.map((value) => shellQuote(value ?? '')),
    ...flagWords(step.flags ?? {}),
    ...(until === undefined ? [] : ['until', until]),
    ...flagWords(placeFlags(step, topic)),
    ...(reason === undefined ? [] : [reason]),
  ];
  // A comment has no way to escape a quote, and nothing to fill in.
  return parts.some((part) => part.includes("\\'") || part.endsWith('>'))
    ? undefined
    : { comment: `/lockkeeper ${parts.join(' ')}`, on };
}

function pullRequestFor(reach: NonNullable<VerbRow['comment']>, step: Step, topic: Topic): Comment['on'] | undefined {
  // Without a target, a rollback takes back the pull request that it is posted on.
  if (reach === 'any') return step.verb === 'rollback' && !step.flags?.to ? undefined : 'any';
  if (reach === 'request') return topic.pullRequest ?? topic.requestOn ?? 'request';
  const scope = scopeOf(step, topic);
  if (!isSameOwner(scope, topic)) return undefined;
  // A removal that waits for a manual step outlives its pull request.
  if (reach === 'own' || (step.verb === 'confirm' && scope.pullRequest !== undefined)) return scope.pullRequest;
  return topic.takesLineComments ? (scope.pullRequest ?? 'merged') : undefined;
}

const isSameOwner = (scope: StepScope, topic: StepScope): boolean =>
  scope.pullRequest === topic.pullRequest && (scope.pullRequest !== undefined || scope.branch === topic.branch);

/** No comment applies a whole plan. `retry` does that on an open pull request, but on a merged one only after a failure, and never while a request is open. */
function wordsOf(step: Step, topic: Topic): string | undefined {
  if (step.verb !== 'apply' || flagWords(step.flags ?? {}).length > 0) return named(verbs[step.verb].command);
  return topic.pullRequest === undefined || topic.isAwaiting ? undefined : 'retry';
}

/** A comment acts on every plan and environment that it can reach. These flags keep it to one. */
function placeFlags(step: Step, topic: Topic): Flags {
  const { selects, comment }: VerbRow = verbs[step.verb];
  if (selects === 'environment') return { env: argumentOf('environment', step, topic), plan: step.scope?.plan };
  if (selects !== 'scope') return {};
  const { environment, pullRequest, plan } = scopeOf(step, topic);
  const isOnlyEnvironment =
    comment === 'releasing' && topic.takesLineComments && pullRequest !== undefined && environment === 'preview';
  const isOnlyPlan = !topic.amongPlans && plan === defaultPlanPath;
  return { env: isOnlyEnvironment ? undefined : environment, plan: isOnlyPlan ? undefined : plan };
}
