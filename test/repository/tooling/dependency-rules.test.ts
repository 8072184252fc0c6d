import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { z } from 'zod';

const root = join(import.meta.dirname, '../../..');
const tool = join(root, 'node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');

const report = z.object({
  summary: z.object({
    totalCruised: z.number(),
    violations: z.array(z.object({ from: z.string(), to: z.string(), rule: z.object({ name: z.string() }) })),
  }),
});

interface Verdict {
  readonly modules: number;
  /** `rule: from → to`, sorted. */
  readonly violations: string[];
}

/** Runs the project's own rules over the folders of a tree. */
function cruise(tree: string, folders: string[]): Promise<Verdict> {
  return new Promise((resolve, reject) => {
    const args = [tool, '--config', join(root, '.dependency-cruiser.cjs'), '--output-type', 'json', ...folders];
    execFile(process.execPath, args, { cwd: tree, maxBuffer: 64 * 1024 * 1024 }, (error, stdout, stderr) => {
      const parsed = report.safeParse(stdout === '' ? undefined : JSON.parse(stdout));
      if (!parsed.success) return reject(error ?? new Error(stderr));
      const { totalCruised, violations } = parsed.data.summary;
      resolve({
        modules: totalCruised,
        violations: violations.map(({ rule, from, to }) => `${rule.name}: ${from} → ${to}`).sort(),
      });
    });
  });
}

const trees: string[] = [];
afterEach(() => {
  for (const tree of trees.splice(0)) rmSync(tree, { recursive: true, force: true });
});

const isSource = (target: string): boolean => /\.tsx?$/.test(target);
const pathFrom = (file: string, target: string): string => `${'../'.repeat(file.split('/').length - 1)}${target}`;

/** Creates a tree with the given imports and stub SDK packages. */
function plant(imports: Readonly<Record<string, string>>): string {
  const tree = mkdtempSync(join(tmpdir(), 'lockkeeper-rules-'));
  trees.push(tree);
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(tree, file)), { recursive: true });
    writeFileSync(join(tree, file), text);
  };
  write('package.json', '{"type":"module","dependencies":{"@aws-sdk/client-sqs":"*","@octokit/core":"*"}}');
  for (const name of ['@aws-sdk/client-sqs', '@octokit/core']) {
    write(`node_modules/${name}/package.json`, `{"name":"${name}","main":"index.js"}`);
    write(`node_modules/${name}/index.js`, 'export const x = 1;');
  }
  for (const target of Object.values(imports))
    if (isSource(target) && !target.includes('nowhere')) write(target, 'export const x = 1;');
  for (const [file, target] of Object.entries(imports)) {
    const specifier = isSource(target) ? pathFrom(file, target) : target;
    write(file, `import { x } from '${specifier}';\nexport const y = x;`);
  }
  return tree;
}

const cruisePlanted = (imports: Readonly<Record<string, string>>): Promise<Verdict> => {
  const folders = new Set(Object.keys(imports).map((file) => file.split('/')[0] ?? ''));
  return cruise(plant(imports), [...folders]);
};

