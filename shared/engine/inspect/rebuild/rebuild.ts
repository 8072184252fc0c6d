/** The last check before a database is deleted because its migrations were rewritten. */

import type { Entry } from '../../../model/ledger/entry.ts';
import { historyRows, type PreviewQuery } from '../../../model/ledger/migration-record.ts';
import { resourceMarks } from '../../../model/ledger/resource-marks.ts';
import { declaredOutputs } from '../../../model/op/op.ts';
import type { LiveResource, Outputs } from '../../../model/op/resource.ts';
import type { LineResult } from '../../../model/run/lines/line-result.ts';
import type { TableRows } from '../../../ports/migration-history.ts';
import { holderLabels, readUsers } from '../../../store/lease/uses.ts';
import { readRun } from '../../../store/runs/run-store.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';
import { hasOwnMark, isReclaimed } from '../ownership/owner-mark.ts';
import { afterFailedRead, askParent, type ReadPreview } from './parent-table.ts';

export const keptNote = 'not rebuilt';
export const needlessNote = 'data kept';
const unmanaged = 'is not recorded as created by this preview';

/** Answers the line's rebuild request, if it has one. */
export async function withRebuild(
  job: InspectContext,
  resource: EvaluatedResource,
  outputs: Outputs,
): Promise<EvaluatedResource> {
  const { rebuilds, params } = job.line.spec;
  const { live, verdict, ownership } = resource;
  const { entry } = ownership;
  if (!rebuilds) return resource;
  if (!entry) return live ? { ...resource, rebuild: { is: 'kept', why: `${live.label} ${unmanaged}` } } : resource;
  const because = rebuilds.map((request) => request.because).join(', ');
  const due = { ...resource, rebuild: { is: 'due', why: because } } as const;
  if (entry.replaces?.run === job.run.id) return due;
  if (!live || verdict.do === 'refuse') return resource;
  const marks = resourceMarks(entry, declaredOutputs(job.op, params), outputs);
  // A database that another scope has handed over has marks that the command has not seen.
  const isUnseen = rebuilds.every(({ ranOn }) => marks.some(({ name }) => !(name in ranOn.resources)));
  if (isUnseen && (await isHandedOver(job, entry)))
    return { ...resource, rebuild: { is: 'kept', why: `${live.label} ${unmanaged}` } };
  // mutation-point: migrations.rebuild-once
  if (!rebuilds.some(({ ranOn }) => marks.every(({ name, digest }) => ranOn.resources[name] === digest)))
    return resource;
  const why = await whyKept(job, resource, entry, live);
  // mutation-point: migrations.only-own-database
  if (why !== undefined) return { ...resource, rebuild: { is: 'kept', why: `${live.label} ${why}` } };
  const readPreview = previewReader(job, outputs);
  const parent = await askParent(job, outputs, readPreview);
  if (parent.is === 'kept') return { ...resource, rebuild: parent };
  // A parent that answered shows that the provider's addresses are real.
  const rebuild = parent.is === 'clear' && (await askPreview(job, readPreview));
  if (rebuild) return { ...resource, rebuild };
  return parent.is === 'unread' ? { ...due, rebuild: { ...due.rebuild, parentUnread: parent.why } } : due;
}

async function whyKept(
  job: InspectContext,
  { identity, verdict, ownership: { owner, claim } }: EvaluatedResource,
  entry: Entry,
  live: LiveResource,
): Promise<string | undefined> {
  const { ports, run, op, call } = job;
  const isOurs = owner.by === 'us' && entry.createdBy === 'lockkeeper' && entry.id === live.id && !claim?.handed;
  if (!isOurs || (await isHandedOver(job, entry))) return 'was not created by this preview';
  const users = await readUsers(ports.table, run, identity, claim ?? {});
  if (users.length > 0) return `is also used by ${holderLabels(users, run)}`;
  if (op.retains?.(live)) return 'has `destroy: keep`';
  if (verdict.do === 'leave') return 'was changed outside Lockkeeper';
  return op.databases?.whyKept ? op.databases.whyKept(live.id, call) : 'does not support it';
}

/** A scope that closes leaves its database to one that uses it. A pull request continues the scope of its branch. */
async function isHandedOver(job: InspectContext, entry: Entry): Promise<boolean> {
  const { ports, run, line } = job;
  if (isReclaimed(entry)) return !(await hasOwnMark(job, entry));
  if (line.spec.rebuilds?.some(({ ownRuns }) => ownRuns?.includes(entry.run))) return false;
  // A run that lost its lease has no receipt.
  const creator = await readRun(ports.table, entry.run);
  if (!creator) return true;
  const isSameScope =
    creator.scope === run.scope || (creator.pullRequest === undefined && creator.branch === run.branch);
  return !isSameScope || creator.environment !== run.environment || creator.repository.id !== run.repository.id;
}

/** The next steps for a database that was not rebuilt. */
export function rebuildSteps(resources: readonly EvaluatedResource[]): Pick<LineResult, 'next'> {
  const next = resources.flatMap(({ rebuild }) => (rebuild?.is === 'kept' && rebuild.next) || []);
  return next.length > 0 ? { next } : {};
}

/** Says why the line's database is rebuilt, or why it stays. */
export function rebuildNote(resources: readonly EvaluatedResource[]): Record<string, string> {
  const [rebuild] = resources.flatMap((resource) => resource.rebuild ?? []);
  if (!rebuild) return {};
  if (rebuild.is === 'kept') return { [keptNote]: rebuild.why };
  if (rebuild.is === 'needless') return { [needlessNote]: 'its migration table lists none of the changed files' };
  return {
    rebuild: `${rebuild.why}, so the database starts afresh and loses its data`,
    ...(rebuild.parentUnread && { 'parent not read': `${rebuild.parentUnread}, so only its git branch was checked` }),
  };
}

/** Reads the preview's own migration table before a rebuild, because the ledger does not see a rollback by hand. */
export function previewReader({ ports, op }: InspectContext, outputs: Outputs): ReadPreview {
  const url = outputs[op.databases?.urlOutput ?? ''];
  let read: ReturnType<ReadPreview> | undefined;
  return async () => {
    if (!ports.readHistory || typeof url !== 'string') return [];
    read ??= ports.readHistory(url, ports.timing.httpTimeout / 2);
    return read;
  };
}

/** Undefined if the table gives no reason to keep the database. */
export async function askPreview(job: InspectContext, read: ReadPreview): Promise<EvaluatedResource['rebuild']> {
  const queries = (job.line.spec.rebuilds ?? []).map(({ preview }) => preview);
  try {
    const tables = await read();
    return queries.every((query) => query && lacksChangedFiles(tables, query)) ? { is: 'needless' } : undefined;
  } catch (error) {
    const answer = afterFailedRead(job, 'its', error);
    return answer.is === 'kept' ? answer : undefined;
  }
}

function lacksChangedFiles(tables: readonly TableRows[], { changed, neighbours, tools }: PreviewQuery): boolean {
  const rows = historyRows(tables);
  const isListed = (key: string): boolean => rows.has(key);
  const own = tables.filter(({ tool }) => tools?.includes(tool) ?? true);
  // goose keeps a row for version 0 when everything is rolled back.
  const isEmptied = own.some(({ keys }) => [...keys.keys()].every((key) => key === '0'));
  return (isEmptied || neighbours.some(isListed)) && !changed.some(isListed);
}
