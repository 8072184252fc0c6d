import type { Reader } from '../../../../shared/advice/reader.ts';
import { spellProblem } from '../../../../shared/advice/sentences.ts';
import { usageError } from '../../../../shared/errors/error.ts';
import type { PlanStale } from '../../../../shared/model/run/report.ts';
import { problemText } from '../../../../shared/render/terminal/terminal-problem.ts';
import { shortDigest, stopText } from '../../../../shared/render/text/approval/approval-text.ts';
import { plain } from '../../../../shared/render/text/escape.ts';
import { readStaleRecords } from '../../../../shared/store/approvals/stale-plans.ts';
import { findRun } from '../../../../shared/store/runs/find-run.ts';
import { type RunEvent, readLog } from '../../../../shared/store/runs/run-log.ts';
import { readerOfRun, type View } from '../../../queries/reader.ts';
import { type CommandResult, textResult } from '../../../queries/result.ts';
import type { Input } from '../../model/input.ts';
import { readCommand } from '../command.ts';
import { listedRun, runRows } from './runs.ts';

export const logCommand = readCommand<Input<'run'>>(log);

/** Lists a run's events, oldest first. @throws LockkeeperError NOT_FOUND, USAGE */
export async function log({ store, repository, run: wanted, flags }: View): Promise<CommandResult> {
  if (wanted === undefined) throw usageError('A run id is required.', { verb: 'list-runs', to: 'list recent runs' });
  const found = await findRun(store, repository.id, wanted);
  const run = listedRun(found);
  const [logged, stops] = await Promise.all([readLog(store, run.run), readStaleRecords(store, run.run)]);
  const reader = readerOfRun(flags, found);
  const events = logged.map((event) =>
    event.problem ? { ...event, problem: spellProblem(event.problem, reader) } : event,
  );
  const rows = [...runRows([run]), '', 'Events (UTC):', ...rowsOf(events, stops, reader)];
  return textResult(rows, { ...run, events, stops });
}

/** Lists the events, with each stale-plan record after the last event of its round. */
function rowsOf(events: readonly RunEvent[], stops: readonly PlanStale[], reader: Reader): string[] {
  const stopRow = (stop: PlanStale): string => `round ${stop.round} stopped: ${plain(stopText(stop, stop.round + 1))}`;
  return events.flatMap((event, at) => {
    const next = events[at + 1]?.round ?? Number.POSITIVE_INFINITY;
    return [
      eventText(event, reader),
      ...stops.filter(({ round }) => round >= event.round && round < next).map(stopRow),
    ];
  });
}

function eventText({ at, event, round, detail, problem }: RunEvent, reader: Reader): string {
  const description = detail !== undefined && /^[0-9a-f]{64}$/.test(detail) ? `plan ${shortDigest(detail)}` : detail;
  const more = [
    ...(description === undefined ? [] : [plain(description)]),
    ...(problem ? [problemText(problem, reader)] : []),
  ].join('; ');
  return `${at.slice(0, 23).replace('T', ' ')}  round ${round}  ${event}${more === '' ? '' : `: ${more}`}`;
}
