import { z } from 'zod';
import { orAbsent } from '../../http/absent.ts';
import type { PullRequestRevision } from '../../ports/code-host.ts';
import type { RepositoryApi } from './client/api.ts';

const pullResponse = z.object({
  state: z.enum(['open', 'closed']),
  head: z.object({ sha: z.string().min(1) }),
  merged_at: z.iso.datetime({ offset: true }).nullish(),
});
const timelinePage = z.array(z.object({ event: z.string().optional() }));

/** An ordinary push needs no event: only a force push can bring an earlier head back. */
const resetEvents: ReadonlySet<string | undefined> = new Set([
  'head_ref_force_pushed',
  'base_ref_changed',
  'automatic_base_change_succeeded',
  'reopened',
]);

/** https://docs.github.com/en/rest/using-the-rest-api/issue-event-types */
export async function revisionOf(api: RepositoryApi, number: number): Promise<PullRequestRevision | undefined> {
  const pull = await orAbsent(api.request('GET /pulls/{number}', { number }, pullResponse));
  if (!pull) return undefined;
  let resets = 0;
  for await (const { event } of api.list('GET /issues/{number}/timeline', { number }, timelinePage)) {
    if (resetEvents.has(event)) resets += 1;
  }
  const merged = pull.merged_at ? { mergedAt: Date.parse(pull.merged_at) } : {};
  return { head: pull.head.sha, open: pull.state === 'open', resets, ...merged };
}

const treeResponse = z.object({ commit: z.object({ tree: z.object({ sha: z.string().min(1) }) }) });

export async function treeIdOf(api: RepositoryApi, commit: string): Promise<string> {
  return (await api.request('GET /commits/{commit}', { commit, per_page: 1 }, treeResponse)).commit.tree.sha;
}
