import type { VNode } from 'preact';
import type { RepositoryView } from '../../model/hosted.ts';
import type { ReleaseView } from '../../model/views.ts';
import { badgesOf, byEnvironment } from '../components/environment-cards.tsx';
import { Empty, Loaded } from '../components/feedback.tsx';
import { PageHeader, Panel } from '../components/layout.tsx';
import { Filtered } from '../components/lists.tsx';
import { PendingApproval } from '../components/pending-approval.tsx';
import { Age, Badges, Status, titleOf } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';

/** The first page of an installation's console. */
export const RepositoriesPage = (): VNode => (
  <Loaded result={useQuery('repositories', {}, () => 60_000)} title="Repositories">
    {(repositories) => (
      <>
        <PageHeader title="Your repositories" />
        <div class="columns">
          <Panel title="Repositories">
            <Filtered items={repositories} noun="repositories" textOf={({ name }) => name}>
              {(page) => (
                <ul class="rows">
                  {page.map((repository) => (
                    <Repository key={repository.id} {...repository} />
                  ))}
                </ul>
              )}
            </Filtered>
          </Panel>
          <Waiting repositories={repositories} />
        </div>
      </>
    )}
  </Loaded>
);

const Repository = ({ id, name, releases, problem, isUsed }: RepositoryView): VNode => (
  <li class="stack tight">
    <div class="inline">
      <a class="grow" href={`/r/${id}/`}>
        <strong>{name}</strong>
      </a>
      {problem && <Status badge={{ text: 'cannot be read', tone: 'bad', meaning: problem }} />}
      {!isUsed && <Status badge={{ text: 'no runs yet', tone: 'neutral' }} />}
    </div>
    {isUsed &&
      byEnvironment(releases).map(([environment, plans]) => (
        <Glance key={environment} name={environment} plans={plans} href={`/r/${id}/`} />
      ))}
  </li>
);

const firstSentence = (text: string): string =>
  text
    .split(/(?<=\.) /, 1)
    .join()
    .replaceAll('`', '');

/** An environment's card in a few lines: what is live, and what else is going on. */
function Glance({ name, plans, href }: { name: string; plans: readonly ReleaseView[]; href: string }): VNode {
  const badges = badgesOf(plans);
  return (
    <div class={`glance ${badges[0]?.tone}`}>
      <strong>{name}</strong>
      <div>
        {plans.flatMap(({ plan, rows }) =>
          rows.map(({ kind, badge, release, text, at }, index) => (
            <p key={`${plan} ${index}`}>
              <span class="muted">
                {plans.length > 1 && `${plan} · `}
                {kind === 'live' ? release && 'Live: ' : kind !== 'hold' && `${badge.text}: `}
              </span>
              {release && kind !== 'hold' ? titleOf(release, badge.text === 'Rollback') : firstSentence(text)}
              {kind === 'run' && <span class="muted"> · {firstSentence(text)}</span>}
              {at && (
                <span class="muted">
                  {' · '}
                  <Age at={at} />
                </span>
              )}
            </p>
          )),
        )}
      </div>
      <div class="inline">
        <Badges badges={badges} />
        {badges[0]?.tone === 'bad' && (
          <a class="button" href={href}>
            Show details
          </a>
        )}
      </div>
    </div>
  );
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
