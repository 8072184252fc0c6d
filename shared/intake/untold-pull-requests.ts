import { createHash } from 'node:crypto';
import type { IntakeOf } from '../../events/intake.ts';
import type { Code } from '../errors/codes.ts';
import { problemOf } from '../errors/error.ts';
import type { OpenPullRequest, Repository } from '../ports/code-host.ts';
import type { Run } from '../run/items.ts';
import { knownRepositories } from '../run/known-repository.ts';
import type { ControlWorld } from '../run/world.ts';
import { absent } from '../table/condition.ts';
import { runKey } from '../table/keys.ts';
import { write } from '../table/write.ts';

/** Older pull requests are ignored, so that a new installation does not apply all of them. */
const oldest = 3 * 24 * 3_600_000;
/** The webhook for a more recent change may still arrive. */
const patience = 10 * 60_000;
/** Per poll: repositories checked, events recorded, and recent runs read per repository. */
const most = { repositories: 50, intakes: 20, runs: 500 } as const;
const interval = 15 * 60_000;
const ninetyDays = 90 * 24 * 3600;

/**
 * Records an event for each open pull request whose head commit has no run. Checks known repositories that are still on the allow-list.
 * @param deadline epoch ms.
 * @returns the number of events recorded.
 */
export async function recordUntoldPullRequests(world: ControlWorld, until: number): Promise<number> {
  if (!world.codeHost.deliveries) return 0;
  let recorded = 0;
  for (const repository of await turnOf(world)) {
    if (world.clock.now() > until || recorded >= most.intakes) break;
    for (const pull of await untoldOrNone(world, repository)) {
      if (recorded < most.intakes && (await record(world, repository, pull))) recorded += 1;
    }
  }
  return recorded;
}

/**
 * Rotates through the repositories, one batch per poll. A renamed repository is listed under both names, and the old name resolves to a
 * different id or to nothing.
 */
async function turnOf(world: ControlWorld): Promise<Repository[]> {
  const all = (await knownRepositories(world.table)).filter(world.serves);
  if (all.length <= most.repositories) return all;
  const from = (Math.floor(world.clock.now() / interval) * most.repositories) % all.length;
  return [...all.slice(from), ...all].slice(0, most.repositories);
}

/** Skips an inaccessible repository, such as one where the App was uninstalled. An outage aborts the poll. */
async function untoldOrNone(world: ControlWorld, repository: Repository): Promise<OpenPullRequest[]> {
  try {
    return await untold(world, repository);
  } catch (error) {
    const { code } = problemOf(error);
    if (isAway(code)) throw error;
    world.log.warn('cannot list the repository’s pull requests', { repository: repository.id, code });
    return [];
  }
}

const isAway = (code: Code): boolean => ['PROVIDER_AGAIN', 'PROVIDER_TRANSIENT', 'PROVIDER_TIMEOUT', 'STORE_UNREACHABLE'].includes(code);

/** Costs one GitHub request, plus one table query if a pull request changed recently. */
async function untold(world: ControlWorld, repository: Repository): Promise<OpenPullRequest[]> {
  const now = world.clock.now();
  const changed = await world.codeHost.openPullRequests(repository, now - oldest);
  const due = changed.filter(({ head, updatedAt }) => !head.fork && updatedAt <= now - patience);
  if (due.length === 0) return [];
  const listed = await world.table.list({ index: 'repo', partition: repository.id, prefix: 'run#', newestFirst: true, limit: most.runs });
  const told = new Set((listed as unknown as Run[]).map(({ pullRequest, commit }) => `${pullRequest} ${commit}`));
  return due.filter(({ number, head }) => !told.has(`${number} ${head.sha}`));
}

/**
 * The id is derived from the pull request and head commit, so the event is recorded once even if it starts no run. After a crash before
 * queuing, the sweep queues it.
 */
async function record(world: ControlWorld, repository: Repository, pull: OpenPullRequest): Promise<boolean> {
  const { number, head, author } = pull;
  const deliveryId = `untold:${repository.id}:${number}:${head.sha}`;
  const receivedAt = new Date(world.clock.now()).toISOString();
  const intake: Omit<IntakeOf<'pull_request'>, 'writeId'> = {
    format: 1,
    kind: 'intake',
    id: createHash('sha256').update(deliveryId).digest('hex').slice(0, 32),
    source: 'github',
    event: 'pull_request',
    action: 'synchronize',
    deliveryId,
    receivedAt,
    repository,
    pullRequest: { number, headSha: head.sha, headBranch: head.branch, fork: head.fork },
    sender: { login: author, type: 'User' },
    status: 'recorded',
    since: receivedAt,
    ttl: Math.floor(world.clock.now() / 1000) + ninetyDays,
  };
  const { won } = await write(world, runKey(intake.id), { put: { ...intake } }, absent);
  if (!won) return false;
  world.log.warn('found a pull request with a missed webhook', { intake: intake.id, repository: repository.id, pullRequest: number });
  await world.queues.control({ format: 1, run: intake.id, group: repository.id });
  return true;
}
