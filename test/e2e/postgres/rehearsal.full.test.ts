import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { demo } from '../../../infra/simulator/seed.ts';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';
import { ways } from '../ui/ways.ts';

const plan = `version: 1
providers: { neon: { project: ${demo.neonProject} } }
changes:
  - id: migrate
    adapter: command
    op: run
    run: node migrate.mjs
    env: { DATABASE_URL: { secret: env://DATABASE_URL }, SECRET_KEY: { secret: env://SECRET_KEY } }
    connects_to: DATABASE_URL
    migrations: sql
`;

/** It prints its variables in reverse too, which no mask would hide. */
const script = `import { readFileSync } from 'node:fs';
import pg from ${JSON.stringify(import.meta.resolve('pg'))};
const { DATABASE_URL, SECRET_KEY } = process.env;
console.log(DATABASE_URL, SECRET_KEY);
console.log([...JSON.stringify(process.env)].reverse().join(''));
const client = new pg.Client(DATABASE_URL);
await client.connect();
await client.query(readFileSync('sql/1_users.sql', 'utf8'));
await client.end();
`;

const files = {
  'migrate.mjs': script,
  'sql/1_users.sql': 'ALTER TABLE users DROP COLUMN legacy, ALTER COLUMN email SET NOT NULL;',
};
/** The terminal wraps its lines. */
const textOf = ({ stdout, stderr }: { stdout: string; stderr: string }): string =>
  `${stdout} ${stderr}`.replace(/\s+/g, ' ');
const reversed = (text: string): string => [...text].reverse().join('');

describe.skipIf(lacksPostgres('the rehearsal'))('a rehearsal on real PostgreSQL', () => {
  async function open(name: keyof typeof ways) {
    const sim = await startPostgresSim({ tcp: true });
    onTestFinished(() => sim.stop());
    const url = sim.urlOf('main');
    await query(
      url,
      "CREATE TABLE users AS SELECT n, nullif(n, 7) AS email, 'x' AS legacy FROM generate_series(1, 500) n",
    );
    await query(url, 'ANALYZE users');
    const secrets = { DATABASE_URL: url, SECRET_KEY: 'canary-of-the-framework', NEON_API_KEY: 'canary-neon-key' };
    const way = await ways[name]({ sim, secrets, policy: { commands: { rehearse: true } } });
    const columns = () => query(url, "SELECT count(*)::int FROM information_schema.columns WHERE table_name = 'users'");
    const branches = () => sim.stateOf('neon').projects.flatMap((project) => project.branches.map((one) => one.name));
    return { way, url, secrets, columns, branches };
  }

  it.each(Object.keys(ways) as (keyof typeof ways)[])(
    'stops a migration that production’s rows refuse, and shows the loss once they are corrected, with %s',
    async (name) => {
      const { way, url, secrets, columns, branches } = await open(name);
      const before = branches();
      const failed = await way.merge('Require an e-mail address', plan, files);
      expect(failed.exit, textOf(failed)).toBe(1);
      const [, run = ''] = /run retry ([0-9a-f]+)/.exec(textOf(failed)) ?? [];
      expect(textOf(failed)).toMatch(/production is unchanged\..*23502/);
      expect([await columns(), branches()]).toEqual([[3], before]);

      const { stdout: output } = await way.run('run', 'output', run, 'migrate');
      expect(output).toContain('contains null values');
      expect(output).toContain(reversed('withheld-during-the-rehearsal'));
      const { host, password } = new URL(url);
      for (const text of [host, password, secrets.SECRET_KEY, secrets.NEON_API_KEY])
        expect(output).not.toContain(reversed(text));
      const [, ofCopy = ''] = /_owner:([^@]+)@/.exec(reversed(output)) ?? [];
      expect(ofCopy).not.toBe('');
      expect(output).not.toContain(ofCopy);

      await query(url, 'UPDATE users SET email = n');
      const asked = await way.run('run', 'retry', run);
      expect(textOf(asked)).toMatch(/drops `?users\.legacy`?, about 500 rows/);
      expect([await columns(), branches()]).toEqual([[3], before]);

      const [, digest = ''] = /approve ([0-9a-f]+)/.exec(textOf(asked)) ?? [];
      const writes = way.sim.writes({ provider: 'neon' }).length;
      expect(await way.run('approve', digest)).toMatchObject({ exit: 0 });
      expect(await columns()).toEqual([2]);
      expect(way.sim.writes({ provider: 'neon' })).toHaveLength(writes);
    },
  );

  it('runs no uncommitted file and nothing with --sim, and a hotfix gets past a failure [SEC-1147]', async () => {
    const { way } = await open('a state folder');
    const failed = await way.merge('Require an e-mail address', plan, files);
    const [, run = ''] = /run hotfix ([0-9a-f]+)/.exec(textOf(failed)) ?? [];
    const writes = way.sim.writes({ provider: 'neon' }).length;
    expect(textOf(await way.run('run', 'hotfix', run, '--reason', 'urgent'))).toContain('a hotfix skips the rehearsal');
    expect(textOf(await way.run('apply', '--env', 'production', '--sim'))).toContain('simulated run');
    writeFileSync(join(way.folder, 'migrate.mjs'), `${script}// edited\n`);
    expect(textOf(await way.run('apply', '--env', 'production'))).toContain('uses uncommitted files');
    expect(way.sim.writes({ provider: 'neon' })).toHaveLength(writes);
  });
});
