/** Reads the catalog before and after a command. Nothing here throws, and no connection is open while the command runs. */

import { orUndefined } from '../../../../shared/errors/error.ts';
import type { SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { SchemaChange, SchemaRecord, UnreadSchema } from '../../../../shared/model/schema/difference.ts';
import type { Before } from '../../../../shared/platform/postgres/catalog/snapshot.ts';
import type { JobContext } from '../../driver/driver.ts';
import { wasKilled } from '../../process/run-step.ts';
import type { ToolExit } from '../../process/run-tool.ts';
import { runsSchemaTool } from '../history/migrated-url.ts';
import { capChanges } from './cap.ts';
import { compareCatalogs } from './compare.ts';
import { reasonOf } from './reasons.ts';
import { databaseUrls, hasOtherDatabase, type NamedUrl } from './urls.ts';

type Job = JobContext<CommandWork>;

/** Call it once the log knows the command's sensitive outputs. */
type ReadDifference = (end: ToolExit, durationMs: number) => Promise<{ readonly schema?: SchemaRecord }>;

interface Watched extends NamedUrl {
  readonly before: Before;
}

/** For all of a line's databases, once before the command and once after it. */
const timeoutMs = 10_000;

const unread = (why: string): UnreadSchema => ({ is: 'unread', why });

const withoutUrl = unread(
  'Lockkeeper reads only PostgreSQL, and `env` has no such URL; if it has the parts of one, name the host’s variable in `connects_to`',
);

export async function watchSchema(job: Job, tree: SourceTree): Promise<ReadDifference> {
  const { work } = job;
  const urls = orUndefined(() => watchedUrls(work, tree));
  if (!urls) return async () => ({});
  const watched = await readStart(job, urls);
  return async (end, durationMs) => {
    if (end.end === 'missing') return {};
    // Its last statement may still be running, and whoever stopped it is waiting.
    const isInterrupted = end.end !== 'exited' || wasKilled(end);
    const schema =
      'why' in watched
        ? watched
        : isInterrupted
          ? unread('the command was interrupted')
          : await readEnd(job, watched, durationMs);
    return work.migrations || (schema.is === 'read' && schema.changes.length > 0) ? { schema } : {};
  };
}

/** Undefined if the line has nothing to do with a schema in PostgreSQL. */
function watchedUrls(work: CommandWork, tree: SourceTree): NamedUrl[] | undefined {
  const urls = databaseUrls(work);
  if (urls.length === 0) return work.migrations && !hasOtherDatabase(work) ? [] : undefined;
  return work.migrations || work.connectsTo || runsSchemaTool(work, tree) ? urls : undefined;
}

/** Most jobs need neither the driver nor TLS. */
const loadDriver = () =>
  Promise.all([import('../../../../shared/platform/postgres/catalog/snapshot.ts'), import('../history/address.ts')]);

/** One snapshot for each database. A URL that cannot be read may lead to the one that matters, so it spoils the rest. */
async function readStart(job: Job, urls: readonly NamedUrl[]): Promise<Watched[] | UnreadSchema> {
  if (urls.length === 0) return withoutUrl;
  const signal = AbortSignal.any([job.ending, AbortSignal.timeout(timeoutMs)]);
  const watched: Watched[] = [];
  for (const { variable, url } of urls) {
    try {
      const [{ readBefore }, { addressFor }] = await loadDriver();
      const known = watched.map(({ before }) => before);
      const before = await readBefore(addressFor(job, url), signal, known);
      if (!known.includes(before)) watched.push({ variable, url, before });
    } catch (error) {
      const why = reasonOf(error, signal);
      if (urls.length === 1) return unread(why);
      return unread(`for \`${variable}\`, ${why}; if the command does not use it, name the others in \`connects_to\``);
    }
  }
  const primaries = watched.filter(({ before }) => !before.isReplica);
  return primaries.length > 0 ? primaries : unread('the URL leads to a read replica');
}

async function readEnd(job: Job, watched: readonly Watched[], durationMs: number): Promise<SchemaRecord> {
  const signal = AbortSignal.any([job.ending, AbortSignal.timeout(timeoutMs)]);
  try {
    const [{ readAfter }, { addressFor }] = await loadDriver();
    const databases = new Map<string, { variable: string; changes: SchemaChange[] }>();
    for (const { variable, url, before } of watched) {
      const after = await readAfter(addressFor(job, url), signal, before);
      // Only now can the server tell that two URLs lead to one database, if the command created it.
      const identity = before.identity ?? after.identity;
      if (identity && !databases.has(identity))
        databases.set(identity, { variable, changes: compareCatalogs(before, after, job.log.maskValue) });
    }
    if (databases.size === 0) return unread('the database does not exist');
    const all = [...databases.values()].flatMap(({ variable, changes }) =>
      databases.size > 1 ? changes.map((change) => ({ ...change, name: `${variable}:${change.name}` })) : changes,
    );
    return { is: 'read', ...capChanges(all), durationMs: Math.round(durationMs) };
  } catch (error) {
    return unread(reasonOf(error, signal));
  }
}
