import type { VNode } from 'preact';
import { useContext, useState } from 'preact/hooks';
import type { ApprovalView } from '../../model/views.ts';
import { Confirmation } from '../components/confirmation.tsx';
import { Changes, ToolText } from '../components/diff.tsx';
import { Empty, Loaded, Warnings } from '../components/feedback.tsx';
import { HotfixButton } from '../components/hotfix-button.tsx';
import { PageHeader, Pairs, Panel } from '../components/layout.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { Age, Commit, capitalize, count, PlanLink, Prose, placeText, RunLink, short } from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';
import { Session, useAct } from '../lib/session.ts';

type Verdict = 'approve' | 'reject';

/** The address names one digest, so a refresh never swaps the plan that the user is reading. */
export function ApprovalPage({ id }: { id: string }): VNode {
  // A run names its plan just before its request is stored, so a plan without a run may be about to get one.
  const result = useQuery('approval', { digest: id }, ({ expiresAt, badge, run }) =>
    expiresAt || badge.tone === 'info' || !run ? 5000 : undefined,
  );
  return (
    <Loaded result={result} title="Plan">
      {(plan) => <Approval {...plan} />}
    </Loaded>
  );
}

function Approval(plan: ApprovalView): VNode {
  const { digest, run, replacedBy, ending, previous, notes } = plan;
  const action = (
    <>
      {run && plan.hotfix && <HotfixButton run={run} skips={plan.hotfix} />}
      {plan.expiresAt && (
        <button type="button" class="narrow-only" onClick={() => document.getElementById('decision')?.focus()}>
          Go to the decision
        </button>
      )}
    </>
  );
  return (
    <>
      <PageHeader title={`Plan to ${plan.kind} ${placeText(plan)}`} badge={plan.badge} action={action}>
        <span>
          Plan <code>{short(digest)}</code>
        </span>
        <span>
          Commit <Commit sha={plan.commit} />
        </span>
        {run && (
          <span>
            Run <RunLink run={run} />
          </span>
        )}
      </PageHeader>
      {(replacedBy || ending) && (
        <div class="notice warn">
          <p>{ending?.text ?? 'This plan is out of date and can no longer be approved.'}</p>
          {replacedBy ? (
            <a class="button" href={`#/approvals/${replacedBy}`}>
              Open the new plan
            </a>
          ) : (
            ending?.laterRun && (
              <a class="button" href={`#/runs/${ending.laterRun}`}>
                Open the later run
              </a>
            )
          )}
        </div>
      )}
      <Objections {...plan} />
      <Destructive {...plan} />
      <Warnings texts={plan.warnings} />
      <div class="columns">
        <div class="stack">
          {previous && (
            <Panel title="Changed since the previous plan" action={<PlanLink digest={previous.digest} />}>
              <p class="padded">{previous.reason}</p>
              <Paged items={previous.comparison.split('\n')} size={20}>
                {(rows) => <pre>{rows.join('\n')}</pre>}
              </Paged>
            </Panel>
          )}
          <ReviewedChanges {...plan} />
          {plan.hasToolDiff && <ToolDiffs digest={digest} />}
          {notes.length > 0 && (
            <Panel title="Notes">
              <Paged items={notes}>{(page) => <Pairs pairs={page} />}</Paged>
            </Panel>
          )}
        </div>
        <Decision {...plan} />
      </div>
    </>
  );
}

const Objections = ({ objections }: ApprovalView): VNode => (
  <>
    {objections.map((text) => (
      <div key={text} class="notice bad">
        <Prose text={text} />
      </div>
    ))}
  </>
);

const Destructive = ({ destructive }: ApprovalView): VNode | null =>
  destructive === 0 ? null : (
    <p class="notice bad">
      <strong>This plan deletes or replaces {count(destructive, 'resource')}.</strong>
    </p>
  );

/** Starts with the difference from an approved plan, if there is one. */
function ReviewedChanges(plan: ApprovalView): VNode {
  const [isWhole, setWhole] = useState(false);
  const { difference } = plan;
  if (!difference) return <PlannedChanges {...plan} />;
  return (
    <>
      <div class="notice">
        <p>{isWhole ? 'Your decision covers the whole plan.' : difference.texts.join(' ')}</p>
        <button type="button" onClick={() => setWhole(!isWhole)}>
          {isWhole ? 'Show only the difference' : 'Show the whole plan'}
        </button>
      </div>
      {(isWhole || difference.changes.length > 0) && (
        <PlannedChanges {...plan} changes={isWhole ? plan.changes : difference.changes} />
      )}
    </>
  );
}

