import { z } from 'zod';
import type { RepositoryApi } from './api.ts';
import { pullRequestMergedAs } from './pull-requests.ts';

/** Null or empty for a deleted account. */
const account = z.object({ login: z.string().optional() }).nullish();
const instant = z.iso.datetime({ offset: true }).transform(Date.parse);
const pullResponse = z.object({ user: account, merged_by: account, merged_at: instant });
const timelinePage = z.array(z.object({ event: z.string().optional(), actor: account }));
const closedPage = z.array(z.object({ number: z.int(), updated_at: instant, merged_at: instant.nullish() }));

/** A merge queue can merge several pull requests in one push. They do not name each other, so their merge times identify the group. */
const GROUP_WINDOW_MS = 30_000;

interface Merge {
  readonly logins: readonly string[];
  readonly queued: boolean;
  /** Epoch ms. */
  readonly at: number;
}

/** Returns the users who opened, queued or merged the commit's pull request, or any other in the same merge queue group. */
export async function mergeParticipants(api: RepositoryApi, commit: string, branch: string): Promise<readonly string[]> {
  const number = await pullRequestMergedAs(api, commit, branch);
  if (number === undefined) return [];
  const merge = await readMerge(api, number);
  if (!merge.queued) return merge.logins;
  const logins = [...merge.logins];
  const parameters = { state: 'closed', base: branch, sort: 'updated', direction: 'desc' };
  for await (const other of api.list({ route: 'GET /pulls', parameters }, closedPage, (page) => page)) {
    if (other.updated_at < merge.at - GROUP_WINDOW_MS) break;
    if (other.number === number || !other.merged_at || Math.abs(other.merged_at - merge.at) > GROUP_WINDOW_MS) continue;
    logins.push(...(await readMerge(api, other.number)).logins);
  }
  return logins;
}

/** GitHub does not document whether `merged_by` is the queue's bot or the person who queued, so the timeline is read too. */
async function readMerge(api: RepositoryApi, number: number): Promise<Merge> {
  const pull = await api.request({ route: 'GET /pulls/{number}', parameters: { number } }, pullResponse);
  const queuedBy: z.infer<typeof account>[] = [];
  for await (const { event, actor } of api.list({ route: 'GET /issues/{number}/timeline', parameters: { number } }, timelinePage, (page) => page)) {
    if (event === 'added_to_merge_queue') queuedBy.push(actor);
  }
  return { logins: [pull.user, pull.merged_by, ...queuedBy].flatMap((one) => one?.login ?? []), queued: queuedBy.length > 0, at: pull.merged_at };
}