describe('the dependency rules', () => {
  it('hold for the whole project', async () => {
    const verdict = await cruise(root, ['functions', 'infra', 'shared', 'events', 'test']);
    expect(verdict.violations).toEqual([]);
    expect(verdict.modules).toBeGreaterThan(100);
  });

  it('catch a planted violation of each rule', async () => {
    const offenders = [
      ['not-resolved', 'shared/plan/unresolved.ts', 'shared/plan/nowhere.ts', '../../shared/plan/nowhere.ts'],
      [
        'no-sdk-in-domain',
        'shared/store/lease/lease.ts',
        '@aws-sdk/client-sqs',
        'node_modules/@aws-sdk/client-sqs/index.js',
      ],
      ['no-sdk-in-domain', 'shared/render/host.ts', '@octokit/core', 'node_modules/@octokit/core/index.js'],
      ['layers', 'events/message.ts', 'functions/schedule/handler.ts'],
      ['layers', 'shared/platform/table.ts', 'infra/local/ports.ts'],
      ['layers', 'shared/render/github/comment.ts', 'infra/simulator/github/server.ts'],
      ['no-rendering-in-engine', 'shared/engine/result.ts', 'shared/render/slack/card.ts'],
      ['no-engine-in-adapters', 'shared/adapters/clerk/write.ts', 'shared/model/ledger/entry.ts'],
      ['no-adapters-in-simulator', 'infra/simulator/neon/routes.ts', 'shared/adapters/neon/paths.ts'],
      ['servers-through-table', 'shared/adapters/http-api/write.ts', 'shared/adapters/servers/vault.ts'],
      ['file-search-through-entry', 'shared/iac/usage/usage.ts', 'shared/iac/file-search/walk.ts'],
      ['emulators-only-in-cli', 'infra/app.ts', 'infra/local/ports.ts'],
      ['no-infra-in-handlers', 'functions/line-worker/handler.ts', 'infra/constructs/timing.ts'],
      ['layers', 'functions/cli/demo.ts', 'functions/demo/start.ts'],
      ['no-tests-in-product', 'infra/stack.ts', 'test/support/ports/clock.ts'],
      [
        'small-webhooks',
        'functions/github-webhook/handler.ts',
        'shared/platform/through.ts',
        'shared/adapters/vercel/env.ts',
      ],
      // Upward imports: between layers, between subfolders, and from a subfolder to its parent.
      ['layers', 'shared/engine/apply.ts', 'shared/adapters/neon/branch.ts'],
      ['layers', 'shared/store/ledger/write.ts', 'shared/store/receipts/receipt.ts'],
      ['layers', 'shared/render/text/labels.ts', 'shared/render/notice.ts'],
      // Sibling folders with no listed order.
      ['layers', 'shared/render/terminal/report.ts', 'shared/render/slack/card.ts'],
    ] as const;
    const verdict = await cruisePlanted({
      ...Object.fromEntries(offenders.map(([, from, to]) => [from, to])),
      'shared/platform/through.ts': 'shared/adapters/vercel/env.ts',
    });
    expect(verdict.violations).toEqual(
      offenders.map(([rule, from, to, reported]) => `${rule}: ${from} → ${reported ?? to}`).sort(),
    );
  });

  it('catch a new folder cycle at any depth, however it is imported', async () => {
    const typeOnly = (path: string) => `import type { y } from '${path}';\nexport const x: typeof y = 1;`;
    const dynamic = (path: string) => `export const x = async () => (await import('${path}')).y;`;
    const jsx = (path: string) => `import { y } from '${path}';\nexport const x = (n: number) => <p>{y + n}</p>;`;
    const cycles = [
      ['functions/cli/main.ts', 'infra/reference/page.ts', typeOnly],
      ['shared/model/run.ts', 'events/message.ts', typeOnly],
      ['functions/cli/commands/servers/ui.ts', 'functions/web-app/routes.ts', dynamic],
      ['infra/local/resources/kind.ts', 'infra/local/template/model.ts', typeOnly],
      ['functions/web-app/browser/pages/run.ts', 'functions/web-app/browser/components/diff.tsx', jsx],
      ['events/new/codec.ts', 'events/formats.ts', dynamic],
    ] as const;
    const tree = plant(Object.fromEntries(cycles.map(([upper, lower]) => [upper, lower])));
    for (const [upper, lower, source] of cycles) writeFileSync(join(tree, lower), source(pathFrom(lower, upper)));
    const verdict = await cruise(tree, ['functions', 'infra', 'shared', 'events']);
    expect(verdict.violations).toEqual(cycles.map(([upper, lower]) => `layers: ${lower} → ${upper}`).sort());
  });

  it('accept allowed imports', async () => {
    const verdict = await cruisePlanted({
      'shared/platform/queues.ts': '@aws-sdk/client-sqs',
      'shared/platform/github.ts': '@octokit/core',
      'shared/render/slack/card.ts': 'shared/render/text/labels.ts',
      'shared/adapters/neon/branch.ts': 'shared/model/op/op.ts',
      'shared/adapters/neon/branch.test.ts': 'infra/simulator/neon/server.ts',
      'shared/reporting/publish/publish.ts': 'shared/render/github/check.ts',
      'shared/store/lease/lease.test.ts': 'test/support/ports/memory-table.ts',
      'functions/cli/sim.ts': 'infra/simulator/cloud.ts',
      'functions/cli/stack.ts': 'infra/local/emulator.ts',
      'functions/line-worker/handler.ts': 'shared/adapters/registry.ts',
      'functions/github-webhook/handler.ts': 'shared/platform/table.ts',
      'test/e2e/production.ts': 'infra/local/start.ts',
    });
    expect(verdict).toEqual({ modules: expect.any(Number), violations: [] });
    expect(verdict.modules).toBeGreaterThan(15);
  });
});

describe('the lint rule against circular imports', () => {
  it('finds a cycle, even through a type-only import', async () => {
    const tree = plant({ 'shared/a.ts': 'shared/b.ts', 'shared/b.ts': 'shared/a.ts', 'shared/c.ts': 'shared/d.ts' });
    writeFileSync(join(tree, 'shared/d.ts'), "import type { y } from './c.ts';\nexport const x: typeof y | 1 = 1;\n");
    copyFileSync(join(root, 'biome.json'), join(tree, 'biome.json'));
    expect(await filesInCycles(tree)).toEqual(['shared/a.ts', 'shared/b.ts', 'shared/c.ts', 'shared/d.ts']);
  });
});

const findings = z.object({
  diagnostics: z.array(
    z.object({
      category: z.string(),
      location: z.object({ path: z.union([z.string(), z.object({ file: z.string() })]) }),
    }),
  ),
});

/** Files that Biome reports in an import cycle. */
function filesInCycles(tree: string): Promise<string[]> {
  return new Promise((resolve, reject) => {
    const args = [
      join(root, 'node_modules/@biomejs/biome/bin/biome'),
      'lint',
      '--vcs-enabled=false',
      '--only=suspicious/noImportCycles',
      '--reporter=json',
      tree,
    ];
    execFile(process.execPath, args, { cwd: tree }, (error, stdout, stderr) => {
      const parsed = findings.safeParse(stdout === '' ? undefined : JSON.parse(stdout));
      if (!parsed.success) return reject(error ?? new Error(stderr));
      const files = parsed.data.diagnostics.map(({ location: { path } }) =>
        typeof path === 'string' ? path : path.file,
      );
      resolve(files.map((file) => file.replace(`${tree}/`, '')).sort());
    });
  });
}
