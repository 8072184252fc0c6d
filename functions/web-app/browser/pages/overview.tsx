import type { VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { OverviewView, RunSummary, ScopeSummary, Tone } from '../../model/views.ts';
import { Empty, Loaded, Warnings } from '../components/feedback.tsx';
import { Holds } from '../components/holds.tsx';
import { PageHeader, Panel, Table } from '../components/layout.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { isPending, PendingApproval } from '../components/pending-approval.tsx';
import { Releases } from '../components/releases.tsx';
import {
  Age,
  Commit,
  capitalize,
  count,
  ExternalLinks,
  PlanLink,
  placeText,
  RunLink,
  Status,
} from '../components/text.tsx';
import { type Result, useQuery } from '../lib/api.ts';
import { receiptsLink } from '../lib/router.ts';
import { Session } from '../lib/session.ts';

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

export const RunsPage = (): VNode => (
  <Loaded result={useOverview()} title="Runs">
    {({ repository, runs }) => (
      <>
        <PageHeader title="Runs">{repository}</PageHeader>
        <Panel title="Recent runs">
          {runs.length === 0 ? (
            <Runs runs={runs} />
          ) : (
            <Filtered
              items={runs}
              noun="runs"
              textOf={(run) => [run.run, run.kind, placeText(run), run.commit, run.by].join(' ')}
              badgesOf={({ badge }) => [badge]}
            >
              {(page) => <Runs runs={page} />}
            </Filtered>
          )}
        </Panel>
      </>
    )}
  </Loaded>
);

function Overview(view: OverviewView): VNode {
  const { repository, scopes, approvals, freezes, scans, runs } = view;
  const { user } = useContext(Session);
  const previews = scopes.filter(({ isPreview }) => isPreview);
  const drifted = new Set(scans.filter(({ hasDrift }) => hasDrift).map(placeText));
  return (
    <>
      <PageHeader title="Overview">{repository}</PageHeader>
      <dl class="figures">
        <Figure name="Pending approvals" value={approvals.filter(isPending).length} tone="warn" />
        <Figure name="Live previews" value={previews.length} tone="info" />
        <Figure name="Drifted at last scan" value={scans.length === 0 ? undefined : drifted.size} tone="bad" />
        <Figure name="Freezes" value={freezes.length} tone="warn" />
      </dl>
      <Warnings texts={freezes.map(({ text }) => text)} />
      {approvals.length > 0 && <Approvals {...view} />}
      <Releases releases={view.releases} />
      {user && view.releases.length > 0 && <Holds />}
      <div class="columns even">
        <Environments {...view} />
        <Scans {...view} />
      </div>
      <Previews previews={previews} />
      <Panel title="Recent runs" action={<a href="#/runs">More runs</a>}>
        <Runs runs={runs.slice(0, 6)} />
      </Panel>
    </>
  );
}

const Figure = ({ name, value, tone }: { name: string; value: number | undefined; tone: Tone }): VNode => (
  <div class={`panel ${value ? tone : 'neutral'}`}>
    <dt>{name}</dt>
    <dd>{value ?? '–'}</dd>
  </div>
);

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
      <Runs runs={earlier} linkTo="Plan" />
    </Panel>
  );
}

const Environments = ({ environments, scopes, freezes }: OverviewView): VNode => (
  <Panel title="Environments">
    {environments.length === 0 && <Empty title="No environments yet" command="init" />}
    <ul class="rows">
      {environments.map((name) => (
        <Environment
          key={name}
          name={name}
          scopes={scopes.filter(({ environment }) => environment === name)}
          isFrozen={freezes.some(({ environment }) => environment === name)}
        />
      ))}
    </ul>
  </Panel>
);

type EnvironmentProps = { name: string; scopes: readonly ScopeSummary[]; isFrozen: boolean };

function Environment({ name, scopes, isFrozen }: EnvironmentProps): VNode {
  const managed = scopes.reduce((sum, { latest }) => sum + (latest?.managed ?? 0), 0);
  return (
    <li>
      <div class="inline">
        <strong class="grow">{name}</strong>
        {isFrozen && <span class="badge info">frozen</span>}
        <span class="muted">
          {scopes.length === 0 ? 'No resources' : `${count(managed, 'resource')} in ${count(scopes.length, 'scope')}`}
        </span>
      </div>
      {scopes
        .filter(({ isPreview }) => !isPreview)
        .map((scope) => (
          <div key={scope.plan} class="meta">
            <a href={receiptsLink(scope)}>{scope.plan}</a>
            {scope.latest && (
              <span>
                Last run <Age at={scope.latest.at} />
              </span>
            )}
            <Status badge={scope.badge} />
          </div>
        ))}
    </li>
  );
}

const Scans = ({ scans }: OverviewView): VNode => (
  <Panel title="Drift">
    {scans.length === 0 && <Empty title="No drift scans yet" command="drift --env <name>" />}
    <ul class="rows">
      {scans.map((scan) => (
        <li key={scan.run}>
          <div class="inline">
            <a class="grow" href={`#/drift/${scan.run}`}>
              <strong>{placeText(scan)}</strong>
            </a>
            <span class="muted">
              Scanned <Age at={scan.at} />
            </span>
          </div>
          <div class="inline">
            {scan.badges.map((badge) => (
              <Status key={badge.text} badge={badge} />
            ))}
          </div>
        </li>
      ))}
    </ul>
  </Panel>
);

const Previews = ({ previews }: { previews: readonly ScopeSummary[] }): VNode => (
  <Panel title="Live previews">
    {previews.length === 0 ? (
      <Empty title="No pull request or branch has resources" />
    ) : (
      <Paged items={previews} size={10}>
        {(page) => (
          <Table columns={['Preview', 'Links', 'Resources', 'Created', 'Last run', 'Status']}>
            {page.map((scope) => (
              <Preview key={receiptsLink(scope)} {...scope} />
            ))}
          </Table>
        )}
      </Paged>
    )}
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
    <td data-label="Resources">{latest?.managed}</td>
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

function Runs({ runs, linkTo = 'Run' }: { runs: readonly RunSummary[]; linkTo?: 'Run' | 'Plan' }): VNode {
  if (runs.length === 0) return <Empty title="No runs yet" command="apply" />;
  return (
    <Table columns={[linkTo, 'Kind', 'Scope', 'Commit', 'Started', 'Status']}>
      {runs.map((run) => (
        <tr key={run.run}>
          <td>{linkTo === 'Plan' && run.digest ? <PlanLink digest={run.digest} /> : <RunLink run={run.run} />}</td>
          <td>{capitalize(run.kind)}</td>
          <td>{placeText(run)}</td>
          <td>
            <Commit sha={run.commit} />
          </td>
          <td>
            <Age at={run.startedAt} />
            {run.by && ` by ${run.by}`}
          </td>
          <td>
            <Status badge={run.badge} />
          </td>
        </tr>
      ))}
    </Table>
  );
}
