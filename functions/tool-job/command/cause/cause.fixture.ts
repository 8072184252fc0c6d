import { expect } from 'vitest';
import { stackResult } from '../../../../shared/iac/jobs/outcome-codec.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { ToolFailure } from '../../../../shared/model/iac/tool-work.ts';
import { type PostgresSim, query } from '../../../../test/support/postgres/neon.ts';
import { openJobFixture } from '../../job.fixture.ts';
import { rowValue } from './refusal.fixture.ts';

export type Files = Readonly<Record<string, string>>;

/** Empties the database, and gives it a table `users` with one row. @returns its URL. */
export async function newDatabase(sim: PostgresSim): Promise<string> {
  const url = sim.urlOf('main');
  await query(url, 'DROP SCHEMA IF EXISTS public, drizzle, supabase_migrations CASCADE; CREATE SCHEMA public');
  await query(url, `CREATE TABLE users (email text, bio text); INSERT INTO users VALUES ('${rowValue}', NULL)`);
  return url;
}

/** Runs a line whose `migrations` is the folder `db`, and checks that the row's value is in the tool output at most. */
export async function migrate(files: Files, text: string, environment: Files, more: object = {}) {
  const jobs = openJobFixture();
  const work: CommandWork = {
    format: 1,
    tool: 'command',
    do: 'run',
    root: { path: '.' },
    source: await jobs.source(files),
    variables: {},
    secretVariables: [],
    environment: {},
    command: { text, environment },
    migrations: ['db'],
    outputs: {},
    mask: [],
    timeoutMs: 240_000,
    ...more,
  };
  const { toolOutput, ...result } = await jobs.run(work, stackResult);
  expect(JSON.stringify(result)).not.toContain('CANARY');
  return { ...(result as Partial<Omit<ToolFailure, 'did'>>), did: result.did, toolOutput };
}
