import { withoutCredentials } from '../../redact/credentials.ts';

/** The variables of a git command that needs no remote. Git refuses to start if a setting that `GIT_CONFIG_COUNT` announces is missing. */
export function offlineGitEnvironment(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Record<string, string | undefined> {
  const kept = withoutCredentials(environment);
  for (const name of Object.keys(environment)) {
    const [, index] = /^GIT_CONFIG_(?:KEY|VALUE)_(\d+)$/.exec(name) ?? [];
    if (index !== undefined && !Object.hasOwn(kept, name))
      Object.assign(kept, { [`GIT_CONFIG_KEY_${index}`]: 'lockkeeper.omitted', [`GIT_CONFIG_VALUE_${index}`]: 'true' });
  }
  return kept;
}

/** Credentials that git may need for its credential helpers, SSH or a proxy. */
const remoteCredentials = /^(GH_TOKEN|GITHUB_TOKEN|GIT_\w+|SSH_\w+|(https?|all)_proxy)$/i;

/** The variables of a git command that may call a remote. It never asks for a password. */
export const remoteGitEnvironment = (): Record<string, string | undefined> => ({
  ...withoutCredentials(process.env, remoteCredentials),
  GIT_TERMINAL_PROMPT: '0',
});
