import type { VNode } from 'preact';
import type { HistoryView, PastReleaseView } from '../../model/views.ts';
import { Empty, Loaded, Warnings } from '../components/feedback.tsx';
import { PageHeader, Panel, Table } from '../components/layout.tsx';
import { Paged } from '../components/lists.tsx';
import { Age, Commit, RunLink, Status } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';
import { useParam, withParam } from '../lib/router.ts';

export function HistoryPage(): VNode {
  const [all] = useParam('all');
  return (
    <>
      <PageHeader title="History">
        The releases of the default branch. To take the latest one back, open its run.
      </PageHeader>
      <Loaded result={useQuery('history', { all })}>
        {({ environments, notes }) => (
          <>
            <Warnings texts={notes} />
            {environments.length === 0 && <Empty title="The default branch is not released to any environment" />}
            {environments.map((environment) => (
              <Environment key={environment.title} {...environment} />
            ))}
          </>
        )}
      </Loaded>
    </>
  );
}

const Environment = ({ title, releases, more }: HistoryView['environments'][number]): VNode => (
  <Panel title={title} action={more && <a href={withParam('all', '1')}>Show older releases</a>}>
    {releases.length === 0 ? (
      <Empty title="No releases" />
    ) : (
      <Paged items={releases} size={25}>
        {(page) => (
          <Table columns={['Commit', 'Release', 'State', 'When', 'Run']}>
            {page.map((release) => (
              <Row key={release.run} {...release} />
            ))}
          </Table>
        )}
      </Paged>
    )}
  </Panel>
);

const Row = ({ commit, subject, author, pullRequest, details, badges, at, run }: PastReleaseView): VNode => (
  <tr>
    <td>
      <Commit sha={commit} />
    </td>
    <td class="sentence">
      <p>
        <strong>{subject}</strong> {pullRequest && <PullRequest {...pullRequest} />}
        {author && ` by ${author}`}
      </p>
      <p class="muted">{details}</p>
    </td>
    <td>
      {badges.length > 0 && (
        <div class="inline">
          {badges.map((badge) => (
            <Status key={badge.text} badge={badge} />
          ))}
        </div>
      )}
    </td>
    <td>
      <Age at={at} />
    </td>
    <td>
      <RunLink run={run} />
    </td>
  </tr>
);

const PullRequest = ({ number, url }: NonNullable<PastReleaseView['pullRequest']>): VNode =>
  url ? (
    <a href={url} target="_blank" rel="noreferrer">
      #{number}
    </a>
  ) : (
    <span>#{number}</span>
  );
