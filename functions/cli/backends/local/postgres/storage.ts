import { assertNotMoved } from '../../../../../shared/store/moves/move-mark.ts';
import { Interrupted } from '../../../../queries/interrupted.ts';
import { resolveCheckout } from '../../../checkout/release.ts';
import type { Context } from '../../../model/context.ts';
import type { Session } from '../../../model/session.ts';
import { pollRun } from '../../../runs/poll-run.ts';
import { recordNames } from '../identity/records.ts';
import type { LocalStorage, StorageOptions } from '../state/local-storage.ts';
import { createStateFolder } from '../state/state-folder.ts';
import { startWorkers, type Workers } from '../workers/workers.ts';
import { leftoverFolderError } from './leftover-folder.ts';
import { openState } from './open.ts';
import { attendedUntil } from './run-claim.ts';
import { startRunner } from './runner.ts';

/** The state in PostgreSQL. Each call of `write` is a runner of its own, with its own queues and workers. */
export function createPostgresStorage(url: string, options: StorageOptions, context: Context): LocalStorage {
  let hasWarned = false;
  const read: LocalStorage['read'] = async (use) => {
    const { store, close } = await openState(url, 'read', context);
    try {
      return await use(store);
    } finally {
      await close();
    }
  };
  return {
    async read(use) {
      const leftover = await leftoverFolderError(context.cwd, options.stateDir);
      if (leftover && !hasWarned) context.reporter.note(`${leftover.message} This shows only the database.`);
      hasWarned = true;
      return read(use);
    },
    isAttended: async (store, run) => (await attendedUntil(store, run)) >= store.clock.now(),
    async write(gitFolder, use) {
      if (options.stored?.refusal && !context.readOnly) throw options.stored.refusal;
      const leftover = await leftoverFolderError(context.cwd, options.stateDir);
      if (leftover) {
        // If the state has moved to that folder, its error would suggest deleting the only ledger.
        const { repository } = await resolveCheckout(context.cwd, context.environment);
        await read((store) => assertNotMoved(store.table, options.stored?.id ?? repository.id));
        throw leftover;
      }
      const { store, side, keys, close } = await openState(url, 'write', context);
      const runner = startRunner(store, gitFolder, context);
      let workers: Workers | undefined;
      let failure: unknown;
      function current(): Session {
        const error = failure ?? runner.failure();
        if (error !== undefined) throw error;
        const started = workers && { workers: { ports: workers.ports, isolate: runner.isolate } };
        return { store: runner.store, holds: true, since: 0, runner, ...started };
      }
      const onError = (error: unknown): void => {
        failure ??= error;
      };
      try {
        if (options.stored?.names) await recordNames(store, options.stored.id, options.stored.names);
        // It holds the tools' download cache, and the user's values for `aws-sm://` and `ssm://`.
        const folder = createStateFolder(context.cwd, options.stateDir, false);
        const workerOptions = { ...options, folder, gitFolder, postgres: { url, side, keys } };
        workers = await startWorkers(runner.store, workerOptions, context, { onError, skipsBacklog: () => true });
        const result = await use({ current });
        // A run that this runner took up on the way must not be cut off.
        const polling = { progress: context.reporter.progress, signal: context.signal };
        for (const id of runner.claimed()) await pollRun({ current }, id, polling);
        await workers.drain();
        return result;
      } catch (error) {
        throw error instanceof Interrupted ? withRunnerHint(error) : error;
      } finally {
        context.reporter.progress.clear();
        await Promise.resolve(workers?.stop()).finally(runner.close).finally(close);
      }
    },
  };
}

function withRunnerHint(error: Interrupted): Interrupted {
  if (error.advice.length > 0 || error.run === undefined) return error;
  return new Interrupted(
    error.run,
    'The next command for this scope and environment finishes or cancels the run, on any machine.',
    { verb: 'cancel', run: error.run, to: 'abandon it now' },
  );
}
