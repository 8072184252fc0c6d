import { controlFormat } from '../../../events/control-format.ts';
import type { InboundEventOf } from '../../../events/inbound-event.ts';
import type { Code } from '../../errors/codes.ts';
import { problemOf } from '../../errors/error.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Run } from '../../model/run/run.ts';
import type { OpenPullRequest, Repository } from '../../ports/code-host.ts';
import { absent } from '../../ports/condition.ts';
import type { BasePorts, Ports } from '../../runtime/ports.ts';
import { knownRepositories } from '../../store/repositories/known-repository.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** Older pull requests are ignored, so that a new installation does not apply all of them. */
const maxAgeMs = 3 * 24 * 3_600_000;
/** The webhook for a more recent change may still arrive. */
const minAgeMs = 10 * 60_000;
/** Per poll: repositories checked, events recorded, and recent runs read per repository. */
const limits = { repositories: 50, intakes: 20, runs: 500 } as const;
const pollIntervalMs = 15 * 60_000;
const ninetyDays = 90 * 24 * 3600;

/**
 * Records an event for each open pull request whose head commit has no run. Checks known repositories that are still on the allow-list.
 * @param deadline epoch ms.
 * @returns the number of events recorded.
 */
export async function recordMissedPullRequests(ports: BasePorts & Pick<Ports, 'codeHost' | 'serves'>, deadline: number): Promise<number> {
  if (!ports.codeHost.deliveries) return 0;
  let recorded = 0;
  for (const repository of await nextRepositories(ports)) {
    if (ports.clock.now() > deadline || recorded >= limits.intakes) break;
    for (const pull of await tryFindMissed(ports, repository)) {
      if (recorded < limits.intakes && (await record(ports, repository, pull))) recorded += 1;
    }
  }
  return recorded;
}

/**
 * Rotates through the repositories, one batch per poll. A renamed repository is listed under both names, and the old name resolves to a
 * different id or to nothing.
 */
async function nextRepositories(ports: Pick<Ports, 'serves' | 'table' | 'clock'>): Promise<Repository[]> {
  const all = (await knownRepositories(ports.table)).filter(ports.serves);
  if (all.length <= limits.repositories) return all;
  const from = (Math.floor(ports.clock.now() / pollIntervalMs) * limits.repositories) % all.length;
  return [...all.slice(from), ...all].slice(0, limits.repositories);
}

/** Skips an inaccessible repository, such as one where the App was uninstalled. An outage aborts the poll. */
async function tryFindMissed(ports: Pick<Ports, 'codeHost' | 'table' | 'clock' | 'log'>, repository: Repository): Promise<OpenPullRequest[]> {
  try {
    return await findMissed(ports, repository);
  } catch (error) {
    const { code } = problemOf(error);
    if (isUnavailable(code)) throw error;
    ports.log.warn('cannot list the repository’s pull requests', { repository: repository.id, code });
    return [];
  }
}

const isUnavailable = (code: Code): boolean => ['PROVIDER_AGAIN', 'PROVIDER_TRANSIENT', 'PROVIDER_TIMEOUT', 'STORE_UNREACHABLE'].includes(code);

/** Costs one GitHub request, plus one table query if a pull request changed recently. */
async function findMissed(ports: Pick<Ports, 'codeHost' | 'table' | 'clock'>, repository: Repository): Promise<OpenPullRequest[]> {
  const now = ports.clock.now();
  const changed = await ports.codeHost.openPullRequests(repository, now - maxAgeMs);
  const due = changed.filter(({ head, updatedAt }) => !head.fork && updatedAt <= now - minAgeMs);
  if (due.length === 0) return [];
  const listed = await ports.table.list({ index: 'repo', partition: repository.id, prefix: 'run#', newestFirst: true, limit: limits.runs });
  const withRun = new Set((listed as unknown as Run[]).map(({ pullRequest, commit }) => `${pullRequest} ${commit}`));
  return due.filter(({ number, head }) => !withRun.has(`${number} ${head.sha}`));
}

/**
 * The id is derived from the pull request and head commit, so the event is recorded once even if it starts no run. After a crash before
 * queuing, the sweep queues it.
 */
async function record(ports: Pick<Ports, 'table' | 'queues' | 'clock' | 'ids' | 'log'>, repository: Repository, pull: OpenPullRequest): Promise<boolean> {
  const { number, head, author } = pull;
  const deliveryId = `untold:${repository.id}:${number}:${head.sha}`;
  const receivedAt = new Date(ports.clock.now()).toISOString();
  const event: Omit<InboundEventOf<'pull_request'>, 'writeId'> = {
    format: 1,
    kind: 'intake',
    id: sha256(deliveryId).slice(0, 32),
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
    ttl: Math.floor(ports.clock.now() / 1000) + ninetyDays,
  };
  const { won } = await write(ports, runKey(event.id), { put: { ...event } }, absent);
  if (!won) return false;
  ports.log.warn('found a pull request with a missed webhook', { intake: event.id, repository: repository.id, pullRequest: number });
  await ports.queues.control({ format: controlFormat.wake, run: event.id, group: repository.id });
  return true;
}
