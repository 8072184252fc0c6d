/** Lockkeeper's command line against the tool run by hand in a clean clone. Layouts share a repository and a run, which keeps this fast. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'vitest';
import { missingForRoots } from '../../support/installed-tools.ts';
import { commitFiles, git, scratchFolder } from '../../support/tools/git/repository.ts';
import { approvedLayouts, driftLayouts, failingLayouts, targetedLayout, unprotectedLayouts } from './layouts.ts';
import { startMiniStack, zipProvider } from './services.ts';
import { openTrial, resourcesIn, type Snapshot } from './trial.ts';

const mirror = process.env['PROVIDER_MIRROR'] ?? '';
const missing = missingForRoots();
if (missing.length > 0) process.stderr.write(`Skipped the differential test: it needs ${missing.join(', ')}.\n`);

const statesIn = (snapshot: Snapshot): string[] => Object.keys(snapshot).filter((name) => name.endsWith('.tfstate'));

const tools = ['terraform', 'tofu'];

describe.skipIf(missing.length > 0).each(tools)('Lockkeeper does what %s does by hand', (tool) => {
  it.concurrent('in an apply, and in a destroy from an earlier commit', async ({ expect, onTestFinished }) => {
    const base = scratchFolder(onTestFinished);
    const layouts = unprotectedLayouts(base, tool);
    const trial = openTrial(base, tool, layouts, mirror);
    await trial.applyByHand();
    const expected = trial.snapshot();
    expect(statesIn(expected)).toHaveLength(Object.keys(layouts).length);
    trial.reset();

    await trial.lockkeeper(0, 'apply');
    expect(trial.snapshot()).toEqual(expected);

    git(trial.clone, 'rm', '-r', 'vendor', 'modules');
    commitFiles(trial.clone, {});
    await trial.lockkeeper(0, 'destroy');
    expect(statesIn(trial.snapshot())).toEqual([]);
    expect(await trial.byHand('workspace', 'workspace', 'list')).not.toContain('pr-1');
  });

  it.concurrent('in an approved apply, also with an S3 backend', async ({ expect, onTestFinished }) => {
    const base = scratchFolder(onTestFinished);
    const s3 = await startMiniStack();
    onTestFinished(async () => void (await s3.stop()));
    const trial = openTrial(base, tool, approvedLayouts(base, s3.url), mirror);
    const snapshot = async (): Promise<Snapshot> => ({
      ...trial.snapshot(),
      s3: resourcesIn(await trial.byHand('s3-backend', 'state', 'pull')),
    });
    await trial.applyByHand();
    const expected = await snapshot();
    expect(expected).toMatchObject({ 'zip.out': expect.stringMatching(/^PK/), s3: { resources: [{ name: 'seen' }] } });
    trial.reset();
    await fetch(`${s3.url}/states${base}/state`, { method: 'DELETE' });

    const [, digest = ''] =
      /approve ([0-9a-f]{12})/.exec(await trial.lockkeeper(2, 'apply', '--env', 'production')) ?? [];
    expect(await snapshot()).toEqual({});
    await trial.lockkeeper(0, 'approve', digest);
    expect(await snapshot()).toEqual(expected);
  });

  it.concurrent('with -target and -replace', async ({ expect, onTestFinished }) => {
    const base = scratchFolder(onTestFinished);
    const name = tool === 'tofu' ? 'unit' : 'root';
    const layouts = { [name]: targetedLayout(base, name, 1), other: targetedLayout(base, 'other', 1) };
    const trial = openTrial(base, tool, layouts, mirror);
    const edit = Object.fromEntries(
      [name, 'other'].map((id) => [`${id}/main.tf`, targetedLayout(base, id, 2).files['main.tf'] ?? '']),
    );
    const keyed = 'terraform_data.keyed["a b"]';
    const flags = ['-target=terraform_data.one', `-target=${keyed}`, `-replace=${keyed}`];
    await trial.applyByHand();
    commitFiles(join(base, 'manual'), edit);
    await trial.byHand(name, 'apply', '-auto-approve', ...flags);
    const targeted = trial.snapshot();
    expect(targeted[`${name}.out`]).toBe('a b\na b\n');
    await trial.applyByHand();
    const whole = trial.snapshot();
    trial.reset();

    await trial.lockkeeper(0, 'apply');
    commitFiles(trial.clone, edit);
    expect(await trial.lockkeeper(1, 'apply', '--only', name, '--target', 'terraform_data.on')).toContain(
      'TARGET_NOT_FOUND',
    );
    await trial.lockkeeper(0, 'apply', '--only', name, ...flags.map((flag) => `-${flag}`));
    expect(trial.snapshot()).toEqual(targeted);
    await trial.lockkeeper(0, 'apply');
    expect(trial.snapshot()).toEqual(whole);
  });

  it.concurrent('when it takes over a state, finds drift and repairs it', async ({ expect, onTestFinished }) => {
    const base = scratchFolder(onTestFinished);
    const trial = openTrial(
      base,
      tool,
      driftLayouts(base, zipProvider(mirror, join(base, 'mirror'), tool)),
      join(base, 'mirror'),
    );
    await trial.applyByHand();
    const expected = trial.snapshot();
    expect(await trial.lockkeeper(0, 'apply')).toMatch(/-version\s+asks\s+for\s+1\.9\.0/);
    expect(trial.snapshot()).toEqual(expected);

    writeFileSync(join(base, 'live/edited.out'), 'changed by hand');
    rmSync(join(base, 'live/deleted.out'));
    const events = (await trial.byHand('foreign-lock-file', 'plan', '-json'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const drifted = events.filter(({ type }) => type === 'resource_drift').map(({ change }) => change.resource.addr);
    expect(drifted).toHaveLength(2);
    const records = (await trial.lockkeeper(1, 'drift', '--env', 'preview', '--stream', '--fail-on-drift'))
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(
      records
        .filter(({ status }) => status === 'missing' || status === 'drifted')
        .map(({ address }) => address)
        .sort(),
      JSON.stringify(records),
    ).toEqual(drifted.sort());

    await trial.lockkeeper(0, 'apply', '--reconcile');
    expect(trial.snapshot()).toEqual(expected);
  });
});

it.skipIf(missing.length > 0)(
  'on_failure: continue applies what Terragrunt applies with --queue-ignore-errors',
  async ({ expect, onTestFinished }) => {
    const trial = openTrial(scratchFolder(onTestFinished), 'tofu', failingLayouts, mirror);
    const all = ['run', '--all', '--queue-ignore-errors', '--non-interactive', '--working-dir', '..', 'apply'];
    await expect(trial.byHand('independent', ...all)).rejects.toMatchObject({ code: 1 });
    const expected = trial.snapshot();
    expect(statesIn(expected).sort()).toEqual(['failing.tfstate', 'independent.tfstate']);
    trial.reset();

    const plan = JSON.parse(readFileSync(join(trial.clone, 'release.plan.yaml'), 'utf8'));
    commitFiles(trial.clone, { 'release.plan.yaml': JSON.stringify({ ...plan, on_failure: 'continue' }) });
    const request = await trial.lockkeeper(2, 'apply', '--env', 'production');
    expect(request).toMatch(
      /Some lines are left out:\s+- Failed: unplannable \(TOOL_FAILED\)\.\s+Blocked\s+by\s+that:\s+dependant/,
    );
    await trial.lockkeeper(1, 'approve', /approve ([0-9a-f]{12})/.exec(request)?.[1] ?? '');
    expect(trial.snapshot()).toEqual(expected);
  },
);
