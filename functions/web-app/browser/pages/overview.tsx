import type { VNode } from 'preact';
import type { OverviewView, ScopeSummary } from '../../model/views.ts';
import { EnvironmentCards } from '../components/environment-cards.tsx';
import { Empty, Loaded, Warnings } from '../components/feedback.tsx';
import { PageHeader, Panel, Table } from '../components/layout.tsx';
import { Paged } from '../components/lists.tsx';
import { isPending, PendingApproval } from '../components/pending-approval.tsx';
import { RunTable } from '../components/run-table.tsx';
import { Age, ExternalLinks, placeText, Status } from '../components/text.tsx';
import { type Result, useQuery } from '../lib/api.ts';
import { receiptsLink } from '../lib/router.ts';

const useOverview = (): Result<OverviewView> => useQuery('overview', {}, () => 10_000);

export const OverviewPage = (): VNode => (
  <Loaded result={useOverview()} title="Overview">
    {(view) => <Overview {...view} />}
  </Loaded>
);

export const ApprovalsPage = (): VNode => (
  <Loaded result={useOverview()} title="Approvals">
    {(view) => (
      <>
        <PageHeader title="Approvals">{view.repository}</PageHeader>
        <Approvals {...view} />
        <EarlierPlans {...view} />
      </>
    )}
  </Loaded>
);

function Overview(view: OverviewView): VNode {
  const { repository, releases, scopes, approvals, freezes, runs } = view;
  const onCards = new Set(releases.flatMap(({ rows }) => rows.map(({ digest }) => digest)));
  const others = approvals.filter(({ digest }) => !onCards.has(digest));
  const previews = scopes.filter(({ isPreview }) => isPreview);
  const hasCard = (name: string): boolean => releases.some(({ environment }) => environment === name);
  return (
    <>
      <PageHeader title={repository} />
      <Warnings texts={freezes.filter(({ environment }) => !hasCard(environment)).map(({ text }) => text)} />
      {releases.length > 0 ? (
        <EnvironmentCards releases={releases} />
      ) : (
        <Panel title="Environments">
          <Empty title="The default branch is not released to any environment" command="init" />
        </Panel>
      )}
      {others.length > 0 && <Approvals {...view} approvals={others} />}
      {previews.length > 0 && <Previews previews={previews} />}
      <Panel title="Recent runs" action={<a href="#/runs">More runs</a>}>
        <RunTable runs={runs.slice(0, 6)} />
      </Panel>
    </>
  );
}

const Approvals = ({ approvals }: OverviewView): VNode => (
  <Panel
    title={approvals.length === 0 || approvals.some(isPending) ? 'Pending approvals' : 'Approved, not applied yet'}
  >
    {approvals.length === 0 && <Empty title="No plans are waiting for approval" />}
    <ul class="rows">
      {approvals.map((approval) => (
        <PendingApproval key={approval.run} approval={approval} />
      ))}
    </ul>
  </Panel>
);

function EarlierPlans({ runs, approvals }: OverviewView): VNode | null {
  const earlier = runs.filter(({ run, digest }) => digest && !approvals.some((pending) => pending.run === run));
  return earlier.length === 0 ? null : (
    <Panel title="Earlier plans">
      <RunTable runs={earlier} linkTo="plan" />
    </Panel>
  );
}

const Previews = ({ previews }: { previews: readonly ScopeSummary[] }): VNode => (
  <Panel title="Live previews">
    <Paged items={previews} size={10}>
      {(page) => (
        <Table columns={['Preview', 'Links', 'Created', 'Last run', 'Status']}>
          {page.map((scope) => (
            <Preview key={receiptsLink(scope)} {...scope} />
          ))}
        </Table>
      )}
    </Paged>
  </Panel>
);

const Preview = ({ pullRequestUrl, latest, since, badge, ...place }: ScopeSummary): VNode => (
  <tr>
    <td>
      <a href={receiptsLink(place)}>{placeText(place)}</a>
    </td>
    <td data-label="Links">
      <ExternalLinks
        links={[...(latest?.links ?? []), ...(latest?.outputLinks ?? []), ...(pullRequestUrl ? [pullRequestUrl] : [])]}
      />
    </td>
    <td data-label="Created">{since && <Age at={since} />}</td>
    <td data-label="Last run">
      {latest && (
        <a href={`#/runs/${latest.run}`}>
          <Age at={latest.at} />
        </a>
      )}
    </td>
    <td>
      <Status badge={badge} />
    </td>
  </tr>
);
