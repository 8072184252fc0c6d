/** The example `helm-neon` on the emulated installation, with a real database and a real API server. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { hasCluster, testCluster, uniqueName } from '../../support/kubernetes/cluster.ts';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';
import { type Files, installationHost } from '../postgres/hosts.ts';
import { shop } from '../postgres/shop.ts';

const example = join(import.meta.dirname, '../../../docs/examples/helm-neon');

/** The example's files with namespaces of this test's own, and an app that has a migration tool. */
function repository(prefix: string): Files {
  const read = (path: string): string => readFileSync(join(example, path), 'utf8');
  return Object.fromEntries([
    ...globSync('**/*.yaml', { cwd: example }).map((path) => [path, read(path).replaceAll(/\bshop-/g, `${prefix}-`)]),
    ...['package.json', 'package-lock.json', '.npmrc'].map((path) => [path, shop[`apps/web/${path}`]]),
  ]);
}

const migration = (number: number, sql: string): Files => ({
  [`migrations/170000000000${number}_step.sql`]: `-- Up Migration\n${sql};\n`,
});

it.skipIf(!hasCluster() || lacksPostgres('the Helm example'))(
  'a pull request gets a migrated branch and a release, until it closes',
  async () => {
    const { api, kubeconfig, login, simulateNodes } = await testCluster();
    const prefix = uniqueName('shop');
    onTestFinished(simulateNodes(prefix));
    const sim = await startPostgresSim();
    onTestFinished(() => sim.stop());
    const host = await installationHost(sim, repository(prefix), { KUBECONFIG_PREVIEW: kubeconfig });
    const pull = () => sim.state().github.repositories[0]?.pulls.at(-1);
    const namespace = (): string => `namespaces/${prefix}-pr-${pull()?.number}`;
    const deployment = () => api.get(`/apis/apps/v1/${namespace()}/deployments/shop`);
    const image = async () => /"image":"([^"]+)"/.exec(JSON.stringify((await deployment())?.spec))?.[1];
    const appUrl = async () =>
      atob((await api.get(`/api/v1/${namespace()}/secrets/shop`))?.data?.['DATABASE_URL'] ?? '');

    const opened = await host.push(migration(1, "CREATE TABLE products AS SELECT 'tea' AS name"));
    expect(opened, opened.text).toMatchObject({ status: 'complete', lines: { migrate: 'applied', app: 'applied' } });
    expect(await deployment()).toMatchObject({
      spec: { template: { spec: { containers: [{ resources: { requests: { memory: '128Mi' } } }] } } },
      status: { availableReplicas: 1 },
    });
    const url = await appUrl();
    expect(await query(url, 'SELECT name FROM products')).toEqual(['tea']);
    const first = await image();
    expect(first).toMatch(/^registry\.example\.com\/shop:[0-9a-f]{40}$/);

    // The new image is not released on a schema that failed to migrate.
    const broken = await host.push(migration(2, 'ALTER TABLE products ADD price no_such_type'));
    expect(broken, broken.text).toMatchObject({ status: 'failed', lines: { migrate: 'failed' } });
    expect(await image()).toBe(first);

    const fixed = await host.push(migration(2, 'ALTER TABLE products ADD price integer DEFAULT 3'));
    expect(fixed, fixed.text).toMatchObject({ status: 'complete', lines: { migrate: 'applied', app: 'applied' } });
    expect(await image()).not.toBe(first);
    // The failed migration left nothing behind, so its correction runs on the same database.
    expect([await appUrl(), await query(url, 'SELECT price FROM products')]).toEqual([url, [3]]);

    // Editing it after it has run rebuilds the database, and the app follows.
    const edited = await host.push(migration(2, 'ALTER TABLE products ADD price integer DEFAULT 4'));
    expect(edited, edited.text).toMatchObject({ status: 'complete', lines: { db: 'applied', app: 'applied' } });
    const rebuilt = await appUrl();
    expect(await query(rebuilt, 'SELECT price FROM products')).toEqual([4]);
    await expect(query(url, 'SELECT 1')).rejects.toThrow('ENOENT');

    sim.control.edit('github.close', { number: pull()?.number ?? 0 });
    const closed = await host.close();
    expect(closed, closed.text).toMatchObject({ status: 'complete', lines: { db: 'destroyed', app: 'destroyed' } });
    await expect(query(rebuilt, 'SELECT 1')).rejects.toThrow('ENOENT');
    expect((await api.get(`/api/v1/${namespace()}`))?.status?.['phase']).not.toBe('Active');

    const traces = await host.traces();
    const secrets = [url, rebuilt].flatMap((one) => [new URL(one).password, btoa(one)]);
    expect([...secrets, login.token].filter((secret) => traces.includes(secret))).toEqual([]);
  },
);
