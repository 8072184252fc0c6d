/** An incident from the faulty release to its fix, with real PostgreSQL, Terraform and Helm. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { missingForRoots } from '../../support/installed-tools.ts';
import { hasCluster, testCluster } from '../../support/kubernetes/cluster.ts';
import { lacksPostgres, query, startPostgresSim } from '../../support/postgres/neon.ts';
import { commitFiles, type Files, scratchFolder } from '../../support/tools/git/repository.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { adviceIn, type Outcome } from '../stories/outcome.ts';
import { toolPath } from './hosts.ts';
import { migration } from './shop.ts';

const planFor = (namespace: string): string => `version: 1
changes:
  - id: migrate
    adapter: command
    op: run
    path: apps/web
    run: [node-pg-migrate, up]
    env: { DATABASE_URL: { secret: env://DATABASE_URL } }
    when_changed: [migrations]
  - { id: infra, adapter: terraform, op: root, path: infra }
  - id: web
    adapter: helm
    op: release
    depends_on: [migrate]
    chart: chart
    name: shop
    namespace: ${namespace}
    kubeconfig: { secret: env://KUBECONFIG_TEST }
`;

const templates = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: "web:{{ .Values.tag }}" }] }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: hook-{{ .Release.Revision }}
  annotations: { helm.sh/hook: "pre-install,pre-upgrade,pre-rollback" }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: hook, image: hook }] } } }
`;

const image = (tag: string): Files => ({ 'chart/values.yaml': `tag: ${tag}\n` });

const fileResource = (folder: string, name: string): Files => ({
  [`infra/${name}.tf`]: `resource "local_file" "${name}" {\n  filename = "${folder}/${name}"\n  content = "${name}"\n}\n`,
});

/** A rule lets the chart's releases through unattended, so only the rollback's hold keeps the fault out. */
function repositoryFor(folder: string, namespace: string): Files {
  const settings = join(folder, 'tfrc');
  writeFileSync(
    settings,
    `provider_installation {\n  filesystem_mirror { path = "${process.env['PROVIDER_MIRROR']}" }\n}\n`,
  );
  const stacks = { env: { TF_CLI_CONFIG_FILE: settings, CHECKPOINT_DISABLE: '1' } };
  const rules = '[{ name: web, match: { line: web }, then: allow, including: [code] }]';
  return {
    '.gitignore': '.lockkeeper\n',
    'lockkeeper.yaml': `version: 1\nenvironments:\n  production: { commands: {}, stacks: ${JSON.stringify(stacks)}, rules: ${rules} }\n`,
    'release.plan.yaml': planFor(namespace),
    'chart/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
    'chart/templates/web.yaml': templates,
    'infra/main.tf': `terraform {\n  backend "local" { path = "${folder}/shop.tfstate" }\n}\n`,
  };
}

const lacksTools = lacksPostgres('the rollback story') || !hasCluster() || missingForRoots().length > 0;

it.skipIf(lacksTools)('a rollback keeps new data, and holds until the fix', { timeout: 600_000 }, async () => {
  const [sim, cluster, folder] = [await startPostgresSim(), await testCluster(), scratchFolder(onTestFinished)];
  onTestFinished(() => sim.stop());
  const namespace = await cluster.namespace('incident');
  onTestFinished(cluster.simulateNodes(namespace));
  const database = sim.urlOf('main');
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  Object.assign(user.environment, {
    PATH: toolPath,
    HOME: folder,
    DATABASE_URL: database,
    KUBECONFIG_TEST: cluster.kubeconfig,
  });
  user.git('branch', '--move', 'main');

  async function run(...args: string[]): Promise<Outcome> {
    const { exit, stdout, stderr } = await user.run(...args);
    expect(stdout + stderr).not.toContain(database);
    return { exit, text: stderr + stdout };
  }
  async function approve(request: Outcome): Promise<void> {
    const [command = []] = adviceIn([request], 'approve');
    expect(command, request.text).not.toEqual([]);
    const { exit, text } = await run(...command);
    expect(exit, text).toBe(0);
  }
  function merge(...files: object[]): Promise<Outcome> {
    commitFiles(user.folder, Object.assign({}, ...files));
    return run('apply', '--env', 'production');
  }
  async function expectLive(tag: string, hooks: number): Promise<void> {
    const web = await cluster.api.get(`/apis/apps/v1/namespaces/${namespace}/deployments/web`);
    expect(web?.spec).toMatchObject({ template: { spec: { containers: [{ image: `web:${tag}` }] } } });
    expect(await cluster.api.list(`/apis/batch/v1/namespaces/${namespace}/jobs`)).toHaveLength(hooks);
    expect(await query(database, 'SELECT coupon FROM orders')).toEqual(['WINTER']);
    expect(existsSync(join(folder, 'queue'))).toBe(true);
  }

  const orders = migration('1700000000001_orders', 'CREATE TABLE orders (id int)');
  await approve(await merge(repositoryFor(folder, namespace), orders, fileResource(folder, 'bucket'), image('good')));
  const coupon = migration('1700000000002_coupon', 'ALTER TABLE orders ADD coupon text');
  await approve(await merge(coupon, fileResource(folder, 'queue'), image('faulty')));
  await query(database, "INSERT INTO orders VALUES (1, 'WINTER')");
  const state = readFileSync(join(folder, 'shop.tfstate'), 'utf8');

  const request = await run('rollback', '--env', 'production');
  for (const stays of ['1700000000002_coupon', 'local_file.queue', 'no hook or Job'])
    expect(request.text).toContain(stays);
  await expectLive('faulty', 2);
  await approve(request);
  await expectLive('good', 2);
  expect(readFileSync(join(folder, 'shop.tfstate'), 'utf8')).toBe(state);
  const scan = await run('drift', '--env', 'production', '--fail-on-drift');
  expect(scan.exit, scan.text).toBe(0);

  const unrelated = await merge({ 'README.md': 'A shop.\n' });
  expect(unrelated.text).toMatch(/\b(held|hold)\b/);
  await expectLive('good', 2);

  await approve(await merge(image('fixed')));
  await expectLive('fixed', 3);
});
