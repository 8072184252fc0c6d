/** Reads the parent's migration table before a rebuild, because its git branch is only a guess at what it has run. */

import type { Step } from '../../../errors/advice.ts';
import { historyRows, type RebuildRequest } from '../../../model/ledger/migration-record.ts';
import { databaseAddress, databasesIn } from '../../../model/op/database.ts';
import type { Outputs } from '../../../model/op/resource.ts';
import type { TableRows } from '../../../ports/migration-history.ts';
import { findCopyFault } from '../../migrations/tables/parent-check.ts';
import type { InspectContext, KeptDatabase } from '../ownership/context.ts';
import { rebuildStep } from '../values/recreate-advice.ts';

/** With `unread`, the git branch decides. `unasked` is for a simulation, or a rebuild that a person requested. */
export type ParentAnswer =
  { readonly is: 'clear' | 'unasked' } | { readonly is: 'unread'; readonly why: string } | KeptDatabase;

/** Reads the preview's own tables, at most once. */
export type ReadPreview = () => Promise<readonly TableRows[]>;

/** Network errors, and PostgreSQL's classes for a broken connection, a lack of resources and a restart. */
const temporary = /^(?:no answer$|E(?:CONN|TIMEDOUT|PIPE|AI_AGAIN|NOTFOUND|HOST|NET)|08|53|55|57)/;

/** Whether a new copy of the parent would be right. The answer holds neither the parent's address nor a row. */
export async function askParent(
  job: InspectContext,
  outputs: Outputs,
  readPreview: ReadPreview,
): Promise<ParentAnswer> {
  const { ports, op, call, params, line, run } = job;
  const queries = (line.spec.rebuilds ?? []).flatMap(({ parent }) => parent ?? []);
  const isRequested = run.request.options.recreate?.includes(line.spec.id);
  if (!ports.readHistory || ports.simulated || isRequested || queries.length === 0) return { is: 'unasked' };
  const url = await op.databases?.parentUrl?.(params, outputs, call);
  if (url === undefined || !isOtherServer(job, url, outputs)) return { is: 'unread', why: 'its address is unknown' };
  if (queries.some(({ isTooLarge }) => isTooLarge))
    return {
      is: 'kept',
      why: 'too many files changed to look them up in its parent’s migration table',
      next: [rebuildAnyway(job)],
    };
  try {
    const parent = await ports.readHistory(url, ports.timing.httpTimeout / 2);
    // `askPreview` reports a failure.
    const preview = await readPreview().catch(() => undefined);
    const [fault] = queries.flatMap((query) => findCopyFault({ parent, preview: preview ?? [] }, query) ?? []);
    if (fault)
      return {
        is: 'kept',
        why: fault.why,
        next: fault.unless ? [{ ...rebuildAnyway(job), when: fault.unless }] : [],
      };
    const isKnown = !preview || line.spec.rebuilds?.every((request) => knowsTool([...parent, ...preview], request));
    return isKnown ? { is: 'clear' } : { is: 'unread', why: 'no table of this migration tool was found' };
  } catch (error) {
    return afterFailedRead(job, 'its parent’s', error);
  }
}

/** Whether one of the tables can be the line's. Otherwise a missing row proves nothing. */
function knowsTool(tables: readonly TableRows[], { parent, preview }: RebuildRequest): boolean {
  const rows = historyRows(tables);
  const keys = [...(parent?.files.flatMap((file) => file.keys) ?? []), ...(preview?.neighbours ?? [])];
  return keys.some((key) => rows.has(key)) || tables.some(({ tool }) => preview?.tools?.includes(tool) ?? true);
}

const rebuildAnyway = ({ line, run }: InspectContext): Step => ({
  ...rebuildStep([line.spec.id], run),
  to: `rebuild ${line.spec.id} anyway`,
});

/** Keeps the database if a later attempt may succeed. */
export function afterFailedRead(job: InspectContext, whose: string, error: unknown): ParentAnswer {
  const { code = 'no answer' } = error as NodeJS.ErrnoException;
  if (!temporary.test(code)) return { is: 'unread', why: `the attempt failed (${code})` };
  return {
    is: 'kept',
    why: `${whose} migration table could not be read (${code})`,
    next: [
      { verb: 'retry', run: job.run.id, to: `read the migration table of ${job.line.spec.id} again` },
      rebuildAnyway(job),
    ],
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
