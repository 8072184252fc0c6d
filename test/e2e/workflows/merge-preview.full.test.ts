/** Pull requests that change two chained Terraform roots, reviewed from their comment, with the generated jobs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { startSim } from '../../../infra/simulator/sim.ts';
import { gitlabTokens } from '../../support/ci/gitlab-api.ts';
import { pinnedGh, startGithubSettings } from '../../support/github-settings.ts';
import { writeFiles } from '../../support/tools/git/repository.ts';
import { onStateServer } from '../runners/runners.ts';
import type { WorkflowRun } from './act.ts';
import { actHost } from './act-host.ts';
import { app, createBackend, network, pathWithTerraformRelease, plan, policyWith } from './chained-roots.ts';
import { gitlabCi } from './gitlab-ci.ts';
import { createProject, type Jobs, setUpProject } from './project.ts';

const { test, server } = onStateServer('act', 'jq', 'terraform', pinnedGh);

const headings = (comment = ''): string[] => comment.match(/^### .*/gm) ?? [];

test('under act, the comment shows the plan or the failure, and the merge does that', {
  timeout: 1_800_000,
}, async () => {
  const [github, backend, sim] = await Promise.all([startGithubSettings(), createBackend(server()), startSim()]);
  onTestFinished(github.close);
  const project = await createProject(server(), sim);
  const host = await actHost({ ...project, machine: { ...project.machine, PATH: pathWithTerraformRelease() } }, github);
  const shown: string[] = [];
  async function ends(exit: number, started: Promise<WorkflowRun>): Promise<string> {
    const run = await started;
    expect(run.exit, run.log).toBe(exit);
    return run.log;
  }
  async function setUp(secret: string): Promise<void> {
    await project.lockkeeper('init --ci github --ci-source acme/lockkeeper@v1');
    const variables = { ...github.ghVariables, ...backend.secrets, LOCKKEEPER_STATE_URL: project.url };
    await project.lockkeeper(`state init --github acme/storefront --secret-from ${secret}`, variables);
  }
  /** Approves each request by its digest, until the commit is released. */
  async function release(): Promise<void> {
    let { log } = await host.started('push', 'lockkeeper-production-plan', {}, 'plan-production');
    for (const _root of ['network', 'app']) {
      const digest = [...log.matchAll(/digest=(\w{12,})/g)].at(-1)?.[1];
      if (digest) ({ log } = await host.started('workflow_dispatch', 'lockkeeper-production', { inputs: { digest } }));
    }
    expect(log).toContain('status=complete');
  }
  /** Pushes, and runs both of the pull request's jobs at once. Returns the comment. */
  async function reviewed(exit: number, number: number, files: Record<string, string>): Promise<string> {
    const branch = `change-${number}`;
    const pull = { number, branch, sha: project.push(branch, files), state: 'open' } as const;
    const logs = await Promise.all([
      ends(exit, host.changed(pull, 'lockkeeper-production-review', 'merge-preview-production')),
      ends(0, host.changed(pull, 'lockkeeper-preview', 'preview')),
    ]);
    expect(host.comments()).toHaveLength(1);
    shown.push(...logs, ...host.comments());
    return String(host.comments()[0]);
  }

  // A team that already releases both roots.
  writeFiles(project.clone, { 'lockkeeper.yaml': policyWith('true'), ...plan, ...network('eu-1'), ...app(1) });
  await setUp('production/BACKEND=BACKEND');
  project.push('main');
  await release();
  const released = await backend.states();
  expect(released).toContain('eu-1 x1');

  // The pull request that opts in passes, and says that it planned nothing.
  const policy = readFileSync(join(project.clone, 'lockkeeper.yaml'), 'utf8');
  writeFiles(project.clone, { 'lockkeeper.yaml': policy.replace('request: true', 'request: ci') });
  await setUp('production-review/BACKEND_READER=BACKEND_READER');
  expect(Object.keys(github.environments['lockkeeper-production-review']?.secrets ?? {})).toEqual([
    'LOCKKEEPER_STATE',
    'BACKEND_READER',
  ]);
  expect(headings(await reviewed(0, 6, {}))[0]).toMatch(/^### ❔ .*production.*Not planned/);
  project.merge('change-6');

  // A change of `network` that only breaks its dependant.
  const broken = await reviewed(1, 7, network('moon-1'));
  expect
    .soft(headings(broken))
    .toEqual([expect.stringMatching(/^### ❌ .*production/), expect.stringContaining('preview')]);
  expect(broken).toMatch(/main\.tf\D+15/);
  expect(broken).toContain('terraform_data.server');

  // The next push changes both. The branch lacks a resource that the default branch has gained.
  project.push('main', { 'app/queue.tf': 'resource "terraform_data" "queue" {}\n' });
  const planned = await reviewed(0, 7, { ...network('eu-2'), ...app(3) });
  expect(headings(planned)[0]).toMatch(/^### 🔎 .*production/);
  expect(planned).toMatch(/terraform_data\.zone[\s\S]*`eu-1` → `eu-2`/);
  expect(planned).toMatch(/terraform_data\.server[\s\S]*`eu-1 x1` → `eu-2 x3`/);
  expect(planned).toMatch(/create `terraform_data\.queue`/);
  expect(planned).not.toContain('Warnings');
  expect(await backend.states()).toBe(released);

  project.merge('change-7');
  await release();
  expect(await backend.states()).toContain('eu-2 x3');

  const uploaded = Object.values(github.environments).flatMap(({ secrets }) => Object.values(secrets));
  expect(['canary', ...uploaded].filter((secret) => shown.some((text) => text.includes(secret)))).toEqual([]);
});

test('on GitLab, the note shows the plan or the failure, also without previews', { timeout: 900_000 }, async () => {
  const backend = await createBackend(server());
  const files = { 'lockkeeper.yaml': `${policyWith('ci')}events: { pull_request: [] }\n`, ...plan };
  const secrets = { ...backend.secrets, LOCKKEEPER_GITLAB_TOKEN: gitlabTokens.access };
  const project = await setUpProject('gitlab', server(), { ...files, ...network('eu-1'), ...app(1) }, secrets);
  const host = await gitlabCi({ ...project, machine: { ...project.machine, PATH: pathWithTerraformRelease() } });
  const job = 'lockkeeper:merge-preview:production';
  const shown: Jobs[] = [];
  const pullWith = (changed: Record<string, string>) =>
    ({ number: 1, branch: 'zone', sha: project.push('zone', changed), state: 'open' }) as const;
  async function reviewed(exit: number, changed: Record<string, string>): Promise<string[]> {
    const pull = pullWith(changed);
    host.set(pull);
    shown.push(await host.pushed(pull));
    expect(shown.at(-1)).toEqual({ [job]: { exit, log: expect.any(String) } });
    expect(JSON.stringify([shown, host.comments()])).not.toContain('canary');
    return host.comments();
  }
  const sha = project.push('main');
  for (const _root of ['network', 'app']) await (await host.released(sha)).approve('robin');

  expect(await reviewed(1, network('moon-1'))).toEqual([expect.stringMatching(/### ❌[\s\S]*terraform_data\.server/)]);
  const notes = await reviewed(0, network('eu-2'));
  expect(notes).toEqual([expect.stringMatching(/### 🔎[\s\S]*`eu-1 x1` → `eu-2 x1`/)]);

  expect(await host.queued(pullWith({}))).toEqual({ [job]: { exit: 0, log: expect.stringContaining('valid') } });
  expect(host.comments()).toEqual(notes);
});
