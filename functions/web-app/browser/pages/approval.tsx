import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { groupChanges } from '../../model/change-groups.ts';
import type { ApprovalView, ChangeGroup, ChangeView, CommitsView } from '../../model/views.ts';
import { OpenRun } from '../components/buttons.tsx';
import { Changes, Outline } from '../components/changes.tsx';
import { Decision } from '../components/decision.tsx';
import { ToolText } from '../components/diff.tsx';
import { Empty, Loaded } from '../components/feedback.tsx';
import { Folded, PageHeader, Pairs, Panel } from '../components/layout.tsx';
import { Filtered, Paged } from '../components/lists.tsx';
import { Care, Losses, mayLose, Sentences } from '../components/risks.tsx';
import { SchemaChanges } from '../components/schema.tsx';
import {
  Age,
  count,
  HostLink,
  PlanLink,
  Prose,
  purposeText,
  Release,
  RunLink,
  Source,
  subjectOf,
} from '../components/text.tsx';
import { useQuery } from '../lib/api.ts';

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
  const { digest, run, previous, notes, context } = plan;
  // What a rollback leaves out matters more than what it does.
  const isRollback = plan.kind === 'rollback';
  const origin = context.length > 0 && (
    <div class="notice listing neutral compact">
      <Sentences texts={context} />
    </div>
  );
  return (
    <>
      <Heading {...plan} />
      <div class="columns">
        <div class="stack snug">
          <Onward {...plan} />
          {isRollback && origin}
          {mayLose(plan) && <Losses {...plan} />}
          <Care objections={plan.objections} warnings={plan.warnings} />
          {!mayLose(plan) && <Losses {...plan} />}
          {plan.schema && <SchemaChanges {...plan.schema} />}
          {!isRollback && origin}
          {previous?.wasApproved && <Previous {...previous} />}
          <ReviewedChanges {...plan} />
          {previous && !previous.wasApproved && <Previous {...previous} />}
          {notes.length > 0 && (
            <Panel title="Notes">
              <Paged items={notes}>{(page) => <Pairs pairs={page} />}</Paged>
            </Panel>
          )}
        </div>
        <div class="stack snug aside" id="decision" tabIndex={-1}>
          <Decision {...plan} />
          {plan.commits && <Commits {...plan.commits} />}
          <Folded summary="Plan digest and run">
            <p class="muted">Your decision applies only to this digest.</p>
            <code>{digest}</code>
            {run && (
              <p>
                Run <RunLink run={run} />
              </p>
            )}
          </Folded>
        </div>
      </div>
    </>
  );
}

function Heading(plan: ApprovalView): VNode {
  const { release, from, by, askedAt, kind } = plan;
  const toDecision = plan.expiresAt && (
    <button type="button" class="narrow-only" onClick={() => document.getElementById('decision')?.focus()}>
      Go to the decision
    </button>
  );
  // A removal is not about its commit.
  const isOfCommit = ['apply', 'rollback', 'repair'].includes(kind);
  const subject = subjectOf(release);
  const title = from
    ? `Back from “${subjectOf(from)}” to “${subject}”`
    : kind === 'repair'
      ? `Restore “${subject}”`
      : subject;
  const earlier = plan.commits && !from ? plan.commits.commits.length + plan.commits.omitted - 1 : 0;
  return (
    <PageHeader
      {...(isOfCommit ? { lead: purposeText(plan), title } : { title: purposeText(plan) })}
      badge={plan.badge}
      action={toDecision}
    >
      {isOfCommit && !from && <Source release={release} />}
      {earlier > 0 && <strong>with {count(earlier, 'earlier commit')}</strong>}
      {askedAt && (
        <span>
          Requested <Age at={askedAt} />
          {by && ` by ${by}`}
        </span>
      )}
    </PageHeader>
  );
}

const Onward = ({ replacedBy, ending }: ApprovalView): VNode | null =>
  replacedBy || ending ? (
    <div class="notice warn">
      <Prose text={ending?.text ?? 'This plan is out of date and can no longer be approved.'} />
      {(replacedBy || ending?.laterRun) && <OpenRun run={ending?.laterRun ?? ''} digest={replacedBy} noun="newer" />}
    </div>
  ) : null;

