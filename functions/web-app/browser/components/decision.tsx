import type { VNode } from 'preact';
import { useContext, useState } from 'preact/hooks';
import type { ApprovalView } from '../../model/views.ts';
import { Session, useAct } from '../lib/session.ts';
import { Buttons } from './buttons.tsx';
import { Confirmation } from './confirmation.tsx';
import { Pairs, Panel } from './layout.tsx';
import { Care, Losses, Sentences } from './risks.tsx';
import { Age, capitalize, count, Prose, placeText, Release, short } from './text.tsx';

type Verdict = 'approve' | 'reject';

export function Decision(plan: ApprovalView): VNode {
  // The dialog keeps the request as it was shown, while the page may refresh to a later one.
  const [asked, setAsked] = useState<Omit<VerdictProps, 'onClose'>>();
  const { refusals = {}, expiresAt, buttons } = plan;
  const expiry = expiresAt ? [{ name: 'Expires', value: <Age at={expiresAt} /> }] : [];
  return (
    <Panel title="Decision">
      <div class="padded stack tight">
        {!expiresAt && <p class="muted">This plan is not waiting for approval.</p>}
        <div class="inline fill">
          {expiresAt && !refusals.approve && (
            <button
              type="button"
              class={plan.destructive > 0 ? undefined : 'primary'}
              onClick={() => setAsked({ plan, verdict: 'approve' })}
            >
              Approve
            </button>
          )}
          {expiresAt && !refusals.reject && (
            <button type="button" onClick={() => setAsked({ plan, verdict: 'reject' })}>
              Reject
            </button>
          )}
          <Buttons buttons={buttons} primary="retry" />
        </div>
        {[plan.elsewhere, refusals.approve, plan.refusal].map((text) => text && <Prose key={text} text={text} />)}
        <Sentences texts={plan.effects} />
        {asked && <ConfirmVerdict {...asked} onClose={() => setAsked(undefined)} />}
      </div>
      <Pairs pairs={[...plan.details, ...expiry]} />
    </Panel>
  );
}

type VerdictProps = { plan: ApprovalView; verdict: Verdict; onClose: () => void };

function ConfirmVerdict({ plan, verdict, onClose }: VerdictProps): VNode {
  const act = useAct();
  const { user } = useContext(Session);
  const { digest, run = '', q, isPreview } = plan;
  function decide(reason: string): void {
    if (!isPreview) location.hash = `#/runs/${run}`;
    const progress = `${verdict === 'approve' ? 'Approving' : 'Rejecting'} plan ${short(digest)}…`;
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
      title={`${capitalize(verdict)} this plan?`}
      action={`${capitalize(verdict)} plan`}
      reason={user && verdict === 'reject' ? 'optional' : undefined}
      onConfirm={decide}
      onClose={onClose}
    >
      <Release release={plan.release} isRollback={plan.kind === 'rollback'} />
      <p>{consequences[verdict]}</p>
      {verdict === 'approve' && (
        <>
          <Losses {...plan} />
          <Care objections={plan.objections} />
          <Sentences texts={plan.effects} />
        </>
      )}
    </Confirmation>
  );
}
