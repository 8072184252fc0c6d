/** Every dashboard request must end applied, refused with a message, withdrawn, or still selected. */

import { formatCheckboxMarker, parseCheckboxes } from '../../../shared/model/dashboard/marker.ts';
import { bodyNow, requestsNow } from '../../../shared/reporting/dashboard/dashboard.fixture.ts';
import { type DashboardRequest, isActiveRequest } from '../../../shared/store/dashboard/dashboard-request.ts';
import { runsOf } from './dashboard-fixture.ts';
import { type CheckboxSelection, type InterleavingState, issueOf } from './state.ts';

/** @param heard all lost webhooks have been redelivered. */
export function checkRequestOutcomes(
  stage: InterleavingState,
  tally: Record<string, number>,
  heard: boolean,
): string[] {
  const { harness } = stage.house;
  const known = requestsNow(harness);
  const ticked = new Set(
    parseCheckboxes(bodyNow(harness)).flatMap(({ marker, checked }) => (checked ? [formatCheckboxMarker(marker)] : [])),
  );
  const runs = runsOf(harness);
  const ours = writtenByUs(stage);
  const said = [...harness.code.comments.values()];

  function endOf(tick: CheckboxSelection): string | undefined {
    const same = known.filter((one) => formatCheckboxMarker(one) === tick.text && one.by?.login === tick.login);
    const answers = same.filter(
      (one) => one.at === tick.at || (one.at <= tick.at && one.last !== undefined && one.last >= tick.at),
    );
    for (const item of answers) {
      const end = endOfItem(item);
      if (end !== undefined) return end;
    }
    if (ticked.has(tick.text)) return 'in the body';
    if (stage.unticks.some(({ text, save }) => text === tick.text && save > tick.save)) return 'taken back';
    if (!ours.has(tick.text)) return 'no box of ours';
    if (!heard && !tick.heard) return 'not heard of';
    return undefined;
  }

  function endOfItem(item: DashboardRequest): string | undefined {
    if (isActiveRequest(item))
      return ticked.has(formatCheckboxMarker(item)) || deploying(item) ? 'in the body' : undefined;
    if (item.state === 'withdrawn') return undefined;
    // Bots get no reply.
    const { say } = item;
    const told =
      say !== undefined &&
      (item.by?.type !== 'User' || said.some((body) => body.includes(`- @${item.by?.login}: `) && body.includes(say)));
    if (item.state !== 'done') return told ? 'refused' : undefined;
    if (item.box === 'rescan') return 'applied';
    const run = runs.find(({ id }) => id === item.started);
    if (run?.outcome === 'complete' || run?.outcome === 'partial') return 'applied';
    if (run?.phase === 'awaiting' || run?.phase === 'waiting') return 'asked about';
    return told ? 'refused' : undefined;
  }

  /** A row has no checkbox while its run is paused. */
  const deploying = ({ started }: DashboardRequest): boolean =>
    runs.some(({ id, phase }) => id === started && (phase === 'awaiting' || phase === 'waiting'));

  const lost = stage.ticks.flatMap((tick) => {
    const end = endOf(tick);
    if (end !== undefined) tally[end] = (tally[end] ?? 0) + 1;
    return end === undefined
      ? [
          `[lost-request] a tick is lost: ${tick.login}'s of ${tick.text} at ${tick.at} (save ${tick.save}; before: ${JSON.stringify(tick.before)}); known: ${JSON.stringify(known.filter((one) => formatCheckboxMarker(one) === tick.text).map(({ by, at, state, say }) => ({ by: by?.login, at, state, say: say?.slice(0, 60) })))}; its run: ${JSON.stringify(runs.filter(({ id }) => known.some((one) => formatCheckboxMarker(one) === tick.text && one.started === id)).map(({ id, phase, outcome, problem, options }) => ({ id: id.slice(0, 8), phase, outcome, problem, ticked: options.ticked !== undefined })))}`,
        ]
      : [];
  });
  return [
    ...lost,
    ...startedTwice(stage),
    ...phantomRequests(stage, known),
    ...unauthorizedRequests(known),
    ...lateRequests(stage, known),
  ];
}

/** The checkboxes that Lockkeeper wrote. Forged ones may be ignored silently. */
const writtenByUs = (stage: InterleavingState): ReadonlySet<string> =>
  new Set(
    issueOf(stage).edits.flatMap(({ by, body }) =>
      by?.ours ? parseCheckboxes(body ?? '').map(({ marker }) => formatCheckboxMarker(marker)) : [],
    ),
  );

function startedTwice({ house: { harness } }: InterleavingState): string[] {
  const by = Map.groupBy(
    runsOf(harness).filter(({ options }) => options.ticked !== undefined),
    ({ options }) => options.ticked?.tick,
  );
  return [...by].flatMap(([tick, runs]) =>
    runs.length > 1 ? [`[duplicate-run] started twice: ${tick} has ${runs.length} runs`] : [],
  );
}

/** Every stored request must come from an edit by the user it names. */
function phantomRequests({ ticks }: InterleavingState, known: readonly DashboardRequest[]): string[] {
  return known
    .filter(({ by }) => by !== undefined)
    .filter((one) => !ticks.some((made) => made.text === formatCheckboxMarker(one) && made.login === one.by?.login))
    .map(
      (one) =>
        `[phantom-request] nobody's tick: ${one.by?.login} never ticked ${formatCheckboxMarker(one)} (${one.state})`,
    );
}

/** Bots and users without write access must not start or approve anything. */
const unauthorizedRequests = (known: readonly DashboardRequest[]): string[] =>
  known
    .filter(({ by, started }) => started !== undefined && (by?.login === 'sam' || by?.type === 'Bot'))
    .map((one) => `[unauthorized] ${one.by?.login} had no say: ${formatCheckboxMarker(one)}`);

/** Saving an outdated page must not repeat a finished request. */
const lateRequests = ({ ticks }: InterleavingState, known: readonly DashboardRequest[]): string[] =>
  ticks
    .filter(({ before }) => before.is === 'answered')
    .filter((tick) =>
      known.some(
        (one) =>
          one.state === 'done' &&
          formatCheckboxMarker(one) === tick.text &&
          one.by?.login === tick.login &&
          one.at === tick.at,
      ),
    )
    .map((tick) => `[late-request] the box had been answered when ${tick.login} saved it at ${tick.at}: ${tick.text}`);
