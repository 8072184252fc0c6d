import { createRequire } from 'node:module';
import { stackResult } from '../../../../shared/iac/jobs/outcome-codec.ts';
import type { CommandWork } from '../../../../shared/model/iac/command-work.ts';
import type { ToolOutcome } from '../../../../shared/model/iac/tool-work.ts';
import type { SchemaChange, SchemaRecord } from '../../../../shared/model/schema/difference.ts';
import { openJobFixture } from '../../job.fixture.ts';

const pg = createRequire(import.meta.url).resolve('pg');

/** A migration tool that nobody knows. It runs the statements in `SQL`, a JSON list, one by one on `URL`. */
const script = `
  const client = new (require('${pg}').Client)(process.env.URL);
  client.connect().then(async () => {
    for (const sql of JSON.parse(process.env.SQL)) await client.query(sql);
    await client.end();
  }).catch(() => process.exit(1))`;

export const sqlCommand = (url: string, statements: readonly string[], more = {}): CommandWork['command'] => ({
  text: ['node', '-e', script],
  environment: { URL: url, SQL: JSON.stringify(statements), ...more },
});

type Overrides = { readonly [Key in keyof CommandWork]?: CommandWork[Key] | undefined };

/** Runs a real job for a line with `migrations`. */
export async function runMigration(overrides: Overrides): Promise<ToolOutcome & { schema?: SchemaRecord }> {
  const jobs = openJobFixture();
  const work = {
    format: 1,
    tool: 'command',
    do: 'run',
    root: { path: '.' },
    source: await jobs.source({ 'migrations/1_a.sql': '' }),
    variables: {},
    secretVariables: [],
    environment: {},
    migrations: ['migrations'],
    outputs: {},
    mask: [],
    timeoutMs: 60_000,
    ...overrides,
  };
  return jobs.run(work as CommandWork, stackResult);
}

/** As in `dropped column users.legacy (3)`. */
export function spell(change: SchemaChange): string {
  const from = 'from' in change ? ` from ${change.from}` : '';
  const rest = 'to' in change ? ` to ${change.to}` : 'how' in change ? ` ${change.how}` : '';
  return `${change.is} ${change.kind} ${change.name}${from}${rest}${change.rows === undefined ? '' : ` (${change.rows})`}`;
}

export const spelled = ({ schema }: { schema?: SchemaRecord }): string[] | string | undefined =>
  schema?.is === 'read' ? schema.changes.map(spell) : schema?.why;