const Previous = ({ digest, reason, comparison }: NonNullable<ApprovalView['previous']>): VNode => (
  <Panel title="Changed since the previous plan" action={<PlanLink digest={digest} />}>
    <p class="padded">{reason}</p>
    <Folded summary="Compare the two plans">
      <ToolText text={comparison} />
    </Folded>
  </Panel>
);

const Commits = ({ title, compareUrl, commits, omitted }: CommitsView): VNode => (
  <Panel title={title} action={compareUrl && <HostLink url={compareUrl}>Compare</HostLink>}>
    <Paged items={commits} size={4}>
      {(page) => (
        <ul class="rows tight">
          {page.map((commit) => (
            <li key={commit.commit}>
              <Release release={commit} />
            </li>
          ))}
        </ul>
      )}
    </Paged>
    {omitted > 0 && <p class="padded muted">And {count(omitted, 'older commit')}.</p>}
  </Panel>
);

/** Starts with the difference from an approved plan, if there is one. */
function ReviewedChanges(plan: ApprovalView): VNode {
  const [isWhole, setWhole] = useState(false);
  const { difference } = plan;
  if (!difference) return <PlannedChanges plan={plan} part="whole" changes={plan.changes} />;
  return (
    <>
      <div class="notice neutral">
        <p>{isWhole ? 'Your decision covers the whole plan.' : difference.texts.join(' ')}</p>
        <button type="button" onClick={() => setWhole(!isWhole)}>
          {isWhole ? 'Show only the difference' : 'Show the whole plan'}
        </button>
      </div>
      {isWhole ? (
        <PlannedChanges plan={plan} part="whole" changes={plan.changes} />
      ) : (
        difference.changes.length > 0 && <PlannedChanges plan={plan} part="difference" changes={difference.changes} />
      )}
    </>
  );
}

const searchedText = ({ line, members, fields, migrations }: ChangeGroup): string =>
  [
    line,
    ...members.map(({ label }) => label),
    ...[...fields, ...members.flatMap((member) => member.fields)].flatMap(Object.values),
    ...(migrations?.files ?? []).flatMap(Object.values),
  ].join(' ');

/** A shorter list is read at a glance. */
const maxWithoutFilter = 12;
const maxWithoutOutline = 3;

type ChangesProps = { plan: ApprovalView; part: 'whole' | 'difference'; changes: readonly ChangeView[] };

function PlannedChanges({ plan: { digest, summary, hasToolDiff }, part, changes }: ChangesProps): VNode {
  const { data, problem } = useQuery('changes', { digest, part });
  const groups = data?.groups ?? (problem && groupChanges(changes));
  const withheld = data?.withheld ?? (problem && `Some values are not shown. ${problem.message}`);
  const namesLine = new Set(changes.map(({ line }) => line)).size > 1;
  const list = (page: readonly ChangeGroup[]): VNode => <Changes groups={page} namesLine={namesLine} />;
  return (
    <>
      {groups && groups.length > maxWithoutOutline && <Outline groups={groups} />}
      <Panel
        title="Changes"
        action={<span class="muted">{part === 'whole' ? summary : count(changes.length, 'change')}</span>}
      >
        {withheld && <Prose class="padded muted" text={withheld} />}
        <Loaded result={{ data: groups }}>
          {(all) =>
            all.length === 0 ? (
              <Empty title="This plan changes nothing" />
            ) : all.length <= maxWithoutFilter ? (
              list(all)
            ) : (
              <Filtered
                items={all}
                size={100}
                noun="changes"
                textOf={searchedText}
                badgesOf={({ badge, members }) => members.map(() => badge)}
              >
                {list}
              </Filtered>
            )
          }
        </Loaded>
        {hasToolDiff && (
          <Folded summary="Complete diff of each stack, as text">
            <ToolDiffs digest={digest} />
          </Folded>
        )}
      </Panel>
    </>
  );
}

const ToolDiffs = ({ digest }: { digest: string }): VNode => (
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
);
