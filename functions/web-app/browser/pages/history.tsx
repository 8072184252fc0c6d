import type { VNode } from 'preact';
import type { HistoryView, PastReleaseView } from '../../model/views.ts';
import { Buttons } from '../components/buttons.tsx';
import { Empty, Loaded, Warnings } from '../components/feedback.tsx';
import { PageHeader, Panel, Table } from '../components/layout.tsx';
import { Paged } from '../components/lists.tsx';
import { Age, Badges, Prose, Source } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';
import { useParam, withParam } from '../lib/router.ts';

export function HistoryPage(): VNode {
  const [[all], [only]] = [useParam('all'), useParam('environment')];
  return (
    <>
      <PageHeader title="History">
        <span>The releases of the default branch</span>
        {only && <a href={withParam('environment', '')}>Show all environments</a>}
      </PageHeader>
      <Loaded result={useQuery('history', { all })}>
        {({ environments, notes }) => (
          <>
            <Warnings texts={notes} />
            {environments.length === 0 && <Empty title="The default branch is not released to any environment" />}
            {environments
              .filter(({ name }) => !only || name === only)
              .map((environment) => (
                <Environment key={environment.title} {...environment} />
              ))}
          </>
        )}
      </Loaded>
    </>
  );
}

const Environment = ({ title, releases, more, refusal }: HistoryView['environments'][number]): VNode => (
  <Panel title={title} action={more && <a href={withParam('all', '1')}>Show older releases</a>}>
    {releases.length === 0 ? (
      <Empty title="No releases" />
    ) : (
      <Paged items={releases} size={25}>
        {(page) => (
          <Table columns={['Release', 'State', 'When', 'Rollback']}>
            {page.map((release) => (
              <Row key={release.run} {...release} />
            ))}
          </Table>
        )}
      </Paged>
    )}
    {refusal && <Prose class="padded muted" text={refusal} />}
  </Panel>
);

const Row = ({ details, badges, at, run, rollback, ...release }: PastReleaseView): VNode => (
  <tr>
    <td class="sentence">
      <a href={`#/runs/${run}`}>
        <strong>{release.subject}</strong>
      </a>
      <div class="meta">
        <Source release={release} />
      </div>
      <p class="muted">{details}</p>
    </td>
    <td>{badges.length > 0 && <Badges badges={badges} />}</td>
    <td>
      <Age at={at} />
    </td>
    <td>{rollback && <Buttons buttons={[rollback]} />}</td>
  </tr>
);