const PlannedChanges = ({ changes, unchanged, hasToolDiff }: ApprovalView): VNode => (
  <Panel
    title="Changes"
    action={
      <span class="muted">
        {count(changes.length, 'change')}
        {unchanged > 0 && `, ${unchanged} unchanged`}
        {hasToolDiff && '. Stack values are in the complete diffs below.'}
      </span>
    }
  >
    {changes.length === 0 ? (
      <Empty title="This plan changes nothing" />
    ) : (
      <Filtered
        items={changes}
        size={100}
        noun="changes"
        textOf={({ line, label, fields }) => [line, label, ...fields.flatMap(Object.values)].join(' ')}
        badgesOf={({ badge }) => [badge]}
      >
        {(page) => <Changes changes={page} />}
      </Filtered>
    )}
  </Panel>
);

const ToolDiffs = ({ digest }: { digest: string }): VNode => (
  <Panel title="Complete stack diffs">
    <Loaded result={useQuery('tool-diff', { digest })}>
      {(diffs) =>
        diffs.length === 0 ? (
          <Empty title="The stacks are planned once their dependencies are applied" />
        ) : (
          diffs.map(({ name, value }) => (
            <div key={name}>
              <h3 class="padded">{name}</h3>
              <ToolText text={value} />
            </div>
          ))
        )
      }
    </Loaded>
  </Panel>
);

function Decision(plan: ApprovalView): VNode {
  // The dialog keeps the request as it was shown, while the page may refresh to a later one.
  const [asked, setAsked] = useState<Omit<VerdictProps, 'onClose'>>();
  const { refusals = {} } = plan;
  return (
    <div class="decision" id="decision" tabIndex={-1}>
      <Panel title="Decision">
        <div class="padded stack">
          <code class="digest">{plan.digest}</code>
          {plan.expiresAt ? (
            <>
              <p class="muted">
                Your decision applies only to this digest. The request expires <Age at={plan.expiresAt} />.
              </p>
              <div class="inline">
                {!refusals.approve && (
                  <button type="button" class="primary grow" onClick={() => setAsked({ plan, verdict: 'approve' })}>
                    Approve
                  </button>
                )}
                {!refusals.reject && (
                  <button type="button" class="grow" onClick={() => setAsked({ plan, verdict: 'reject' })}>
                    Reject
                  </button>
                )}
              </div>
              {refusals.approve && <Prose text={refusals.approve} />}
              {asked && <ConfirmVerdict {...asked} onClose={() => setAsked(undefined)} />}
            </>
          ) : (
            <p class="muted">This plan is not waiting for approval.</p>
          )}
        </div>
        <Pairs pairs={plan.details} />
      </Panel>
    </div>
  );
}

type VerdictProps = { plan: ApprovalView; verdict: Verdict; onClose: () => void };

function ConfirmVerdict({ plan, verdict, onClose }: VerdictProps): VNode {
  const act = useAct();
  const { user } = useContext(Session);
  const { digest, run = '', q, isPreview } = plan;
  const name = `plan ${short(digest)}`;
  function decide(reason: string): void {
    if (!isPreview) location.hash = `#/runs/${run}`;
    const progress = `${verdict === 'approve' ? 'Approving' : 'Rejecting'} ${name}…`;
    void act(progress, verdict, { digest, run, q: String(q) }, reason);
  }
  const consequences = {
    approve: `You allow ${count(plan.changes.length, 'change')} in ${placeText(plan)}${isPreview ? ' after the merge' : ''}.`,
    reject: isPreview
      ? 'The merge will not release this plan.'
      : plan.kind === 'apply'
        ? 'The run ends without applying this plan, and the next release there needs a new approval.'
        : 'The run ends without applying this plan.',
  };
  return (
    <Confirmation
      title={`${capitalize(verdict)} ${name}?`}
      action={`${capitalize(verdict)} plan`}
      reason={user && verdict === 'reject' ? 'optional' : undefined}
      onConfirm={decide}
      onClose={onClose}
    >
      <p>{consequences[verdict]}</p>
      {verdict === 'approve' && <Objections {...plan} />}
      {verdict === 'approve' && <Destructive {...plan} />}
    </Confirmation>
  );
}
