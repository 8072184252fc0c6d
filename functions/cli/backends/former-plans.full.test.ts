import { describe, expect, it } from 'vitest';
import type { CommandResult, Screen } from '../../queries/result.ts';
import { localProject, planOf, policyOf } from './local/project.fixture.ts';

const screen: Screen = { paint: (_tone, text) => text, colour: false, width: 100 };
const main = 'release.plan.yaml';
const inStaging = (line: string): string => planOf(line).replace('{', '{"environments":["staging"],');
const policy = (plans: Record<string, string>): string =>
  policyOf(plans, { events: { push: ['staging'] }, environments: { staging: {} } });
const drift = 'drift --all-plans --env staging --fail-on-drift';

async function released(plans: Record<string, string> = { main, data: 'data.yaml' }) {
  const project = await localProject({
    'lockkeeper.yaml': policy(plans),
    [main]: inStaging('web'),
    'data.yaml': inStaging('db'),
  });
  const run = (line: string): Promise<CommandResult> => project.run(line, '', []);
  for (const plan of [main, 'data.yaml'])
    expect((await run(`apply --env staging --plan ${plan}`)).problem).toBeUndefined();
  return { ...project, run };
}

describe('a removed plan that still has resources', () => {
  it.each([
    ['resource move', ['db', 'web']],
    ['destroy', ['web']],
    ['resource forget', ['db', 'web']],
  ])('is named by status and drift until the advised %s', async (verb, left) => {
    const { run, commit, live } = await released();
    commit({ 'lockkeeper.yaml': policy({ main }), 'data.yaml': null });
    const [status, scan] = [await run('status'), await run(drift)];
    expect([status.exit, scan.exit]).toEqual([0, 0]);
    expect(status.text(screen)).toMatch(/data in staging\n {2}Removed .*still manages 1 resource\.\n {2}Last /);
    expect(scan.text(screen)).toContain('Checked 1 plan in staging. Removed, and not checked: data.');
    expect(status.document['warnings']).toMatchObject([{ code: 'PLAN_LEFT_BEHIND' }]);
    expect(scan.document).toMatchObject({
      warnings: status.document['warnings'],
      plans: [{ plan: 'main' }, { plan: 'data' }],
    });

    const advised = new RegExp(`\`lockkeeper (${verb} .*?)\``).exec(status.text(screen))?.[1] ?? '';
    expect([(await run(advised)).exit, live()]).toEqual([0, left]);
    for (const line of ['status', drift]) expect((await run(line)).text(screen)).not.toContain('data');
  });

  it.each([
    ['data', { main }],
    ['main', { data: 'data.yaml' }],
  ])('%s is still checked while its file exists', async (name, plans) => {
    const { run, commit } = await released();
    commit({ 'lockkeeper.yaml': policy(plans) });
    expect((await run(drift)).text(screen)).toMatch(
      new RegExp(`PLAN_LEFT_BEHIND Plan ${name} .*Checked 2 plans in staging\\.\n$`, 's'),
    );
  });

  it('is not assumed while the policy cannot be read', async () => {
    const { run, commit } = await released();
    commit({ 'lockkeeper.yaml': 'plans: [' });
    expect((await run('status')).text(screen)).not.toContain('Removed');
  });
});

it('a file that no policy lists counts as removed only once it is deleted', async () => {
  const { run, commit, live } = await released({ main });
  for (const line of ['status', drift]) expect((await run(line)).document['warnings']).toBeUndefined();
  commit({ 'data.yaml': null });
  const text = (await run(drift)).text(screen);
  expect(text).toContain('Removed, and not checked: data.yaml.');
  await run(/`lockkeeper (destroy .*?)`/.exec(text)?.[1] ?? '');
  expect(live()).toEqual(['web']);
});

it.each([
  ['data', 'store', { main, store: 'data.yaml' }],
  ['main', 'shop', { shop: main, data: 'data.yaml' }],
])('plan %s keeps its release when it is renamed to %s', async (old, name, plans) => {
  const { run, commit } = await released();
  commit({ 'lockkeeper.yaml': policy(plans) });
  const status = await run('status');
  expect(status.text(screen)).not.toMatch(/Never released|PLAN_LEFT_BEHIND/);
  expect(status.text(screen)).toContain(`The plan is now ${name}, whose next apply takes over its 1 resource.`);
  expect((await run(`status --plan ${name}`)).document['environments']).toMatchObject([
    { current: { state: 'released', text: expect.stringContaining(`then named ${old}`) } },
  ]);
  const inSync = { records: expect.arrayContaining([expect.objectContaining({ status: 'in-sync' })]) };
  expect((await run(drift)).document['plans']).toMatchObject([inSync, inSync]);
  await run(`apply --env staging --plan ${name}`);
  expect((await run('status')).text(screen)).not.toContain(old);
});
