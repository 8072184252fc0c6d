/** A CI job whose default branch moves on between its start and its first write. */
import { expect } from 'vitest';
import { digestOf, onStateServer, planFile, planOf, startRunners } from './runners.ts';

const { test, server } = onStateServer();

const policyOf = (...rules: string[]) => ({
  'lockkeeper.yaml': `{ version: 1, environments: { production: { commands: {}, rules: [${rules.join(', ')}] } } }`,
});
const allow = '{ name: all, match: { address: ["redirect:*example*", "step:DNS"] }, then: allow }';
const deny = '{ name: stop, match: { line: app }, then: deny }';
const apply = 'apply --env production';

async function released(policy: Record<string, string>) {
  const runners = await startRunners(server());
  runners.push('main', { [planFile]: planOf('base'), ...policy });
  await runners.run(`approve ${digestOf(await runners.run(apply))}`);
  return { ...runners, has: (name: string) => runners.live().includes(`${name}.production-main`) };
}

for (const [what, files, trails, outcome] of [
  ['a revert', { [planFile]: planOf('base') }, false, 'superseded'],
  ['a revert behind an unrelated commit', { [planFile]: planOf('base') }, true, 'superseded'],
  ['a deny rule', policyOf(allow, deny), false, 'failed'],
  ['an unrelated commit', { notes: 'two' }, false, 'complete'],
] as const)
  test(`a release that a rule allows, if ${what} arrives while it plans`, async () => {
    const { push, run, sim, has } = await released(policyOf(allow));
    const commit = push('main', { [planFile]: planOf('base', 'app') });
    if (trails) {
      await run('freeze production --until 1h --reason test');
      await run(`cancel ${(await run(apply)).report?.run}`);
      await run('unfreeze production');
      push('main', { notes: 'one' });
    }
    sim.control.rule({ provider: 'clerk', on: 'GET /redirect_urls', times: 1, hold: true });
    const job = run(apply, { commit });
    expect(await Promise.race([sim.control.untilHeld(), job])).toBeUndefined();
    push('main', files);
    sim.control.release();
    expect([(await job).report?.status, has('app')]).toEqual([outcome, outcome === 'complete']);
    const { environments } = (await run('status --env production')).document;
    expect(environments).toMatchObject([{ next: outcome === 'complete' ? [] : [{ label: 'Stopped', commit }] }]);
  });

/** `late` waits for a manual step. The others do not. */
function withStep(...names: string[]) {
  const plan = JSON.parse(planOf('base', ...names, 'late'));
  plan.changes.at(-1).depends_on = ['dns'];
  plan.changes.push({ id: 'dns', adapter: 'manual', op: 'step', title: 'DNS', instructions: 'Add the record.' });
  return { [planFile]: JSON.stringify(plan) };
}

for (const [by, first, files, outcome] of [
  ['a rule', [], { [planFile]: planOf('base') }, 'superseded'],
  ['a rule', ['app'], { [planFile]: planOf('base') }, 'superseded'],
  ['a rule', ['app'], withStep(), 'complete'],
  ['a person', [], { [planFile]: planOf('base') }, 'superseded'],
  ['a person', ['app'], { [planFile]: planOf('base') }, 'complete'],
] as const)
  test(`a release by ${by} that wrote ${first.length} lines before its manual step ends as ${outcome}`, async () => {
    const { push, run, has } = await released(by === 'a rule' ? policyOf(allow) : {});
    push('main', withStep(...first));
    const started = await run(apply);
    const waiting = by === 'a rule' ? started : await run(`approve ${digestOf(started)}`);
    expect(waiting.report?.status).toBe('partial');
    push('main', files);
    const { report } = await run('confirm dns --env production');
    expect([report?.status, has('late')]).toEqual([outcome, outcome === 'complete']);
  });

test('a command that a rule allows asks for approval if any commit arrives while it plans', async () => {
  const rule = '{ name: all, match: { line: seed }, then: allow, including: [code] }';
  const { push, run, sim } = await released(policyOf(rule));
  const withCommand = (script: string) => {
    const plan = JSON.parse(planOf('base'));
    plan.changes.push({ id: 'seed', adapter: 'command', op: 'run', run: 'sh seed.sh', environments: ['production'] });
    return { [planFile]: JSON.stringify(plan), 'seed.sh': script };
  };
  push('main', withCommand('echo one'));
  await run(`approve ${digestOf(await run(apply))}`);
  push('main', withCommand('echo two'));
  expect((await run(apply)).report?.status).toBe('complete');
  push('main', withCommand('echo three'));
  sim.control.rule({ provider: 'clerk', on: 'GET /redirect_urls', times: 1, hold: true });
  const job = run(apply);
  expect(await Promise.race([sim.control.untilHeld(), job])).toBeUndefined();
  push('main', { notes: 'a commit that starts no job' });
  sim.control.release();
  const asked = await job;
  expect([asked.exit, asked.report?.status]).toEqual([2, 'awaiting']);
  expect((await run(`approve ${digestOf(asked)}`)).report?.status).toBe('complete');
});
