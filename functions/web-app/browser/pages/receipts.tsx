import type { VNode } from 'preact';
import { useContext } from 'preact/hooks';
import type { ReceiptsView, ReceiptView, ResourceEvent, ScopeView } from '../../model/views.ts';
import { Fields } from '../components/diff.tsx';
import { Empty, Loaded, Problem } from '../components/feedback.tsx';
import { PageHeader, Panel, Table } from '../components/layout.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { Commit, count, PlanLink, placeText, RunLink, Status, short, Timestamp } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';
import { receiptsLink, useParam, useRoute } from '../lib/router.ts';
import { Session } from '../lib/session.ts';

export function ReceiptsPage(): VNode {
  const scopes = useQuery('scopes');
  const { plan = 'main', environment, scope } = Object.fromEntries(useRoute().query);
  const place = environment && scope ? { plan, environment, scope } : scopes.data?.[0];
  const picker = place && (
    <select
      aria-label="Scope"
      value={receiptsLink(place)}
      onChange={(event) => location.assign(event.currentTarget.value)}
    >
      {scopes.data?.map((choice) => (
        <option key={receiptsLink(choice)} value={receiptsLink(choice)}>
          {placeText(choice)}
          {choice.destroyed && ' (destroyed)'}
        </option>
      ))}
    </select>
  );
  return (
    <>
      <PageHeader title="Receipts" action={picker}>
        Who changed each resource, when, and on whose approval
      </PageHeader>
      <Loaded result={scopes}>
        {() =>
          place ? (
            <Receipts {...place} />
          ) : (
            <div class="panel">
              <Empty title="No receipts yet" command="apply" />
            </div>
          )
        }
      </Loaded>
    </>
  );
}

const Receipts = ({ plan, environment, scope }: Omit<ScopeView, 'title'>): VNode => (
  <Loaded result={useQuery('receipts', { plan, environment, scope })}>
    {(view) => (
      <>
        <Verification {...view} />
        <Resources {...view} />
        <Chain {...view} />
      </>
    )}
  </Loaded>
);

function Verification({ broken, links, receipts }: ReceiptsView): VNode {
  const hint = 'The history below may be incomplete or altered.';
  if (broken) return <Problem problem={{ code: 'RECEIPT_CORRUPT', message: `The chain is broken: ${broken}`, hint }} />;
  const skipped = links - receipts.length;
  return (
    <div class={`notice ${skipped > 0 ? 'warn' : 'good'}`}>
      <p>
        <strong>Verified the chain of {count(links, 'receipt')}.</strong>{' '}
        {skipped > 0
          ? `A recovery skipped ${count(skipped, 'damaged receipt')}.`
          : 'Each one holds the hash of the one before it.'}
      </p>
    </div>
  );
}

function Resources(view: ReceiptsView): VNode {
  const { resources, receipts } = view;
  const [wanted] = useParam('resource');
  const [q] = useParam('q');
  const selected = resources.find(({ id }) => id === wanted) ?? resources[0];
  if (!selected)
    return (
      <Panel title="Resources">
        <Empty title="These receipts record no changes" />
      </Panel>
    );
  return (
    <div class="columns list-first">
      <Panel title="Resources">
        <Filtered items={resources} noun="resources" textOf={({ id, label }) => `${id} ${label}`}>
          {(page) => (
            <ul class="choices">
              {page.map(({ id, line, label, events }) => (
                <li key={id}>
                  <a
                    href={`${receiptsLink(view)}&${new URLSearchParams({ resource: id, ...(q && { q }) })}`}
                    aria-current={id === selected.id}
                  >
                    <div>
                      {label}
                      <div class="muted">
                        {line} · {count(events.length, 'change')}
                      </div>
                    </div>
                  </a>
                </li>
              ))}
            </ul>
          )}
        </Filtered>
      </Panel>
      <Panel title={`History of ${selected.label}`}>
        <Paged key={selected.id} items={selected.events}>
          {(page) => (
            <ol class="timeline">
              {page.map((event) => (
                <HistoryEntry key={event.receipt} event={event} receipt={receipts[event.receipt] as ReceiptView} />
              ))}
            </ol>
          )}
        </Paged>
      </Panel>
    </div>
  );
}

function HistoryEntry({ event, receipt }: { event: ResourceEvent; receipt: ReceiptView }): VNode {
  const { badge, fields, earlierPlans } = event;
  const { isLocal } = useContext(Session);
  const { by = isLocal ? 'the local user' : 'an unrecorded user or a schedule', approvers, digest } = receipt;
  const approval = earlierPlans
    ? 'under an earlier approval of this run'
    : approvers.length > 0
      ? `approved by ${approvers.join(', ')}`
      : 'without an approval step';
  return (
    <li class={badge.tone}>
      <div class="inline">
        <Status badge={badge} />
        <span>
          by <strong>{by}</strong>, {approval}
        </span>
      </div>
      <div class="meta">
        <Timestamp at={receipt.at} />
        <span>
          Commit <Commit commit={receipt.commit} url={undefined} />
        </span>
        <span>
          Run <RunLink run={receipt.run} />
        </span>
        {(earlierPlans ?? [digest]).map(
          (plan) =>
            plan && (
              <span key={plan}>
                Plan <PlanLink digest={plan} />
              </span>
            ),
        )}
      </div>
      <Fields fields={fields} />
    </li>
  );
}

const Chain = ({ receipts }: ReceiptsView): VNode => (
  <Panel title="Receipt chain">
    <Paged items={receipts.toReversed()} size={20}>
      {(page) => (
        <Table columns={['SHA-256', 'Run', 'Round', 'Result', 'Approved by', 'Recorded']}>
          {page.map(({ hash, run, round, summary, approvers, at }) => (
            <tr key={hash}>
              <td>
                <code title={hash}>{short(hash)}</code>
              </td>
              <td data-label="Run">
                <RunLink run={run} />
              </td>
              <td data-label="Round">{round}</td>
              <td>{summary}</td>
              <td data-label="Approved by">{approvers.join(', ') || '–'}</td>
              <td>
                <Timestamp at={at} />
              </td>
            </tr>
          ))}
        </Table>
      )}
    </Paged>
  </Panel>
);
