/** A production environment that rehearses, for tests that inspect more than a scenario file can. */
import { join } from 'node:path';
import type { Step } from './options.ts';
import { readScenario } from './scenario.ts';

export const rehearsing = readScenario(join(import.meta.dirname, 'migrations/rehearsal.yaml'));

export const [migrate] = rehearsing.plan as [{ readonly env: object }];

export const dropsColumn = {
  migrates: [{ drops: ['users.legacy'], adds: [], rows: 50_000, skipped: [], listed: [] }],
} as Step;

export const mergeMigration = { main: true, files: { 'sql/1_a.sql': 'a' } } as Step;

/** The only writes to a provider that may come before an approval. */
export const copyWrites = ['POST /**/branches', 'POST /**/reset_password', 'DELETE /**/branches/*'];
