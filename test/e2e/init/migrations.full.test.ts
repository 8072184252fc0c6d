/** The plans that `init` writes, with the real tools from their registries and a real database. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';
import { writeFiles } from '../../support/tools/git/repository.ts';
import { apps, djangoIf, localKnex } from './apps.ts';
import { previewOf } from './preview.ts';

describe.skipIf(lacksPostgres("init's migrations"))('the plan that init writes', { timeout: 600_000 }, () => {
  it.each(apps)('migrates a preview with %s', async (_, files) => {
    const { exit, printed, password, tables } = await previewOf((folder) => writeFiles(folder, files));
    expect(exit, printed).toBe(0);
    expect(tables).toEqual({ preview: expect.arrayContaining(['plants']), main: [] });
    expect(printed).not.toContain(password);
    expect(printed).not.toContain('database not checked');
  });

  it('fails instead of migrating another PostgreSQL server', async () => {
    const other = await startPostgresSim();
    onTestFinished(() => other.stop());
    const connectionString = other.urlOf('main');
    const files = { ...localKnex, 'local.json': JSON.stringify({ connectionString }) };
    const { exit, printed } = await previewOf((folder) => writeFiles(folder, files));
    expect(exit).not.toBe(0);
    expect(printed).toContain('other than the one in DATABASE_URL');
    expect(await query(connectionString, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")).toEqual([]);
  });

  it('fails instead of migrating SQLite', async () => {
    const { exit, printed } = await previewOf((folder) => writeFiles(folder, djangoIf('os.path.exists("hosted")')));
    expect(exit).not.toBe(0);
    expect(printed).toContain('AssertionError: The settings did not select PostgreSQL');
  });
});
