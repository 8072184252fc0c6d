/** Reads the parent's migration table before a rebuild, because its git branch is only a guess at what it has run. */

import { historyRows, type ParentQuery } from '../../model/ledger/migration-record.ts';
import { databaseAddress, databasesIn } from '../../model/op/database.ts';
import type { Outputs } from '../../model/op/resource.ts';
import { type History, latestTimeKey, type MigrationTool } from '../../ports/migration-history.ts';
import type { InspectContext } from './context.ts';
import { recreateCommand } from './recreate-advice.ts';

/** With `unread`, the git branch decides. `unasked` is for a simulation, or a rebuild that a person requested. */
export type ParentAnswer =
  | { readonly is: 'clear' | 'unasked' }
  | { readonly is: 'unread' | 'kept'; readonly why: string };

/** Network errors, and PostgreSQL's classes for a broken connection, a lack of resources and a restart. */
const temporary = /^(?:no answer$|E(?:CONN|TIMEDOUT|PIPE|AI_AGAIN|NOTFOUND|HOST|NET)|08|53|55|57)/;

/** Whether a new copy of the parent would be right. The answer holds neither the parent's address nor a row. */
export async function askParent(job: InspectContext, outputs: Outputs): Promise<ParentAnswer> {
  const { ports, op, call, params, line, run } = job;
  const queries = (line.spec.rebuilds ?? []).flatMap(({ parent }) => parent ?? []);
  const isRequested = run.request.options.recreate?.includes(line.spec.id);
  if (!ports.readHistory || ports.simulated || isRequested || queries.length === 0) return { is: 'unasked' };
  const url = await op.databases?.parentUrl?.(params, outputs, call);
  if (url === undefined || !isOtherServer(job, url, outputs)) return { is: 'unread', why: 'its address is unknown' };
  const recreate = recreateCommand([line.spec.id], run);
  if (queries.some(({ isTooLarge }) => isTooLarge))
    return {
      is: 'kept',
      why: `too many files changed to look them up in its parent’s migration table. ${rebuildAnyway(job)}`,
    };
  try {
    const history = await ports.readHistory(url, ports.timing.httpTimeout / 2);
    const [why] = queries.flatMap((query) => whyUseless(history, query, recreate) ?? []);
    return why === undefined ? { is: 'clear' } : { is: 'kept', why };
  } catch (error) {
    return afterFailedRead(job, 'its parent’s', error);
  }
}

const rebuildAnyway = ({ line, run }: InspectContext): string =>
  `To rebuild anyway and delete the data, run \`${recreateCommand([line.spec.id], run)}\``;

/** Keeps the database if a later attempt may succeed. */
export function afterFailedRead(job: InspectContext, whose: string, error: unknown): ParentAnswer {
  const { code = 'no answer' } = error as NodeJS.ErrnoException;
  if (!temporary.test(code)) return { is: 'unread', why: `the attempt failed (${code})` };
  return {
    is: 'kept',
    why: `${whose} migration table could not be read (${code}). Retry the run. ${rebuildAnyway(job)}`,
  };
}

/** A stand-in for the provider's API makes up the provider's host names, or gives all branches one address. */
function isOtherServer({ op, call }: InspectContext, url: string, outputs: Outputs): boolean {
  const parent = databaseAddress(url);
  if (!parent || (call.redirected && op.databases?.serverOf(parent) !== undefined)) return false;
  return !databasesIn(Object.values(outputs).join(' ')).some(
    ({ host, port }) => host === parent.host && port === parent.port,
  );
}

/** Their rows have only a number, which another file or another app's table can have too. */
const numberedTools: readonly MigrationTool[] = ['goose', 'rails', 'supabase'];

function whyUseless(
  history: History,
  { files, revisions, ahead, times = [] }: ParentQuery,
  recreate: string,
): string | undefined {
  const rows = historyRows(history);
  const ran = files.find(({ keys }) => keys.some((key) => rows.has(key)));
  if (ran?.keys.flatMap((key) => rows.get(key) ?? []).every((tool) => numberedTools.includes(tool)))
    return (
      `a migration table of its parent already has the number of ${ran.path}. If a merged migration took that number, renumber yours.` +
      ` If the table is another app’s, run \`${recreate}\`, which deletes the data. Otherwise the parent has run this file`
    );
  if (ran) return `its parent’s migration table already has an entry for ${ran.path}`;
  if (ahead?.some((key) => rows.has(key)))
    return 'its parent has run a migration that this commit lacks or that is newer than yours, so the tool could fail on a new copy. Merge or rebase, and number your migrations last';
  if (wouldDrizzleSkip(history, times))
    return 'its parent’s migration table has a later time than one of your migrations, so Drizzle would skip that on a new copy. Generate it again';
  const isAhead = revisions.length > 0 && history.get('alembic')?.size && !revisions.some((key) => rows.has(key));
  return isAhead
    ? 'its parent is at an Alembic revision that this commit lacks. Merge or rebase to get it, then apply again'
    : undefined;
}

/** Which table is the line's is unknown, so each must be ahead. */
function wouldDrizzleSkip(history: History, times: readonly string[]): boolean {
  const keys = [...(history.get('drizzle')?.keys() ?? [])];
  const latest = keys
    .filter((key) => key.startsWith(latestTimeKey))
    .map((key) => Number(key.slice(latestTimeKey.length)));
  return latest.length > 0 && times.some((time) => !keys.includes(time) && latest.every((one) => one > Number(time)));
}
