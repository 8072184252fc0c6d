import type { VNode } from 'preact';
import { worstFirst } from '../../model/badges.ts';
import type { Badge, ReleaseRow, ReleaseView } from '../../model/views.ts';
import { Buttons } from './buttons.tsx';
import { Age, Badges, Prose, Release, Status } from './text.tsx';

/** Each environment with its plans, after the one that a commit must pass first. */
export function byEnvironment(releases: readonly ReleaseView[]): [string, ReleaseView[]][] {
  const groups = Map.groupBy(releases, ({ environment }) => environment);
  // A valid policy has no cycle.
  const depthOf = (name: string | undefined): number =>
    name === undefined ? 0 : 1 + depthOf(groups.get(name)?.[0]?.after);
  return [...groups].sort(([a], [b]) => depthOf(a) - depthOf(b));
}

/** The worst first. An environment is up to date only if all of its plans are. */
export function badgesOf(plans: readonly ReleaseView[]): Badge[] {
  const sorted = worstFirst(plans.flatMap(({ badges }) => badges));
  return sorted.filter(({ tone }, at) => at === 0 || (tone !== 'good' && tone !== 'neutral'));
}

export const EnvironmentCards = ({ releases }: { releases: readonly ReleaseView[] }): VNode => (
  <div class="environments">
    {byEnvironment(releases).map(([name, plans]) => (
      <Card key={name} name={name} plans={plans} namesPlans={new Set(releases.map(({ plan }) => plan)).size > 1} />
    ))}
  </div>
);

function Card({
  name,
  plans,
  namesPlans,
}: {
  name: string;
  plans: readonly ReleaseView[];
  namesPlans: boolean;
}): VNode {
  const badges = badgesOf(plans);
  const after = plans[0]?.after;
  // A hold covers every plan.
  const hold = plans.flatMap(({ buttons }) => buttons).find(({ action }) => action === 'hold');
  const refusal = plans.find((plan) => plan.refusal)?.refusal;
  return (
    <section class={`panel environment ${badges[0]?.tone}`} aria-label={name}>
      <header>
        <h2>
          {name} {after && <span class="muted">after {after}</span>}
        </h2>
        <Badges badges={badges} />
      </header>
      {plans.map((plan) => (
        <div key={plan.plan}>
          {namesPlans && <h3>Plan {plan.plan}</h3>}
          <ul class="rows">
            {plan.rows.map((row) => (
              <Row
                key={`${row.kind} ${row.run} ${row.commit} ${row.buttons[0]?.params['hold']}`}
                row={row}
                plan={plan}
              />
            ))}
          </ul>
        </div>
      ))}
      <footer class="inline">
        <a class="grow" href={`#/history?${new URLSearchParams({ environment: name })}`}>
          History
        </a>
        <Buttons buttons={hold ? [hold] : []} />
        {refusal && <Prose class="muted" text={refusal} />}
      </footer>
    </section>
  );
}

/** After a release that failed halfway, a rollback takes back that one and returns to the live one. */
function rowToTakeBack({ rows, buttons }: ReleaseView): ReleaseRow | undefined {
  const taken = buttons.find(({ action }) => action === 'rollback')?.params['run'];
  return rows.find(({ kind, run }) => kind !== 'hold' && run === taken) ?? rows.find(({ kind }) => kind === 'live');
}

function Row({ row, plan }: { row: ReleaseRow; plan: ReleaseView }): VNode {
  const { kind, badge, release, at, text, buttons } = row;
  const isLive = kind === 'live';
  const rollback = row === rowToTakeBack(plan) ? plan.buttons.filter(({ action }) => action === 'rollback') : [];
  return (
    <li class={`state ${kind}`}>
      <Status badge={isLive && release ? { text: 'Live', tone: 'good' } : badge} />
      <div class="stack tight">
        {release && kind !== 'hold' && (
          <Release release={release} isRollback={badge.text === 'Rollback'}>
            {at && <Age at={at} />}
          </Release>
        )}
        <Prose class={isLive && release ? 'muted' : ''} text={text} />
        <div class="inline">
          <Opener {...row} />
          <Buttons buttons={[...buttons, ...rollback]} />
          {rollback[0] && <span class="muted grow">{rollback[0].caption}</span>}
          {kind === 'drift' && at && (
            <span class="muted">
              Scanned <Age at={at} />
            </span>
          )}
        </div>
      </div>
    </li>
  );
}

/** Leads to where the row's state is explained or decided. */
function Opener({ kind, run, digest, badge }: ReleaseRow): VNode | null {
  if (run === undefined || kind === 'hold' || kind === 'live') return null;
  const [href, label] = digest
    ? [`#/approvals/${digest}`, 'Review']
    : kind === 'drift'
      ? [`#/drift/${run}`, badge.tone === 'bad' ? 'See the drift' : 'Open the scan']
      : [`#/runs/${run}`, badge.tone === 'bad' ? 'See the error' : 'Open the run'];
  return (
    <a class={digest || badge.tone === 'bad' ? 'button primary' : 'button'} href={href}>
      {label}
    </a>
  );
}
