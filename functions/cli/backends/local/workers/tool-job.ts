/** Entry point of a local tool job. Its bucket is the state database. */

import { text } from 'node:stream/consumers';
import { sideVariable, spareVariable } from '../../../../../shared/iac/jobs/job-environment.ts';
import { systemClock } from '../../../../../shared/platform/clock.ts';
import { openDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteObjects } from '../../../../../shared/platform/sqlite/objects.ts';
import type { Clock } from '../../../../../shared/ports/clock.ts';
import type { Objects } from '../../../../../shared/ports/objects.ts';
import type { StoreSide } from '../../../../../shared/table/side.ts';
import { startJob } from '../../../../tool-job/start-job.ts';

/** Names the token of each mailbox that the job writes to, so that the CLI can wake its line at once. */
const announcing = (objects: Objects): Objects => ({
  ...objects,
  async put(key, body, when) {
    const result = await objects.put(key, body, when);
    // The line's next poll finds an `exit`, which matters only if there is no result.
    if (!key.endsWith('/exit')) process.stderr.write(`${key.split('/')[2]}\n`);
    return result;
  },
});

/** The mailbox is in PostgreSQL, so that the next runner can tell what a killed runner's job did (P9). */
async function openShared(url: string, environment: NodeJS.ProcessEnv): Promise<Objects & { readonly clock: Clock }> {
  const [{ openPostgres }, { postgresObjects }] = await Promise.all([
    import('../../../../../shared/platform/postgres/database.ts'),
    import('../../../../../shared/platform/postgres/objects.ts'),
  ]);
  const database = await openPostgres(url, { access: 'write' });
  return { ...announcing(postgresObjects(database, environment[sideVariable] as StoreSide)), clock: database.clock };
}

// A job must outlive the CLI long enough to stop its tool.
process.stderr.on('error', () => undefined);
if (process.env[spareVariable] !== undefined) {
  const variables = await text(process.stdin);
  if (variables === '') process.exit();
  Object.assign(process.env, JSON.parse(variables));
}
const isShared = process.env[sideVariable] !== undefined;
await startJob(
  isShared ? openShared : (file) => announcing(sqliteObjects(openDatabase(file), systemClock)),
  { listMs: isShared ? 100 : 20, lingerMs: 3_000 },
  (token, event) => process.stderr.write(`${token} ${JSON.stringify(event)}\n`),
);
