import { git } from '../checkout/git/git.ts';
import { githubToken } from '../ci/github-api.ts';
import type { Context } from '../model/context.ts';

/**
 * Variables that let git fetch from this job's repository with the job's token. Empty if the checkout kept credentials
 * of its own: GitHub refuses a request with two Authorization headers.
 */
export async function gitAccess({
  environment,
  cwd,
  redactor,
}: Pick<Context, 'environment' | 'cwd' | 'redactor'>): Promise<Record<string, string>> {
  const token = githubToken(environment);
  const server = environment['GITHUB_SERVER_URL']?.replace(/\/*$/, '/');
  const origin = await git(cwd, 'remote', 'get-url', 'origin');
  if (!token || !server || !origin.ok || !origin.text.startsWith(server)) return {};
  const url = origin.text.trim();
  const kept = await git(cwd, 'config', '--get-urlmatch', 'http.extraheader', url);
  if (kept.ok && /^authorization:/im.test(kept.text)) return {};
  const credential = Buffer.from(`x-access-token:${token}`).toString('base64');
  redactor.register(credential);
  const at = Number(environment['GIT_CONFIG_COUNT']) || 0;
  return {
    GIT_CONFIG_COUNT: String(at + 1),
    [`GIT_CONFIG_KEY_${at}`]: `http.${url}.extraheader`,
    [`GIT_CONFIG_VALUE_${at}`]: `Authorization: Basic ${credential}`,
  };
}
