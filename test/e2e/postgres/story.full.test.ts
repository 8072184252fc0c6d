/** One pull request from its opening to production, with real databases and a real migration tool. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { VercelProject } from '../../../infra/simulator/vercel/state.ts';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';
import { installationHost, localHost } from './hosts.ts';
import { migration, planWith, shop } from './shop.ts';

const columns = (url: string): Promise<unknown[]> =>
  query(
    url,
    "SELECT table_name || '.' || column_name FROM information_schema.columns WHERE table_name IN ('customers', 'products', 'orders') ORDER BY 1",
  );
const names = (url: string, table: string): Promise<unknown[]> => query(url, `SELECT name FROM ${table} ORDER BY 1`);

describe.skipIf(lacksPostgres('the PostgreSQL story'))('the PostgreSQL story', () => {
  it.each([
    ['with the local CLI', localHost],
    ['on the emulated installation', installationHost],
  ])('%s', { timeout: 600_000 }, async (_where, openHost) => {
    const sim = await startPostgresSim();
    onTestFinished(() => sim.stop());
    sim.control.set({ vercel: { outcome: 'READY' } });
    sim.control.edit('vercel.project', { autoAssignCustomDomains: false });
    const production = sim.urlOf('main');
    await query(production, "CREATE TABLE customers AS SELECT 'kim' AS name");
    const host = await openHost(sim, shop);

    const vercel = (): VercelProject | undefined => sim.state().vercel.projects[0];
    const variable = (): string | undefined => vercel()?.variables.find(({ key }) => key === 'DATABASE_URL')?.value;
    const liveCommit = (): string | undefined => vercel()?.deployments.find(({ id }) => id === vercel()?.live)?.sha;
    async function expectProductionUntouched(): Promise<void> {
      expect(await query(production, "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")).toEqual([
        'customers',
      ]);
      expect([await names(production, 'customers'), liveCommit()]).toEqual([['kim'], undefined]);
    }

    // Opening the pull request migrates and seeds a copy of production.
    const opened = await host.push({
      ...migration('1700000000000_sketch', 'unfinished'),
      ...migration('1700000000001_products', 'CREATE TABLE products (name text)'),
    });
    expect(opened.text).toMatch(/did not apply\s+\S+sketch\S+,\s+according/);
    expect(opened, opened.text).toMatchObject({ status: 'complete', lines: { migrate: 'applied', seed: 'applied' } });
    const first = String(variable());
    expect([await names(first, 'customers'), await names(first, 'products')]).toEqual([['kim'], ['sample']]);
    const intruder = Object.assign(new URL(production), { password: new URL(first).password });
    await expect(query(intruder.href, 'SELECT 1')).rejects.toThrow('password authentication failed');
    await expectProductionUntouched();

    // A second migration keeps the data, and does not seed again. Nor does removing the file that the tool skipped.
    const second = await host.push({
      ...migration('1700000000000_sketch', null),
      ...migration('1700000000002_price', 'ALTER TABLE products ADD price integer'),
    });
    expect(second, second.text).toMatchObject({ status: 'complete', lines: { migrate: 'applied', seed: 'unchanged' } });
    const migrated = ['customers.name', 'products.name', 'products.price'];
    expect([variable(), await columns(first), await names(first, 'products')]).toEqual([first, migrated, ['sample']]);

    // A third fails with PostgreSQL's message, and the preview keeps working.
    const third = await host.push(migration('1700000000003_orders', 'CREATE TABLE orders (total no_such_type)'));
    expect(third, third.text).toMatchObject({ status: 'failed', lines: { migrate: 'failed' } });
    const [, suggested = ''] = /`lockkeeper (run output [^`]+)`/.exec(third.text) ?? [];
    const output = await host.follow(suggested.split(' '));
    expect(output).toMatch(/no_such_type\W* does not exist/);
    expect([variable(), await columns(first), await names(first, 'products')]).toEqual([first, migrated, ['sample']]);
    await expectProductionUntouched();

    // The fix comes with a reset, so everything runs again on a fresh copy.
    await query(first, "INSERT INTO products VALUES ('typed by a reviewer')");
    const fixed = await host.push({
      ...migration('1700000000003_orders', 'CREATE TABLE orders (total integer)'),
      'release.plan.yaml': planWith(', reset_on: 1'),
    });
    expect(fixed, fixed.text).toMatchObject({ status: 'complete', lines: { migrate: 'applied', seed: 'applied' } });
    expect(new URL(String(variable())).search).toBe(new URL(first).search);
    expect(await names(String(variable()), 'products')).toEqual(['sample']);

    // The tool would skip an edited migration. The data stays while production's table lists it, which git cannot show.
    await query(production, "CREATE TABLE pgmigrations (id, name, run_on) AS VALUES (1, '1700000000002_price', now())");
    const kept = await host.push(migration('1700000000002_price', 'ALTER TABLE products ADD price bigint'));
    expect(kept, kept.text).toMatchObject({ status: 'failed', lines: { db: 'unchanged' } });
    expect(kept.text).toMatch(/entry\s+for\s+\S+price/);
    await query(production, 'DROP TABLE pgmigrations');

    // Otherwise the database is rebuilt.
    const edited = await host.push(migration('1700000000002_price', 'ALTER TABLE products ADD price numeric'));
    expect(edited, edited.text).toMatchObject({ status: 'complete', lines: { db: 'applied', seed: 'applied' } });
    const preview = String(variable());
    expect(await query(preview, 'SELECT pg_typeof(price)::text FROM products')).toEqual(['numeric']);
    const complete = ['customers.name', 'orders.total', 'products.name', 'products.price'];
    expect([await columns(preview), await names(preview, 'products')]).toEqual([complete, ['sample']]);
    expect(new URL(preview).password).not.toBe(new URL(production).password);

    // A migration that was rolled back by hand can be edited without losing the data.
    await query(preview, "DROP TABLE orders; DELETE FROM pgmigrations WHERE name LIKE '%orders'");
    const redone = await host.push(migration('1700000000003_orders', 'CREATE TABLE orders AS SELECT 7 AS total'));
    expect(redone, redone.text).toMatchObject({ status: 'complete', lines: { db: 'unchanged', migrate: 'applied' } });
    expect(await query(preview, 'SELECT total FROM orders')).toEqual([7]);

    // The merge changes nothing until someone approves.
    const merged = await host.merge();
    expect(merged.status, merged.text).toBe('awaiting');
    await expectProductionUntouched();

    const approved = await host.approve();
    expect(approved, approved.text).toMatchObject({ status: 'complete', lines: { release: 'applied' } });
    expect([await columns(production), await names(production, 'products')]).toEqual([complete, []]);
    expect(await names(production, 'pgmigrations')).toHaveLength(3);
    expect(liveCommit()).toBe(merged.sha);

    // Closing removes the preview and leaves production.
    const closed = await host.close();
    expect(closed.status, closed.text).toBe('complete');
    await expect(query(preview, 'SELECT 1')).rejects.toThrow('ENOENT');
    expect([variable(), await names(production, 'customers')]).toEqual([undefined, ['kim']]);

    const traces = output + (await host.traces());
    expect([first, preview, production].filter((url) => traces.includes(new URL(url).password))).toEqual([]);
  });
});
