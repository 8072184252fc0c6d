import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { lacksPostgres, type PostgresSim, query, startPostgresSim } from '../../../../test/support/postgres/neon.ts';
import { runMigration, spelled, sqlCommand } from './schema.fixture.ts';

describe.skipIf(lacksPostgres('the schema difference'))('a job with `migrations`', () => {
  let sim: PostgresSim;
  beforeAll(async () => {
    sim = await startPostgresSim();
  });
  afterAll(() => sim.stop());

  test('records what any tool did, with the losses first', async () => {
    const url = sim.urlOf('main');
    await query(url, 'CREATE TABLE users AS SELECT id, id AS legacy, id AS mail FROM generate_series(1, 50000) id');
    const sql = ['ALTER TABLE users RENAME mail TO email', 'ALTER TABLE users DROP legacy', 'CREATE TABLE posts ()'];
    expect(spelled(await runMigration({ command: sqlCommand(url, sql) }))).toEqual([
      'dropped column users.legacy (50000)',
      'renamed column users.email from users.mail (50000)',
      'added table posts',
    ]);
  });
});
