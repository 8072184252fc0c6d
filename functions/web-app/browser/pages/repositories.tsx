import type { VNode } from 'preact';
import type { RepositoryView } from '../../model/hosted.ts';
import type { Badge } from '../../model/views.ts';
import { Empty, Loaded } from '../components/feedback.tsx';
import { PageHeader, Panel } from '../components/layout.tsx';
import { Filtered } from '../components/lists.tsx';
import { isPending, PendingApproval } from '../components/pending-approval.tsx';
import { count, Status } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';

/** The first page of an installation's console. */
export const RepositoriesPage = (): VNode => (
  <Loaded result={useQuery('repositories', {}, () => 30_000)} title="Repositories">
    {(repositories) => (
      <>
        <PageHeader title="Your repositories" />
        <Waiting repositories={repositories} />
        <Panel title="Repositories">
          <Filtered items={repositories} noun="repositories" textOf={({ name }) => name}>
            {(page) => (
              <ul class="rows">
                {page.map((repository) => (
                  <li key={repository.id} class="inline">
                    <a class="grow" href={`/r/${repository.id}/`}>
                      <strong>{repository.name}</strong>
                    </a>
                    <Status badge={badgeOf(repository)} />
                  </li>
                ))}
              </ul>
            )}
          </Filtered>
        </Panel>
      </>
    )}
  </Loaded>
);

function badgeOf({ problem, approvals, isUsed }: RepositoryView): Badge {
  if (problem) return { text: 'cannot be read', tone: 'bad', meaning: problem };
  const pending = approvals.filter(isPending).length;
  if (pending > 0) return { text: count(pending, 'pending approval'), tone: 'warn' };
  return { text: isUsed ? 'no pending approvals' : 'no runs yet', tone: 'neutral' };
}

function Waiting({ repositories }: { repositories: readonly RepositoryView[] }): VNode {
  const waiting = repositories.flatMap((repository) =>
    repository.approvals.filter(({ isYours }) => isYours).map((approval) => ({ repository, approval })),
  );
  const unread = repositories.filter(({ problem }) => problem).length;
  return (
    <Panel title="Waiting for you">
      {unread > 0 && <p class="notice warn">Some repositories cannot be read, so this list may be incomplete.</p>}
      {waiting.length + unread === 0 && <Empty title="Nothing waits for your approval" />}
      <ul class="rows">
        {waiting.map((row) => (
          <PendingApproval key={row.approval.run} {...row} />
        ))}
      </ul>
    </Panel>
  );
}
