import { goneOrHidden, orAbsent } from '../../../http/absent.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { apiOf, baseOf } from '../api-block.ts';
import { getWithHeader } from '../conditional.ts';
import type { ResourceRecall } from './recall.ts';

/**
 * GitHub answers 404 to a token that may not see a repository's webhooks, so a webhook is gone only if their list can be read.
 * @throws LockkeeperError PROVIDER_AUTH if it cannot.
 */
export async function requireNotHidden({ find }: ResourceRecall, call: OpCall): Promise<void> {
  const [path, repository] = find?.path.match(/^\/repos\/([^/]+\/[^/]+)\/hooks(?=\?|$)/) ?? [];
  if (path === undefined || baseOf(apiOf(call.provider)) !== 'https://api.github.com') return;
  if (!(await orAbsent(getWithHeader(call, { path: find?.path ?? path }, 'link'))))
    throw goneOrHidden(`GitHub repository ${repository}`);
}
