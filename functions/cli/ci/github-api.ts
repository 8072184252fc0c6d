import { codedError } from '../../../shared/errors/error.ts';
import { systemClock } from '../../../shared/platform/clock.ts';
import { type RepositoryApi, repositoryApi } from '../../../shared/platform/github/client/api.ts';
import { githubIdentity } from '../../../shared/platform/github/client/identity.ts';
import { githubSend } from '../../../shared/platform/github/client/send.ts';
import type { Context } from '../model/context.ts';

/** The Action's input comes first, so that a step's own `GITHUB_TOKEN` stays with the plan that names it. */
export const githubToken = (environment: Context['environment']): string | undefined =>
  ['INPUT_GITHUB-TOKEN', 'GITHUB_TOKEN', 'GH_TOKEN'].map((name) => environment[name]?.trim()).find(Boolean);

/**
 * The repository of a GitHub Actions job, with the job's token. The address has no default, so that the token of an
 * Enterprise Server is never sent elsewhere.
 * @throws LockkeeperError PROVIDER_AUTH if a variable is missing.
 */
export function githubApi({ environment, redactor }: Pick<Context, 'environment' | 'redactor'>): RepositoryApi {
  const token = githubToken(environment);
  const baseUrl = environment['GITHUB_API_URL'];
  const [owner, name] = environment['GITHUB_REPOSITORY']?.split('/') ?? [];
  if (!token || !baseUrl || !owner || !name) {
    const missing = token ? (baseUrl ? 'GITHUB_REPOSITORY' : 'GITHUB_API_URL') : 'GITHUB_TOKEN';
    throw codedError('PROVIDER_AUTH', `${missing} is not set.`, 'Set it in the step’s `env`.');
  }
  redactor.register(token);
  const send = githubSend({ baseUrl, clock: systemClock, redact: (text) => redactor.mask(text) });
  const repository = { id: '', owner, name, defaultBranch: '' };
  return repositoryApi(repository, send, githubIdentity({ token }, send, systemClock));
}
