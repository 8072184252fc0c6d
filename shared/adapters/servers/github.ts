import { z } from 'zod';
import { failedRequest } from '../../errors/details.ts';
import { hasCode, type LockkeeperError, withHint } from '../../errors/error.ts';
import { goneOrHidden, orAbsent } from '../../http/absent.ts';
import { get } from '../http/requests.ts';
import type { Reader, ServerProfile } from './profile.ts';

/** GitHub, and servers that copy its API such as Gitea, answer 404 for everything that the token may not see. */
export const github: ServerProfile = {
  async confirmGone({ baseUrl, path, listPath = '' }, call) {
    const [, repository] = listPath.match(/^\/repos\/([^/]+\/[^/]+)\/hooks(?=\?|$)/) ?? [];
    if (repository === undefined || baseUrl !== 'https://api.github.com')
      return path === undefined ? undefined : requireVisibleOwner(baseUrl, path, call);
    // A token can see a repository but not its webhooks, so a webhook is gone only if their list can be read.
    const listed = await orAbsent(get(call, listPath, z.unknown()).then(() => true));
    if (!listed) throw goneOrHidden(`GitHub repository ${repository}`);
  },
};

const forgeUrl = /(^https:\/\/api\.github\.com|\/api\/v[13])\/+(repos|orgs)\//;

/** @throws LockkeeperError PROVIDER_AUTH if the object's list, repository or organization cannot be read either. */
async function requireVisibleOwner(baseUrl: string, path: string, call: Reader): Promise<void> {
  const [owner] = path.match(/^(\/api\/v[13])?\/(repos\/[^/?{]+|orgs)\/[^/?{]+(?=\/)/) ?? [];
  if (owner === undefined || !forgeUrl.test(`${baseUrl}${owner}`)) return;
  // A list can be turned off, and a token may be allowed to read it but not its repository.
  const [, list] =
    path.slice(owner.length).match(/^\/(issues|pulls|labels|milestones|releases|hooks|wiki)(?=[/?]|$)/) ?? [];
  const parent = list === undefined ? owner : `${owner}/${list === 'wiki' ? 'wiki/pages' : list}`;
  try {
    await get(call, parent, z.unknown());
  } catch (thrown) {
    const { status } = failedRequest(thrown);
    // A token with a narrow scope gets 403 here, which says nothing about the object.
    if (status === 403 && hasCode(thrown, 'PROVIDER_AUTH')) return;
    throw status === 404 ? mayBeHidden(parent, list && 'deleted, its feature is turned off,') : thrown;
  }
}

const mayBeHidden = (parent: string, fate: string | undefined): LockkeeperError =>
  withHint(
    goneOrHidden(parent, fate),
    { verb: 'forget', when: 'If it was deleted' },
    {
      verb: 'retry',
      when: 'Otherwise',
      first: 'restore the access',
      note: '0.2.0 counted this as deleted, even if the object remained.',
    },
  );
