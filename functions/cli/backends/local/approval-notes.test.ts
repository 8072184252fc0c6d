import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { listPendingApprovals } from '../../../../shared/store/approvals/find-request.ts';
import { createHarness, repository } from '../../../../test/support/harness/harness.ts';
import { reportOf } from '../../../../test/support/reports/report.ts';
import type { PlanFile } from '../../checkout/project/plan-file.ts';
import { planSourceNotes, supersededNotes } from './approval-notes.ts';

const plan = 'version: 1\n';
let folder: string;
let sha: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'asked-from-'));
  const git = (...args: string[]) =>
    execFileSync('git', ['-C', folder, '-c', 'user.name=kim', '-c', 'user.email=kim@acme.example', ...args], {
      encoding: 'utf8',
    });
  writeFileSync(join(folder, 'release.plan.yaml'), plan);
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '--message', 'one');
  sha = git('rev-parse', 'HEAD').trim();
});
afterAll(() => rmSync(folder, { recursive: true }));

const file = (text: string) => ({ path: 'release.plan.yaml', bytes: Buffer.from(text) }) as PlanFile;
const request = reportOf({ status: 'awaiting', environment: 'production' });
const release = (branch: string, scope: string) => ({
  repository,
  folder,
  environment: 'production',
  scope,
  branch,
  sha,
});

it('adds no note for a committed plan on the default branch, or when no approval is needed', async () => {
  const main = release(repository.defaultBranch, 'main');
  expect(await planSourceNotes(request, main, file(plan), folder)).toEqual([]);
  expect(await planSourceNotes(reportOf(), release('feat', 'branch-feat'), file('other'), folder)).toEqual([]);
});

it('warns about an uncommitted plan file and a branch with its own ledger', async () => {
  expect(await planSourceNotes(request, release('feat', 'branch-feat'), file('other'), folder)).toEqual([
    `release.plan.yaml differs from commit ${sha.slice(0, 7)}. This plan uses the file in your working tree.`,
    `You are on branch feat. Scope branch-feat of production has its own ledger, separate from that of ${repository.defaultBranch}.`,
  ]);
});

it('warns about a branch’s own ledger when a production apply needed no approval', async () => {
  const notes = (environment: string): Promise<string[]> =>
    planSourceNotes(reportOf({ environment, managed: 1 }), release('feat', 'branch-feat'), file(plan), folder);
  expect(await notes('production')).toEqual([expect.stringContaining('You are on branch feat.')]);
  expect(await notes('preview')).toEqual([]);
});

it('lists only the approval requests that the run superseded', async () => {
  const harness = createHarness('local');
  harness.pull(7, 'one', [{ id: 'a', things: { x: '1' } }]);
  const ask = async (scope: string) => {
    const id = await harness.command({ commit: 'one', environment: 'production', scope });
    await harness.quiet();
    harness.clock.advance(1000);
    return id;
  };
  const first = await ask('main');
  await ask('branch-y');
  const open = await listPendingApprovals(harness.world(), repository.id);
  const next = await ask('main');
  expect(await supersededNotes(harness.world(), next, open)).toEqual([
    expect.stringMatching(
      new RegExp(`^This run supersedes run ${first.slice(0, 12)}, which was waiting for approval of plan [0-9a-f]{12}`),
    ),
  ]);
});
