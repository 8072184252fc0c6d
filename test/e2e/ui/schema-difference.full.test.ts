/** A schema difference on its way from a real job to the receipt, wherever the state is. */
import { expect, onTestFinished, test } from 'vitest';
import { lacksPostgres, query } from '../../support/postgres/neon.ts';
import { ownerPassword, startStateServer } from '../../support/postgres/state-server.ts';
import { ways } from './ways.ts';

const migrate = {
  id: 'migrate',
  adapter: 'command',
  op: 'run',
  environments: ['production'],
  run: 'for file in sql/*.sql; do psql "$DATABASE_URL" -Xq -v ON_ERROR_STOP=1 -f "$file"; done',
  migrations: ['sql'],
  env: { DATABASE_URL: { secret: 'env://DATABASE_URL' } },
};
const step = {
  id: 'check',
  adapter: 'manual',
  op: 'step',
  environments: ['production'],
  title: 'Check',
  instructions: 'Look.',
};
const planOf = (...changes: object[]): string => JSON.stringify({ version: 1, changes });

test.skipIf(lacksPostgres('schema differences in receipts')).each(Object.keys(ways) as (keyof typeof ways)[])(
  'a receipt has the difference of an earlier round, and that of a failed command, with %s',
  { timeout: 600_000 },
  async (name) => {
    const server = await startStateServer();
    onTestFinished(() => server.close());
    const url = await server.createDatabase();
    await query(url, 'CREATE TABLE users AS SELECT id, id AS legacy, id AS fax FROM generate_series(1, 50000) id');
    const way = await ways[name]({ secrets: { DATABASE_URL: url }, path: String(process.env['PATH']) });
    async function approve(): Promise<string> {
      const ui = await way.openConsole();
      const run = (await ui.get('runs'))[0]?.run ?? '';
      await ui.post('approve', { digest: (await ui.get('run', { run })).digest ?? '' });
      return run;
    }
    async function receiptOf(run: string): Promise<unknown> {
      const { stdout } = await way.run('run', 'receipt', run, '--json');
      expect(stdout).not.toMatch(new RegExp(`CANARY|${ownerPassword}`));
      return JSON.parse(stdout);
    }
    const lossOf = (column: string) => ({ is: 'dropped', kind: 'column', name: `users.${column}`, rows: 50_000 });

    const first = "ALTER TABLE users DROP IF EXISTS legacy, ALTER id SET DEFAULT length('CANARY')";
    await way.merge('Drop a column', planOf(migrate, { ...step, depends_on: ['migrate'] }), { 'sql/1_a.sql': first });
    const waiting = await approve();
    expect(await way.run('run', 'confirm', 'check', '--env', 'production')).toMatchObject({ exit: 0 });
    const changes = [lossOf('legacy'), { is: 'altered', name: 'users.id', how: 'default' }];
    expect(await receiptOf(waiting)).toMatchObject({
      receipt: { status: 'complete', lines: [{ status: 'unchanged', schema: { changes } }, { id: 'check' }] },
    });

    const second = 'ALTER TABLE users DROP fax; SELECT 1 / 0';
    await way.merge('Drop another', planOf(migrate), { 'sql/2_b.sql': second });
    expect(await receiptOf(await approve())).toMatchObject({
      receipt: { status: 'failed', lines: [{ status: 'failed', schema: { changes: [lossOf('fax')] } }] },
    });
  },
);
