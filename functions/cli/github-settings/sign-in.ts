/** Checks that the user's `gh` can work with a host. */

import { usageError } from '../../../shared/errors/error.ts';
import { isBefore } from '../../../shared/runtime/version.ts';
import { inCi } from '../checkout/git/ci-variables.ts';
import type { GhResult } from '../checkout/git/gh.ts';
import type { Context } from '../model/context.ts';

export type Gh = (args: readonly string[], input?: string) => Promise<GhResult>;

/** The first version with `gh auth token`. */
export const minimumGh: string = '2.17';

/** Asks no server. @throws LockkeeperError USAGE if `gh` is missing, too old or signed out. */
export async function requireSignIn(gh: Gh, host: string, environment: Context['environment']): Promise<void> {
  if ((await gh(['auth', 'token', '--hostname', host])).ok) return;
  const [message, hint] = whyNot(await gh(['--version']), host);
  throw usageError(
    message,
    inCi(environment)
      ? 'A job’s own token cannot read these settings. Run this command in a clone, after `gh auth login`.'
      : hint,
  );
}

function whyNot({ ok, stdout }: GhResult, host: string): [message: string, hint: string] {
  const install = `Install gh ${minimumGh} or newer from https://cli.github.com, run \`gh auth login\`, then try again.`;
  if (!ok) return ['`gh` is not installed, or does not start.', install];
  // A build from source has no number.
  const [, version] = /^gh version (\d+\.\d+\.\d+)/.exec(stdout) ?? [];
  if (version && isBefore(version, minimumGh)) return [`\`gh\` ${version} is too old.`, install];
  return [`\`gh\` is not signed in to ${host}.`, 'Run `gh auth login`, then try again.'];
}
