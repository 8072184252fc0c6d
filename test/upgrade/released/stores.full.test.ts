/** Today's CLI goes on from the state that a release left in a folder and in PostgreSQL. See `record-stores.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, onTestFinished, test } from 'vitest';
import { formatStateSecret, parseStateSecret } from '../../../functions/cli/checkout/state-secret.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { lacksPostgres } from '../../support/postgres/neon.ts';
import { type StateServer, startStateServer } from '../../support/postgres/state-server.ts';
import { interrupted } from './cli-story.ts';
import { type Pending, recordedCaller } from './recorded-caller.ts';
import { acceptingPlansOf } from './recorded-terraform.ts';
import { releases } from './release-folder.ts';
import { startStateBackend } from './state-backend.ts';

type Role = 'preview' | 'production';
interface Recorded {
  readonly pending: Pending;
  readonly terraform: string;
  readonly secrets?: Record<Role, string>;
}

let server: StateServer | undefined;
afterAll(() => server?.close());

/** Restores the dump and its roles, and returns their secrets with the new address. Lockkeeper takes its time from the database. */
async function restoreDatabase(dump: string, secrets: Record<Role, string>, shift: number) {
  server ??= await startStateServer();
  const url = await server.createDatabase();
  const { port, pathname } = new URL(url);
  const moved = { ...secrets };
  for (const role of ['preview', 'production'] as const) {
    const secret = parseStateSecret(secrets[role], role);
    const login = Object.assign(new URL(secret.url), { port, pathname });
    await server.sql(`DO $$ BEGIN CREATE ROLE "${login.username}" LOGIN PASSWORD '${login.password}';
      EXCEPTION WHEN duplicate_object THEN NULL; END $$`);
    moved[role] = formatStateSecret({ ...secret, url: login.href });
  }
  await server.sql(dump, url);
  await server.sql(
    `ALTER FUNCTION pg_catalog.clock_timestamp RENAME TO real_timestamp;
     CREATE FUNCTION pg_catalog.clock_timestamp() RETURNS timestamptz LANGUAGE sql
       AS $$ SELECT pg_catalog.real_timestamp() + interval '${shift} milliseconds' $$`,
    url,
  );
  return moved;
}

const complete = { exit: 0, document: { receipt: { status: 'complete' } } };

describe.each(releases)('state of %s', (_version, folder) => {
  describe.for(['folder', 'postgres'])('in %s', (store) => {
    const lacksStore = store === 'postgres' && lacksPostgres('state of a release');

    async function upgraded(role: Role, minutes?: number) {
      const { me, recorded, shift } = await recordedCaller<Recorded>(folder, `${store}.tar.gz`, minutes);
      const read = (path: string): string => readFileSync(join(me.folder, path), 'utf8');
      const secrets = recorded.secrets && (await restoreDatabase(read('state.sql'), recorded.secrets, shift));
      if (secrets) me.environment['LOCKKEEPER_STATE'] = secrets[role];
      me.environment['PATH'] = `${join(me.folder, 'tools')}:${process.env['PATH']}`;
      if (role === 'production' && isInstalled('terraform')) {
        const backend = await startStateBackend(me.folder, acceptingPlansOf(recorded.terraform));
        onTestFinished(backend.stop);
        Object.assign(me.environment, { PATH: backend.PATH, CHECKPOINT_DISABLE: '1' });
      }
      const run = (line: string) => me.json(...line.split(' '));
      return {
        me,
        run,
        recorded,
        logged: () => read('commands.log').trim().split('\n'),
        size: () => JSON.parse(read('terraform.tfstate')).resources[0].instances[0].attributes.input.value,
        /** The command must ask for approval. */
        approved: async (line: string) => run(`approve ${(await run(line)).document['digest']}`),
      };
    }

    const withStore = test.skipIf(lacksStore);
    const withTerraform = test.skipIf(lacksStore || !isInstalled('terraform'));

    withTerraform('a pending approval applies its saved plan, and extends the receipt chain', async () => {
      const { me, run, recorded, size } = await upgraded('production');
      expect(size()).toBe('large');
      expect(await run(`approve ${recorded.pending.digest}`)).toMatchObject({
        exit: 0,
        document: { receipt: { run: recorded.pending.run, status: 'complete' } },
      });
      expect(size()).toBe('huge');
      expect(await me.run('receipt', '--env', 'production', '--export', 'csv')).toMatchObject({
        exit: 0,
        stdout: expect.stringMatching(/^"time",.*\r\n(?:.*,"verified",.*\r\n){3,}$/),
      });
    });

    withTerraform('a rollback finds its target', async () => {
      const { run, recorded, approved, size } = await upgraded('production');
      // The rollback's hold would make the pending run plan again, and compete for the lease.
      await run(`run cancel ${recorded.pending.run}`);
      const ended = await approved('rollback --env production');
      expect(ended, ended.stdout).toMatchObject(complete);
      expect(size()).toBe('small');
    });

    withStore('an encrypted output decrypts', async () => {
      const { me, run, logged } = await upgraded('preview');
      const check = ['--with', 'PASSWORD=login.password', '--', 'sh', '-c', 'test "$PASSWORD" = PR-1-CANARY'];
      expect(await me.run('exec', '--pr', '1', ...check)).toMatchObject({ exit: 0 });
      expect(await run('destroy --pr 1')).toMatchObject(complete);
      expect(logged()).toEqual(['removed PR-1-CANARY']);
    });

    withStore('an interrupted run is finished', async () => {
      const { run, logged } = await upgraded('preview');
      expect(await run(`apply ${interrupted}`)).toMatchObject(complete);
      expect(await run(`destroy ${interrupted}`)).toMatchObject(complete);
      expect(logged()).toContain('removed PR-2-CANARY');
    });

    withStore('a hold still holds, until it is lifted', async () => {
      const { me, run, logged } = await upgraded('preview');
      me.plan(readFileSync(join(me.folder, 'release.plan.yaml'), 'utf8').replace('deployed', 'released'));
      me.git('commit', '--quiet', '--all', '--message', 'Change the command');
      expect(await run('apply --env held')).toMatchObject({ exit: 2, document: { receipt: { status: 'awaiting' } } });
      expect(await run('env unhold held')).toMatchObject({ exit: 0 });
      expect(await run('apply --env held')).toMatchObject(complete);
      expect(logged()).toContain('released held');
    });

    withStore('a soak lasts its hour, and then ends', async () => {
      const early = await upgraded('preview');
      expect(await early.run('apply --env live')).toMatchObject({ document: { error: { code: 'PROMOTION_PENDING' } } });
      const { run, logged } = await upgraded('preview', 70);
      expect(await run('apply --env live')).toMatchObject(complete);
      expect(logged()).toEqual(['deployed live']);
    });
  });
});
