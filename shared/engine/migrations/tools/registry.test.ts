import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import { listMigrations } from '../listing/list.ts';
import { historyTables, identifyTools } from './registry.ts';

const journal = (...tags: string[]) => JSON.stringify({ entries: tags.map((tag, when) => ({ tag, when })) });

test.each<[Record<string, string>, string[]]>([
  [{ 'm/a.sql': '', 'm/meta/_journal.json': journal('a') }, ['drizzle']],
  [{ 'm/a.sql': '', 'm/meta/_journal.json': journal('missing') }, ['drizzle']],
  [{ 'm/1_a.sql': '-- +goose Up' }, ['goose']],
  [{ 'm/1_a.sql': '-- migrate:up' }, ['rails']],
  [{ 'm/a.py': 'revision = "a"\ndown_revision = None' }, ['alembic']],
  [{ 'm/0001_a.py': 'class Migration(Base):' }, ['alembic', 'django']],
  [{ 'm/1_a/migration.sql': '' }, ['drizzle', 'prisma']],
  [{ 'supabase/migrations/1_a.sql': '' }, ['supabase']],
  [{ 'm/1_a.sql': '' }, ['knex', 'node-pg-migrate', 'supabase']],
  [{ 'm/README.md': '' }, []],
])('a line with %j may use the tools whose tables are %j', (texts, tables) => {
  const files = Object.entries(texts).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  const [tree, declared] = [sourceTree({ files, gaps: [] }), Object.keys(texts)];
  const tools = identifyTools(tree, declared, listMigrations(tree, declared));
  expect(tools.map(({ table }) => table?.shape.tool)).toEqual(tables);
});

test('each kind of table keeps the name that released records have in their digests', () => {
  const released = 'alembic django drizzle goose knex kysely node-pg-migrate other prisma rails supabase'.split(' ');
  expect(historyTables.map(({ shape }) => shape.tool)).toEqual(expect.arrayContaining(released));
});

test('tools with one kind of table share its shape, so that the job reads it once', () => {
  const shapes = [...new Set(historyTables.map(({ shape }) => shape))];
  expect(new Set(shapes.map(({ tool }) => tool)).size).toBe(shapes.length);
});
