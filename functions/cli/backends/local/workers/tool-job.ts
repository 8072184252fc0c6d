/** Entry point of a local tool job. Its bucket is the state database. */
import { systemClock } from '../../../../../shared/platform/clock.ts';
import { openDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteObjects } from '../../../../../shared/platform/sqlite/objects.ts';
import { startJob } from '../../../../tool-job/start-job.ts';

await startJob((file) => sqliteObjects(openDatabase(file), systemClock));
