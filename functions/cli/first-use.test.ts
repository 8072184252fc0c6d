import { describe, expect, it } from 'vitest';
import { type NewRepository, newRepository } from './first-use.fixture.ts';

function repositoryWith(environment: string): NewRepository {
  const repository = newRepository();
  const line = { id: 'env', adapter: 'vercel', op: 'env', environments: [environment], values: { MODE: 'classic' } };
  const plan = { version: 1, providers: { vercel: { project: 'shop' } }, changes: [line] };
  repository.write({ 'release.plan.yaml': JSON.stringify(plan) });
  repository.commit();
  return repository;
}

describe('--sim', () => {
  it('explains a release without lines, and marks its results as simulated', async () => {
    const { lockkeeper } = repositoryWith('preview');
    const { text, document } = await lockkeeper('apply', '--sim', '--env', 'production');
    expect(text).toContain('no line applies to this environment');
    expect(text).toContain('add a line with `environments: [production]`');
    expect(text).toContain('Simulated: no real provider was called.');
    expect(document).toMatchObject({ simulated: true, tryInstead: 'lockkeeper plan --sim' });
    expect((await lockkeeper('runs', '--sim')).text).toContain('Simulated');
    expect((await lockkeeper('runs')).document).not.toHaveProperty('simulated');
    expect((await lockkeeper('validate', '--sim')).text).not.toContain('Simulated');
  });

  it('says what to try in a repository that has only Terraform roots', async () => {
    const { lockkeeper, write, commit } = newRepository();
    write({ 'network/main.tf': 'terraform {\n  backend "s3" {}\n}\nresource "terraform_data" "a" {}\n' });
    await lockkeeper('init');
    commit();
    for (const line of ['plan --sim', 'apply --sim --env production']) {
      const { text, document } = await lockkeeper(...line.split(' '));
      expect(text).toMatch(/--sim cannot run Terraform.*\n {2}lockkeeper plan --env production\n$/s);
      expect(document).toMatchObject({ tryInstead: 'lockkeeper plan --env production' });
    }
  });

  it('is suggested for a plan or run that only the simulated state has', async () => {
    const { lockkeeper } = repositoryWith('production');
    const { document } = await lockkeeper('apply', '--sim', '--env', 'production');
    const [digest, run] = [String(document['digest']).slice(0, 12), String(document['run'])];
    for (const line of [`approve ${digest}`, `reject ${digest}`, `show ${digest}`, `log ${run}`, `cancel ${run}`])
      expect((await lockkeeper(...line.split(' '))).text, line).toContain('Repeat the command with --sim.');
    expect((await lockkeeper('approve', '0'.repeat(12))).text).not.toContain('--sim');
    expect(await lockkeeper('approve', digest, '--sim')).toMatchObject({ exit: 0 });
  });

  it('finds the drift that `simulate` causes, in preview by default', async () => {
    const { lockkeeper } = repositoryWith('preview');
    const edit = (fields: string) => lockkeeper('simulate', 'vercel.set', fields);
    expect((await edit('{ key: MODE, value: x }')).text).toContain('Run `lockkeeper apply --sim` first.');
    await lockkeeper('apply', '--sim');
    expect(await lockkeeper('drift', '--sim', '--fail-on-drift')).toMatchObject({ exit: 0 });
    expect((await edit('{ project: shop, key: OTHER, value: x }')).text).toContain('there is no variable OTHER');
    expect(await edit('{ project: shop, key: MODE, value: x }')).toMatchObject({ exit: 0 });
    expect((await lockkeeper('drift', '--sim')).document).toMatchObject({
      environment: 'preview',
      counts: { drifted: 1 },
    });
  });
});

describe('simulate', () => {
  it.each([
    [[], 0, 'vercel.set: [project], key, [target], [branch], value, [type]'],
    [['vercel.sett'], 2, 'did you mean `vercel.set`'],
    [['vercel.set', 'key=MODE'], 2, 'not a YAML map'],
    [['vercel.set', '{ key: ['], 2, 'not a YAML map'],
    [['vercel.set', '{ key: MODE }'], 2, 'vercel.set: value:'],
    [['--installation', 'Lockkeeper'], 2, 'Remove --installation'],
  ])('%j exits with %i', async (args, exit, text) => {
    expect(await newRepository().lockkeeper('simulate', ...args)).toMatchObject({
      exit,
      text: expect.stringContaining(text),
    });
  });
});
