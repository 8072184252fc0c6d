/** Decides whether `state init` sets up GitHub, and turns the outcome into a part of its result. */

import { type Advice, advised, type Step } from '../../../shared/errors/advice.ts';
import { adviceOf, LockkeeperError, type Problem, usageError, withAdvice } from '../../../shared/errors/error.ts';
import { earlierSecretRemedy, replaceRemedy } from '../doctor/ci/github-settings.ts';
import type { Finding } from '../doctor/report.ts';
import { hasGithubWorkflow } from '../github-settings/workflow-needs.ts';
import { type Context, noteFor } from '../model/context.ts';
import { createPrompt } from '../output/prompt.ts';
import { findGithubTarget, type GithubSetup, type GithubTarget, setUpGithub } from './github-setup.ts';

export interface GithubFlags {
  /** A text names the repository. */
  readonly github?: true | string;
  readonly replace?: boolean;
}

export interface GithubOutcome {
  readonly repository: string;
  readonly checks: readonly Finding[];
  readonly problem?: Problem;
}

/** Call it before changing the database: with a flag, it throws if GitHub cannot be set up. */
export async function chooseGithub(
  { github, replace }: GithubFlags,
  supplied: GithubTarget['supplied'],
  context: Context,
): Promise<GithubTarget | undefined> {
  if (github !== undefined) return findGithubTarget(context, github === true ? undefined : github, supplied);
  if (replace || supplied.size > 0) throw usageError('--replace and --secret-from need --github.', 'Add --github.');
  if (!createPrompt(context) || !hasGithubWorkflow(context.cwd)) return undefined;
  return findGithubTarget(context, undefined, supplied).catch((error: unknown) => {
    if (!(error instanceof LockkeeperError)) throw error;
    noteFor(context)('GitHub will not be set up.', error.message, ...adviceOf(error.problem));
    return undefined;
  });
}

const switchState: Advice = [
  'Jobs with an earlier secret cannot use these roles. If they used another database, first move its state (see docs/guides/state.md#move-the-state).',
  { verb: 'state-init', flags: { github: true, replace: true }, first: 'keep the files' },
];

/** A failure is returned, because the user must still learn where the new secrets are. */
export async function githubOutcome(setup: GithubSetup): Promise<GithubOutcome | undefined> {
  const repository = setup.api.address;
  const replace = setup.renewed.length > 0 || setup.replace;
  const again: Step = { verb: 'state-init', flags: { github: true, replace }, first: 'keep the files', to: 'continue' };
  try {
    const checks = await setUpGithub(setup);
    if (!checks || checks.every(({ ok }) => ok)) return checks && { repository, checks };
    const remedies = checks.flatMap(({ ok, remedy = [] }) => (ok ? [] : remedy));
    const next = remedies.includes(earlierSecretRemedy)
      ? switchState
      : [remedies.includes(replaceRemedy) ? replaceRemedy : again];
    const advice = advised(
      ...next,
      'Without a terminal, pass each token with --secret-from <environment>/<NAME>=<VARIABLE>.',
    );
    return {
      repository,
      checks,
      problem: { code: 'CODE_HOST', message: 'The set-up at GitHub is incomplete.', ...advice },
    };
  } catch (error) {
    if (!(error instanceof LockkeeperError)) throw error;
    const advice = error.code === 'CODE_HOST' ? adviceOf(error.problem) : ['--secret-from takes any value.'];
    return { repository, checks: [], problem: withAdvice(error.problem, ...advice, again) };
  }
}
