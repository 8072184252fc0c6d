import type { CleanUpMessage } from '../../events/control-message.ts';
import type { Code } from '../errors/codes.ts';
import { problemOf } from '../errors/error.ts';
import type { Repository } from '../ports/code-host.ts';
import { knownRepositories } from '../run/known-repository.ts';
import { loadPolicy } from '../run/load-policy.ts';
import type { ControlWorld } from '../run/world.ts';
import type { ScopeAddress } from '../table/keys.ts';
import { type LeftAnswer, removeIfLeft } from './left-scope.ts';

const mostScopes = 50;

type Place = NonNullable<CleanUpMessage['after']>;
/** Scopes per outcome. `failed` counts those that could not be checked. */
type Counts = Record<LeftAnswer | 'failed', number>;

/**
 * Nightly clean-up: starts a destroy for each non-empty scope whose pull request is closed or whose branch is deleted. Scopes are visited in a
 * fixed order, one batch per message, so a failing scope cannot block later ones. Failures are logged and retried the next night.
 * Does nothing locally, because git knows no pull requests and only the branches of one clone.
 */
export async function cleanUp(world: ControlWorld, { after }: Pick<CleanUpMessage, 'after'>): Promise<void> {
  if (!world.codeHost.deliveries) return;
  const until = world.clock.now() + world.timing.functionTimeout / 2;
  const counts: Counts = { kept: 0, empty: 0, refused: 0, tended: 0, removing: 0, failed: 0 };
  let looked = 0;
  let last = after;
  for (const repository of await repositoriesFrom(world, after?.repository)) {
    const scopes = await scopesAfter(world, repository, last?.repository === repository.id ? last : undefined);
    const asked = scopes.length === 0 ? undefined : await askedOf(world, repository);
    for (const { order, address } of scopes) {
      if (looked > 0 && (looked >= mostScopes || world.clock.now() > until)) return goOn(world, counts, last as Place);
      counts[asked ? await tended(world, asked, address) : 'failed'] += 1;
      looked += 1;
      last = { repository: repository.id, order };
    }
  }
  world.log.info('clean-up finished', counts);
}

async function goOn(world: ControlWorld, counts: Counts, after: Place): Promise<void> {
  world.log.info('clean-up batch finished', counts);
  await world.queues.control({ format: 4, look: 'left', after, group: 'schedule' });
}

/** Lists the repositories this installation serves, sorted by id. A renamed repository appears once. */
async function repositoriesFrom(world: ControlWorld, from = ''): Promise<Repository[]> {
  const known = (await knownRepositories(world.table)).filter((one) => world.serves(one) && one.id >= from);
  return [...new Map(known.map((one) => [one.id, one])).values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Lists a repository's scopes after the cursor. The index is eventually consistent, so callers re-read each head. */
async function scopesAfter(world: ControlWorld, repository: Repository, after: Place | undefined): Promise<{ order: string; address: ScopeAddress }[]> {
  const listed = await world.table.list({ index: 'repo', partition: repository.id, prefix: 'scope#' });
  const heads = listed.map((item) => ({ order: String(item['order']), address: item['address'] as ScopeAddress }));
  return heads.filter(({ order }) => after === undefined || order > after.order).sort((a, b) => (a.order < b.order ? -1 : 1));
}

/** Returns undefined if either cannot be read; the repository is then skipped until the next night. */
async function askedOf(world: ControlWorld, known: Repository): Promise<Parameters<typeof removeIfLeft>[1] | undefined> {
  return attempted(world, { repository: known.id }, async () => {
    const repository = await repositoryNow(world, known);
    if (repository) return { repository, policy: await loadPolicy(world, repository) };
    world.log.warn('repository was deleted or the GitHub App has no access to it', { repository: known.id });
    return undefined;
  });
}

/** Tries each name the repository has had until one resolves to its id. */
async function repositoryNow(world: ControlWorld, { id }: Repository): Promise<Repository | undefined> {
  for (const named of (await knownRepositories(world.table)).filter((one) => one.id === id)) {
    const found = await world.codeHost.repository(named);
    if (found?.id === id) return found;
  }
  return undefined;
}

const tended = async (world: ControlWorld, asked: Parameters<typeof removeIfLeft>[1], address: ScopeAddress): Promise<keyof Counts> =>
  (await attempted(world, { ...address }, () => removeIfLeft(world, asked, address))) ?? 'failed';

/** Logs and swallows errors so that the clean-up continues. */
async function attempted<T>(world: ControlWorld, about: Record<string, string>, ask: () => Promise<T>): Promise<T | undefined> {
  try {
    return await ask();
  } catch (error) {
    const code: Code = problemOf(error).code;
    world.log.warn('clean-up check failed', { ...about, code });
    return undefined;
  }
}
