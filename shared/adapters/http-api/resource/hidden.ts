import { hasCode, type LockkeeperError, withHint } from '../../../errors/error.ts';
import { goneOrHidden, orAbsent } from '../../../http/absent.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { apiOf, baseOf } from '../api-block.ts';
import { getWithHeader } from '../conditional.ts';
import { statusOf } from '../status-errors.ts';
import type { ResourceRecall } from './recall.ts';

const forgeUrl = /(^https:\/\/api\.github\.com|\/api\/v[13])\/+(repos|orgs)\//;

/**
 * GitHub answers 404 to a token that may not see a repository's webhooks, so a webhook is gone only if their list can be read.
 * @throws LockkeeperError PROVIDER_AUTH if it cannot.
 */
export async function requireNotHidden(
  { find, read }: ResourceRecall,
  id: string | undefined,
  call: OpCall,
): Promise<void> {
  const [path, repository] = find?.path.match(/^\/repos\/([^/]+\/[^/]+)\/hooks(?=\?|$)/) ?? [];
  if (path === undefined || baseOf(apiOf(call.provider)) !== 'https://api.github.com')
    return id === undefined ? undefined : requireVisibleOwner(read ?? find?.path ?? '', call);
  if (!(await orAbsent(getWithHeader(call, { path: find?.path ?? path }, 'link'))))
    throw goneOrHidden(`GitHub repository ${repository}`);
}

/**
 * GitHub and Gitea answer 404 for everything in a repository or organization that the token may not see.
 * @param path where a recorded object was not found.
 * @throws LockkeeperError PROVIDER_AUTH if its list, repository or organization cannot be read either.
 */
export async function requireVisibleOwner(path: string, call: OpCall): Promise<void> {
  const [owner] = path.match(/^(\/api\/v[13])?\/(repos\/[^/?{]+|orgs)\/[^/?{]+(?=\/)/) ?? [];
  if (owner === undefined || !forgeUrl.test(`${baseOf(apiOf(call.provider))}${owner}`)) return;
  // A list can be turned off, and a token may be allowed to read it but not its repository.
  const [, list] =
    path.slice(owner.length).match(/^\/(issues|pulls|labels|milestones|releases|hooks|wiki)(?=[/?]|$)/) ?? [];
  const parent = list === undefined ? owner : `${owner}/${list === 'wiki' ? 'wiki/pages' : list}`;
  try {
    await getWithHeader(call, { path: parent }, 'etag');
  } catch (thrown) {
    // A token with a narrow scope gets 403 here, which says nothing about the object.
    if (statusOf(thrown) === 403 && hasCode(thrown, 'PROVIDER_AUTH')) return;
    throw statusOf(thrown) === 404 ? mayBeHidden(parent, list && 'deleted, its feature is turned off,') : thrown;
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
