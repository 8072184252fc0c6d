/** Every dashboard request must end applied, refused with a message, withdrawn, or still selected. */

import { formatCheckboxMarker, parseCheckboxes } from '../../../shared/model/dashboard/marker.ts';
import { dashboardRequestOf } from '../../../shared/model/run/purpose/purpose.ts';
import { isDashboardRun } from '../../../shared/model/run/run.ts';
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
  const selected = new Set(
    parseCheckboxes(bodyNow(harness)).flatMap(({ marker, checked }) => (checked ? [formatCheckboxMarker(marker)] : [])),
  );
  const runs = runsOf(harness);
  const ours = writtenByUs(stage);
  const said = [...harness.code.comments.values()];

  function endOf(selection: CheckboxSelection): string | undefined {
    const same = known.filter(
      (one) => formatCheckboxMarker(one) === selection.text && one.by?.login === selection.login,
    );
    const answers = same.filter(
      (one) =>
        one.at === selection.at || (one.at <= selection.at && one.last !== undefined && one.last >= selection.at),
    );
    for (const item of answers) {
      const end = endOfItem(item);
      if (end !== undefined) return end;
    }
    if (selected.has(selection.text)) return 'in the body';
    if (stage.deselections.some(({ text, save }) => text === selection.text && save > selection.save))
      return 'taken back';
    if (!ours.has(selection.text)) return 'no box of ours';
    if (!heard && !selection.heard) return 'not heard of';
    return undefined;
  }

  function endOfItem(item: DashboardRequest): string | undefined {
    if (isActiveRequest(item))
      return selected.has(formatCheckboxMarker(item)) || deploying(item) ? 'in the body' : undefined;
    if (item.state === 'withdrawn') return undefined;
    // Bots get no reply.
    const { say } = item;
    const result =
      say !== undefined &&
      (item.by?.type !== 'User' || said.some((body) => body.includes(`- @${item.by?.login}: `) && body.includes(say)));
    if (item.state !== 'done') return result ? 'refused' : undefined;
    if (item.box === 'rescan') return 'applied';
    const run = runs.find(({ id }) => id === item.started);
    if (run?.outcome === 'complete' || run?.outcome === 'partial') return 'applied';
    if (run?.phase === 'awaiting' || run?.phase === 'waiting') return 'asked about';
    return result ? 'refused' : undefined;
  }

  /** A row has no checkbox while its run is paused. */
  const deploying = ({ started }: DashboardRequest): boolean =>
    runs.some(({ id, phase }) => id === started && (phase === 'awaiting' || phase === 'waiting'));

  const lost = stage.selections.flatMap((selection) => {
    const end = endOf(selection);
    if (end !== undefined) tally[end] = (tally[end] ?? 0) + 1;
    return end === undefined
      ? [
          `[lost-request] a selection is lost: ${selection.login}'s of ${selection.text} at ${selection.at} (save ${selection.save}; before: ${JSON.stringify(selection.before)}); known: ${JSON.stringify(known.filter((one) => formatCheckboxMarker(one) === selection.text).map(({ by, at, state, say }) => ({ by: by?.login, at, state, say: say?.slice(0, 60) })))}; its run: ${JSON.stringify(runs.filter(({ id }) => known.some((one) => formatCheckboxMarker(one) === selection.text && one.started === id)).map(({ id, phase, outcome, progress, request }) => ({ id: id.slice(0, 8), phase, outcome, problem: progress.problem, ticked: isDashboardRun({ request }) })))}`,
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
    runsOf(harness).filter(({ request }) => isDashboardRun({ request })),
    ({ request }) => dashboardRequestOf({ request })?.requestKey,
  );
  return [...by].flatMap(([selection, runs]) =>
    runs.length > 1 ? [`[duplicate-run] started twice: ${selection} has ${runs.length} runs`] : [],
  );
}

/** Every stored request must come from an edit by the user it names. */
function phantomRequests({ selections }: InterleavingState, known: readonly DashboardRequest[]): string[] {
  return known
    .filter(({ by }) => by !== undefined)
    .filter(
      (one) => !selections.some((made) => made.text === formatCheckboxMarker(one) && made.login === one.by?.login),
    )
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
const lateRequests = ({ selections }: InterleavingState, known: readonly DashboardRequest[]): string[] =>
  selections
    .filter(({ before }) => before.is === 'answered')
    .filter((selection) =>
      known.some(
        (one) =>
          one.state === 'done' &&
          formatCheckboxMarker(one) === selection.text &&
          one.by?.login === selection.login &&
          one.at === selection.at,
      ),
    )
    .map(
      (selection) =>
        `[late-request] the box had been answered when ${selection.login} saved it at ${selection.at}: ${selection.text}`,
    );
