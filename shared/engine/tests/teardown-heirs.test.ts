/** A `destroy` command waits for whoever still needs what it may remove (P10). */

import { describe, expect, test } from 'vitest';
import { damageCiphertexts } from '../../../test/support/faults/damage.ts';
import { answer, putPolicy, runAwaitingApproval } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness, withCommand } from '../../../test/support/harness/commands.ts';
import { commitOf, type Harness, planOf, planPath, scopeOf } from '../../../test/support/harness/harness.ts';
import { createStackHarness, stackLine, withRoot } from '../../../test/support/harness/stacks.ts';
import type { RunInput } from '../../../test/support/harness/stored-request.ts';
import { fakeCommands } from '../../../test/support/ports/fake-commands.ts';
import { toolFailed } from '../../../test/support/ports/fake-stacks.ts';
import type { Queued } from '../../../test/support/ports/memory-queues.ts';
import { hintOf } from '../../advice/sentences.ts';
import type { Problem } from '../../errors/error.ts';
import type { CommandWork } from '../../model/iac/command-work.ts';
import { ledgerKey } from '../../table/keys.ts';
import { offering } from './steps.fixture.ts';

function open({ harness } = createCommandHarness()) {
  /** Each `destroy` so far, with the resources that existed while it ran. */
  const removals: string[] = [];
  const { tool } = harness.runner;
  harness.runner.tool = (work, at) => {
    const { text, environment } = (work as unknown as CommandWork).command ?? { environment: {} };
    const variables = Object.entries(environment).flatMap(([name, value]) =>
      name === 'URL' ? [] : `${name}=${value}`,
    );
    if (String(text).startsWith('./remove'))
      removals.push([[text, ...variables].join(' '), ...harness.provider.names()].join(' | '));
    return tool(work, at);
  };
  let commits = 0;
  const heads = new Map<number, string>();
  async function push(pull: number, changes: readonly object[], files: Record<string, string> = {}) {
    harness.clock.advance(1000);
    heads.set(pull, `push ${++commits}`);
    for (const [path, text] of Object.entries(files)) harness.code.commit(commitOf(`push ${commits}`), path, text);
    return harness.report((await harness.release(pull, `push ${commits}`, changes)).id);
  }
  const close = async (pull: number) => harness.report((await harness.close(pull, heads.get(pull) ?? '')).id);
  const prune = (pull: number) =>
    reportOf(harness, { intent: 'prune', commit: heads.get(pull) ?? '', ...ofPull(pull), options: confirmed });
  const forget = (pull: number, only: string) =>
    reportOf(harness, {
      intent: 'prune',
      commit: heads.get(pull) ?? '',
      ...ofPull(pull),
      options: { ...confirmed, forget: true, only },
    });
  return { harness, removals, push, close, prune, forget, heads };
}

const confirmed = { busy: 'wait', confirmed: true } as const;
const ofPull = (number: number) => ({ scope: `pr-${number}`, pullRequest: number, branch: `feat-${number}` });

async function reportOf(harness: Harness, run: Partial<RunInput> & { readonly commit: string }) {
  harness.clock.advance(1000);
  const id = await harness.command(run);
  await harness.quiet();
  return harness.report(id);
}

const db = (id = 'db'): object => ({ id, things: { db: '1' } });
const seed = (table: string, from = 'db.token'): object =>
  commandLine('seed', { destroy: './remove', env: { TABLE: table, URL: { from } } });

test('a prune of one line waits for an orphaned command that depends on it', async () => {
  const { harness, push, prune, removals, heads } = open();
  await push(1, [db(), seed('t')]);
  const { drift } = await push(1, []);
  expect(drift.find(({ line }) => line === 'db')?.next).toMatchObject([{ verb: 'prune', first: 'prune `seed`' }]);
  const options = { ...confirmed, only: 'db' };
  const early = await reportOf(harness, { intent: 'prune', commit: heads.get(1) ?? '', ...ofPull(1), options });
  expect(early.lines).toMatchObject([{ problem: { code: 'RESOURCE_IN_USE' } }]);
  expect([(await prune(1)).managed, removals]).toEqual([0, ['./remove TABLE=t | db=1']]);
});

test.each([
  ['a revert', (app: object) => [app], 0],
  ['a prune', () => [], 1],
])('a close leaves an app to the orphan of another preview, until %s', async (_what, next, times) => {
  const { push, close, prune, removals } = open();
  const app = commandLine('app', { destroy: './remove $APP', env: { APP: 'shop' } });
  for (const pull of [1, 2]) await push(pull, [app]);
  await push(2, []);
  await close(1);
  await push(2, next(app));
  await prune(2);
  expect(removals).toHaveLength(times);
});

test("a failed run's empty id is not given to destroy", async () => {
  const made = createCommandHarness();
  const { push, close, removals } = open(made);
  const app = (MODE: string) =>
    commandLine('app', { outputs: { id: {} }, env: { MODE }, destroy: './remove $LOCKKEEPER_OUTPUT_ID' });
  made.commands.writes = [{ id: 'shop' }, { id: '' }];
  made.commands.next = ['succeeds', 'apply-failed'];
  for (const mode of ['a', 'b']) await push(1, [app(mode)]);
  await close(1);
  expect(new Set(removals.map((one) => /OUTPUT_ID=(\w*)/.exec(one)?.[1]))).toEqual(new Set(['shop']));
});

test('an interrupted command still waits for a person after a rename and a move', async () => {
  const made = createCommandHarness();
  const { push } = open(made);
  made.commands.next = ['dies'];
  await push(1, [commandLine('migrate', { path: 'db' })], { 'db/a': '' });
  const moved = commandLine('schema', { run: './migrate', path: 'database' });
  expect((await push(1, [moved], { 'database/a': '' })).lines).toMatchObject([{ status: 'waiting' }]);
  expect(made.commands.ran()).toHaveLength(1);
});

test('a command whose stored values are damaged can be run again and removed', async () => {
  const { harness, push, close, removals } = open();
  const app = (APP: string) => commandLine('app', { destroy: './remove $APP', env: { APP } });
  await push(1, [app('shop')]);
  await damageCiphertexts(harness.memory);
  expect((await push(1, [app('blog')])).status).toBe('complete');
  expect([(await close(1)).status, removals]).toEqual(['complete', ['./remove $APP APP=blog']]);
});

describe('on a shared database', () => {
  test("a close names the other user's scope if its entry is damaged", async () => {
    const { harness, push, close } = open();
    for (const pull of [1, 2]) await push(pull, [db()]);
    await harness.memory.table.write(ledgerKey(scopeOf(2), 'db'), { set: { entries: 7 } }, { is: 'always' });
    expect(hintOf((await close(1)).lines[0]?.problem as Problem)).toContain('`lockkeeper state recover --pr 2');
  });

  test('it runs once, when the last user leaves', async () => {
    const { push, close, removals } = open();
    for (const pull of [1, 2]) await push(pull, [db(), seed('t')]);
    const { status, kept } = await close(1);
    expect([status, removals]).toEqual(['complete', []]);
    expect(kept).toContainEqual(expect.stringMatching(/was not run, because .* is still used by pr-2 .*It runs when/));
    expect(await close(2)).toMatchObject({ status: 'complete', managed: 0 });
    expect(removals).toEqual(['./remove TABLE=t | db=1']);
  });

  test.each([[[1, 2, 3]], [[2, 1, 3]]])(
    'it passes from user to user in the order %j, also to one without a command',
    async (order) => {
      const { harness, push, close, removals } = open();
      await push(1, [db(), seed('one')]);
      await push(2, [db(), seed('two')]);
      await push(3, [db()]);
      for (const pull of order.slice(0, 2)) await close(pull);
      expect(await push(3, [db('renamed')])).toMatchObject({ status: 'complete', drift: [] });
      expect(removals).toEqual([]);
      await close(3);
      expect(removals.sort()).toEqual(['./remove TABLE=one | db=1', './remove TABLE=two | db=1']);
      expect(harness.provider.names()).toEqual([]);
    },
  );

  test('it runs for both users if they leave together', async () => {
    const { harness, push, heads, removals } = open();
    await push(1, [db(), seed('one')]);
    await push(2, [db(), seed('two')]);
    for (const [pull, found] of harness.code.pulls) harness.code.pulls.set(pull, { ...found, open: false });
    for (const [pull, head] of heads) await harness.event('closed', pull, head);
    await harness.quiet();
    expect(removals.sort()).toEqual(['./remove TABLE=one | db=1', './remove TABLE=two | db=1']);
    expect(harness.provider.names()).toEqual([]);
  });

  test('it fails if a user joins during the removal, and the next removal passes it on', async () => {
    const { harness, push, close, removals } = open();
    await push(1, [db(), seed('one')]);
    const id = await harness.command({ intent: 'destroy', commit: 'push 1', ...ofPull(1), options: confirmed });
    for (let step = harness.queues.take('control'); step; step = harness.queues.take('control'))
      await harness.deliver(step);
    const job = harness.queues.take('lines') as Queued;
    await push(2, [db()]);
    await harness.deliver(job);
    await harness.quiet();
    expect((await harness.lines(id))['seed']?.result?.problem?.message).toContain('is still used by pr-2');
    await close(1);
    expect(removals).toEqual([]);
    await close(2);
    expect(removals).toEqual(['./remove TABLE=one | db=1']);
  });

  test('it becomes an orphan with the database, and a prune runs it first', async () => {
    const { push, close, prune, removals } = open();
    await push(1, [db(), seed('one')]);
    await push(2, [db()]);
    await close(1);
    expect((await push(2, [{ id: 'other', things: { other: '1' } }])).drift).toHaveLength(2);
    expect(await prune(2)).toMatchObject({ status: 'complete', managed: 1 });
    expect(removals).toEqual(['./remove TABLE=one | db=1 | other=1']);
  });

  test('it is reported, before the approval too, if the user is better protected', async () => {
    const { harness, removals } = open();
    const plan = [db(), seed('t'), { id: 'own', things: { own: '1' } }];
    await answer(harness, await runAwaitingApproval(harness, [db()], 'zero'));
    await answer(harness, await runAwaitingApproval(harness, plan, 'one', ofPull(7)));
    const asked = await runAwaitingApproval(harness, plan, 'one', { ...ofPull(7), intent: 'destroy' });
    const why = expect.stringMatching(/still used by main \(production\)\. Remove by hand/);
    expect((await harness.lines(asked.id))['seed']?.result).toMatchObject({ effects: [], notes: { leaves: why } });
    const ended = await answer(harness, asked);
    expect((await harness.report(ended.id)).kept).toContainEqual(why);
    expect([ended.outcome, removals]).toEqual(['complete', []]);
  });

  test('it runs if it only names a resource of production', async () => {
    const { harness, push, close, removals } = open();
    await answer(harness, await runAwaitingApproval(harness, [db()]));
    await push(1, [db(), seed('t', 'db.id')]);
    await close(1);
    expect(removals).toEqual(['./remove TABLE=t | db=1']);
  });

  test('it is forgotten with the database', async () => {
    const { push, close, forget, removals } = open();
    await push(1, [db(), seed('one')]);
    await push(2, [db()]);
    await close(1);
    expect((await forget(2, 'db')).kept).toContainEqual(expect.stringContaining('line seed of pr-1) (forgotten)'));
    expect([(await close(2)).managed, removals]).toEqual([0, []]);
  });

  test.each([[[db()]], [[]]])('it is dropped and reported if its owner forgot the database (%#)', async (last) => {
    const { push, close, forget, removals } = open();
    await push(1, [db(), seed('one')]);
    await push(2, [db()]);
    await forget(1, 'db');
    await close(1);
    await push(2, last);
    const { kept, managed } = await close(2);
    expect(kept).toContainEqual(expect.stringMatching(/was not run, because .*(stays|left in place)\. Remove by hand/));
    expect([managed, removals]).toEqual([0, []]);
  });

  test('a prune runs it if only its own scope has the database', async () => {
    const { push, prune, removals } = open();
    await push(1, [db(), seed('t')]);
    await push(1, [db()]);
    await prune(1);
    expect(removals).toEqual(['./remove TABLE=t | db=1']);
  });

  test.each(['after', 'lost'] as const)(
    'it is never early or lost if a write of the hand-over fails (%s)',
    async (fault) => {
      const { harness, push, close, removals } = open();
      await push(1, [db(), seed('one')]);
      await push(2, [db()]);
      const back = harness.keep();
      harness.fates.forget(0);
      await close(1);
      const isWrite = (name: string): boolean => name === 'table.write';
      const writes = harness.fates.calls.filter(({ name }) => isWrite(name)).length;
      expect(writes).toBeGreaterThan(10);
      for (let call = 0; call < writes; call++) {
        back();
        removals.length = 0;
        harness.fates.plan(call, fault, isWrite);
        await close(1);
        await harness.sweep();
        const met = harness.fates.met();
        expect(removals, met).toEqual([]);
        harness.fates.forget(0);
        await close(2);
        expect([removals, harness.provider.names()], met).toEqual([['./remove TABLE=one | db=1'], []]);
      }
    },
  );
});

const deploy = (id: string, env: object, more: object = {}): object =>
  commandLine(id, { run: './deploy', destroy: './remove', env, ...more });

test('of two previews that deploy the same app, the last removes it', async () => {
  const { push, close, removals } = open();
  for (const [pull, APP] of [
    [1, 'shop'],
    [2, 'shop'],
    [3, 'own'],
  ] as const)
    await push(pull, [deploy('app', { APP })]);
  expect((await close(1)).kept).toEqual([expect.stringContaining('line app of pr-2 (preview) may provide the same')]);
  await close(3);
  await close(2);
  expect(removals).toEqual(['./remove APP=own', './remove APP=shop']);
});

const line = (id: string, destroy: string, env: object = {}): object => deploy(id, env, { destroy });
const scripts = {
  'down.sh': '# Not $BRANCH.\n. ./lib.sh',
  'lib.sh': 'echo "Removing $VERSION"; fly apps destroy "${APP}" --region $REGION',
  'down.js': 'console.log("Leaving", process.env.SCOPE);\nremove(process.env.APP)',
  'log.sh': 'echo "Cleaning up; after $BRANCH" >&2\nif true; then printf %s "$BRANCH"; fi\nrm $APP',
  'pipe.sh': 'echo "DROP DATABASE $APP" | psql --host $REGION',
  'file.sh': 'echo $APP > names && purge names $REGION',
};
const [sha, scope] = ['${ctx.git.sha}', '${ctx.scope}'];

describe('two previews', () => {
  test.each([
    ['a commit', './remove $APP', { APP: 'shop', VERSION: sha }],
    ['a commit as an argument', './remove $APP $SHA', { APP: 'shop', SHA: sha }],
    ['an image', './remove', { APP: 'shop', IMAGE: `shop:${sha}` }],
    ['a scope that destroy does not mention', './remove "$APP-db"', { APP: 'shop', SCOPE: scope }],
    ['a branch that the scripts do not read', './remove down.sh', { APP: 'shop', BRANCH: scope }],
    ['a branch that a script only prints', './remove log.sh', { APP: 'shop', BRANCH: scope }],
    ['a time limit', './remove $APP --wait $WAIT', { APP: 'shop', WAIT: '${ctx.pr.number}0s' }],
    ['a scope that a program only prints', './remove down.js', { APP: 'shop', SCOPE: scope }],
  ])('share an app although they differ in %s', async (_how, destroy, env) => {
    const { push, close, removals } = open();
    for (const pull of [1, 2]) await push(pull, [line('app', destroy, env)], scripts);
    await close(1);
    expect(removals).toEqual([]);
    expect(await close(2)).toMatchObject({ managed: 0, kept: [] });
    expect(removals).toHaveLength(2);
  });

  test.each([
    ['./remove $APP --region $REGION', `shop-${scope}`],
    ['./remove $REGION/$APP', '${ctx.pr.number}'],
    ['./remove $APP', `shop-${sha}`],
    ['./remove now', `shop-${scope}-${sha}`],
    ['./remove down.sh', `shop-${scope}`],
    ['./remove pipe.sh', `shop-${scope}`],
    ['./remove file.sh', `shop-${scope}`],
  ])('remove their own apps with `%s` and %s', async (destroy, APP) => {
    const { push, close, removals } = open();
    const plan = [line('app', destroy, { APP, REGION: 'eu', COUNT: '1' }), commandLine('check', { env: { R: 'eu' } })];
    for (const pull of [1, 2]) await push(pull, plan, scripts);
    expect([(await close(1)).kept, removals.length]).toEqual([[], 1]);
  });

  test('keep their app while the first deploy of the second is running', async () => {
    const { harness, push, heads, removals } = open();
    const plan = [line('app', './remove $APP', { APP: 'shop' })];
    await push(1, plan);
    harness.pull(2, 'second', plan);
    await harness.command({ commit: 'second', ...ofPull(2) });
    for (const queue of ['control', 'lines'] as const)
      for (
        let step = harness.queues.take(queue);
        step;
        step = queue === 'lines' ? undefined : harness.queues.take(queue)
      )
        await harness.deliver(step);
    expect(harness.memory.items(isAppOfSecond)).toMatchObject([{ entries: [{ command: { begun: {} } }] }]);
    const id = await harness.command({
      intent: 'destroy',
      commit: heads.get(1) ?? '',
      ...ofPull(1),
      options: confirmed,
    });
    for (let step = harness.queues.take('control'); step; step = harness.queues.take('control'))
      await harness.deliver(step);
    await harness.quiet();
    expect([(await harness.report(id)).status, removals]).toEqual(['complete', []]);
  });

  test.each([
    ['none', /LEDGER#app of .*pr-2/],
    [[], /Ledger line app of .*pr-2/],
  ])('fail the line, and name the item, if the entries of the other are %j', async (entries, item) => {
    const { harness, push, close, removals } = open();
    for (const pull of [1, 2]) await push(pull, [line('app', './remove $APP', { APP: 'shop' })]);
    for (const { pk, sk } of harness.memory.items(isAppOfSecond))
      await harness.memory.table.write({ pk, sk }, { set: { entries } }, { is: 'always' });
    const { lines } = await close(1);
    const problem = {
      code: 'RECEIPT_CORRUPT',
      message: expect.stringMatching(item),
      next: offering({ verb: 'recover', scope: expect.objectContaining({ pullRequest: 2 }) }),
    };
    expect([lines, removals]).toMatchObject([[{ status: 'destroy_failed', problem }], []]);
  });
});

const isAppOfSecond = ({ pk, sk }: { readonly pk: string; readonly sk: string }): boolean =>
  sk === 'LEDGER#app' && pk.endsWith('pr-2');

describe('the target of a pruned command', () => {
  const shop = line('app', './remove $APP', { APP: 'shop', MODE: 'a' });
  const both = line('app', './remove $A $B --in $R', { A: 'shop', B: 'blog', R: 'eu' });
  const built = line('app', './remove $DIR/$APP-db', { DIR: '/srv', APP: 'shop' });

  test.each([
    ['a renamed variable', shop, line('web', './remove $NAME', { NAME: 'shop' })],
    ['another value', shop, line('web', './remove $APP', { APP: 'shop', MODE: 'b' })],
    ['a literal name', shop, line('web', './remove app shop')],
    [
      'a variable for a literal name',
      line('app', './remove /srv/shop'),
      line('web', './remove $P', { P: '/srv/shop' }),
    ],
    ['the built name', built, line('web', './remove $DB', { DB: '/srv/shop-db' })],
    ['no destroy', built, commandLine('web', { env: { D: '/srv', A: 'shop' } })],
    ['a part of it', both, line('web', './remove $APP --in $R', { APP: 'shop', R: 'eu' })],
    ['more than it', shop, { ...both, id: 'web', run: './both' }],
    ['a script', shop, line('web', './remove down.js', { APP: 'shop' })],
    ['a resource of that name', shop, { id: 'web', things: { shop: '1' } }],
  ])('stays for a line with %s, also if both were in the plan', async (_how, before, after) => {
    const { push, prune, removals } = open();
    for (const plan of [[before], [before, after], [after]]) await push(1, plan, scripts);
    expect([(await prune(1)).kept, removals]).toEqual([[expect.stringContaining('line web may provide')], []]);
  });

  test.each([
    ['./remove $APP --in $REGION', './remove $APP --in $REGION', 'blog'],
    ['./remove down.sh', './remove down.sh', 'blog'],
    ['./remove $APP-db', './remove $APP', 'shop'],
  ])('goes with `%s` beside `%s` for %s, and the report names that line', async (ours, theirs, APP) => {
    const { push, prune, removals } = open();
    const other = line('web', theirs, { APP, REGION: 'eu' });
    for (const plan of [[line('app', ours, { APP: 'shop', REGION: 'eu' }), other], [other]])
      await push(1, plan, scripts);
    const { kept, warnings } = await prune(1);
    expect([kept, removals.length]).toEqual([[], 1]);
    expect(warnings).toMatchObject([{ next: offering({ verb: 'recreate', line: 'web' }) }]);
  });

  test.each([
    [{ name: 'shop' }, 0],
    [{ name: 'blog', region: 'eu' }, 1],
  ])('beside a new stack with the variables %j runs %i times', async (variables, times) => {
    const registry = { ...withRoot, find: (a: string, op: string) => withCommand.find(a, op) ?? withRoot.find(a, op) };
    const { harness } = createStackHarness({ registry });
    putPolicy(harness, JSON.stringify({ version: 1, environments: { preview: { commands: {}, stacks: {} } } }));
    const commands = fakeCommands(harness.runner);
    const { push, prune } = open({ harness, commands });
    await push(1, [line('app', './remove $APP --in $R', { APP: 'shop', R: 'eu' })]);
    const { drift } = await push(1, [stackLine('web', variables)]);
    expect(drift).toMatchObject([
      { next: [{ verb: 'prune' }, { verb: 'forget', when: 'If line web has taken it over' }] },
    ]);
    await prune(1);
    expect(commands.ran().filter((one) => one.startsWith('./remove'))).toHaveLength(times);
  });

  test('moves with the line that it waits for, under its own id', async () => {
    const { harness, push, prune, close, removals } = open();
    const plan = { name: 'web', path: 'web.plan.yaml' };
    for (const changes of [[shop], [line('web', './remove $N', { N: 'shop' })]]) await push(1, changes);
    await prune(1);
    const at = { commit: 'push 2', ...ofPull(1) };
    const options = { ...confirmed, only: 'web', moveTo: { plan, line: 'site' } };
    const { kept } = await reportOf(harness, { ...at, intent: 'prune', options });
    expect(kept).toEqual([expect.stringMatching(/to line app-\w+ of plan web/), expect.stringContaining('line site')]);
    await reportOf(harness, { ...at, plan, intent: 'destroy', options: confirmed });
    await close(1);
    expect(removals).toEqual(['./remove $APP APP=shop MODE=a', './remove $N N=shop']);
  });

  test('is forgotten with the line that it waits for', async () => {
    const { push, prune, forget, close, removals } = open();
    for (const plan of [[shop], [line('web', './remove $N', { N: 'shop' })]]) await push(1, plan);
    await prune(1);
    expect((await forget(1, 'web')).kept).toContainEqual(expect.stringContaining('line app of pr-1) (forgotten)'));
    expect([(await close(1)).managed, removals]).toEqual([0, []]);
  });
});

describe('a pruned command', () => {
  const named = { destroy: './remove "$APP"' };
  const [one, two] = [
    { APP: 'shop', V: '1' },
    { APP: 'shop', V: '2' },
  ];

  test.each([
    ['a new variable', deploy('app', one), deploy('web', { ...one, REGION: 'eu' })],
    ['another value', deploy('app', one), deploy('web', two)],
    ['another value that destroy does not mention', deploy('app', one, named), deploy('web', two, named)],
    ['another folder and value', deploy('app', one), deploy('web', two, { path: 'web' })],
    ['other commands', deploy('app', one), deploy('web', one, { run: './up', destroy: './down' })],
    ['a renamed variable', deploy('app', one, named), deploy('web', { NAME: 'shop' }, { destroy: './down "$NAME"' })],
    ['no destroy', deploy('app', one), deploy('web', two, { destroy: undefined })],
  ])('waits for its successor with %s', async (_edit, before, after) => {
    const { push, prune, close, removals } = open();
    await push(1, [before]);
    expect((await push(1, [after])).drift).toMatchObject([{ kind: 'orphan', line: 'app' }]);
    expect(await prune(1)).toMatchObject({
      status: 'complete',
      kept: [expect.stringContaining('line web may provide')],
    });
    expect(await push(1, [after])).toMatchObject({ drift: [], lines: [{ status: 'unchanged' }] });
    expect(removals).toEqual([]);
    expect(await close(1)).toMatchObject({ status: 'complete', managed: 0 });
    expect(removals).toContainEqual(expect.stringContaining('APP=shop V=1'));
  });

  test.each([
    ['was in the plan beside it', [deploy('other', { APP: 'blog' })], [deploy('other', { APP: 'blog' })], {}],
    ['names another app in its destroy', [], [deploy('other', { APP: 'blog' }, named)], named],
    ['is nothing like it', [], [commandLine('migrate', { env: { APP: 'shop' } })], {}],
  ])('does not wait for a line that %s', async (_how, beside, after, more) => {
    const { push, prune, removals } = open();
    await push(1, [deploy('app', { APP: 'shop' }, more)]);
    await push(1, [deploy('app', { APP: 'shop' }, more), ...beside]);
    await push(1, after);
    expect(await prune(1)).toMatchObject({ status: 'complete', kept: [] });
    expect(removals).toEqual([expect.stringContaining('APP=shop')]);
  });

  test.each([[['main', 'web']], [['web', 'main']]])(
    'waits for its successor in another plan, applied in the order %j',
    async (order) => {
      const { harness, push, prune, removals } = open();
      const plans = { main: planPath, web: 'web.plan.yaml' };
      const listed = Object.entries(plans).map(([name, path]) => ({ name, path }));
      putPolicy(harness, JSON.stringify({ version: 1, plans: listed, environments: { preview: { commands: {} } } }));
      harness.code.commit(commitOf('push 1'), plans.web, planOf([]));
      await push(1, [deploy('app', one)]);
      harness.pull(1, 'moved', []);
      harness.code.commit(commitOf('moved'), plans.web, planOf([deploy('web', two)]));
      const inPlan = (name: string, more: Partial<RunInput> = {}) =>
        reportOf(harness, {
          commit: 'moved',
          ...ofPull(1),
          plan: listed.find((plan) => plan.name === name) as RunInput['plan'],
          ...more,
        });
      for (const name of order) {
        await inPlan(name);
        if (name === order[0] && name === 'main')
          expect((await prune(1)).lines[0]?.problem?.code).toBe('RESOURCE_IN_USE');
      }
      expect((await prune(1)).kept).toEqual([expect.stringContaining('line web of pr-1 (preview, plan web)')]);
      expect(removals).toEqual([]);
      await inPlan('web', { intent: 'destroy', options: confirmed });
      expect(removals).toEqual(['./remove APP=shop V=1', './remove APP=shop V=2']);
    },
  );

  test('keeps waiting when its successor leaves and returns, or is renamed in turn', async () => {
    const { push, prune, removals } = open();
    const web = deploy('web', two, { destroy: './remove --all' });
    for (const plan of [[deploy('app', one)], [web]]) await push(1, plan);
    await prune(1);
    expect((await push(1, [])).drift).toHaveLength(2);
    expect((await push(1, [web])).drift).toEqual([]);
    await push(1, [deploy('site', { APP: 'shop', V: '3' }, { run: './up', destroy: './remove --all' })]);
    expect([(await prune(1)).kept.length, removals]).toEqual([2, []]);
  });

  test('waits for its successor in a protected environment, whose approved removal runs both', async () => {
    const { harness, removals } = open();
    await answer(harness, await runAwaitingApproval(harness, [deploy('app', one)], 'one'));
    const renamed = [deploy('web', two)];
    await answer(harness, await runAwaitingApproval(harness, renamed, 'two'));
    const pruned = await runAwaitingApproval(harness, renamed, 'two', { intent: 'prune', options: confirmed });
    expect((await harness.report(pruned.id)).kept).toEqual([expect.stringContaining('line web may provide')]);
    expect([pruned.outcome, removals]).toEqual(['complete', []]);
    await answer(harness, await runAwaitingApproval(harness, renamed, 'two', { intent: 'destroy' }));
    expect(removals).toEqual(['./remove APP=shop V=1', './remove APP=shop V=2']);
  });
});

test.each(['./remove app.toml', './remove', './remove $REGION'])(
  'two previews with their apps in a file each run `%s`',
  async (destroy) => {
    const { push, close, removals } = open();
    for (const pull of [1, 2]) await push(pull, [line('app', destroy)], { 'app.toml': `app=shop-${pull}` });
    await close(1);
    await close(2);
    expect(removals).toHaveLength(2);
  },
);

test.each(['./remove app.toml', './remove', './remove $REGION'])(
  'a failed push keeps the last good files for `%s`',
  async (destroy) => {
    const { harness, push, close, removals } = open();
    const plan = [deploy('app', {}, { destroy, when_changed: undefined })];
    await push(1, plan, { 'app.toml': 'app=one' });
    const { tool } = harness.runner;
    harness.runner.tool = () => ({ format: 1, toolOutput: '', ...toolFailed('apply-failed') });
    expect((await push(1, plan, { 'app.toml': 'app=two' })).status).toBe('failed');
    harness.runner.tool = tool;
    await close(1);
    expect(removals).toHaveLength(2);
  },
);

test('a destroy still runs before the database that a failed push moved its command off', async () => {
  const made = createCommandHarness();
  const { push, close, removals } = open(made);
  await push(1, [db(), seed('one')]);
  made.commands.next = ['apply-failed'];
  await push(1, [db(), commandLine('seed', { destroy: './remove', env: { TABLE: 'two' } })]);
  await close(1);
  expect(removals).toEqual(['./remove TABLE=one | db=1', './remove TABLE=two | db=1']);
});

describe('with `target`', () => {
  const app = (target: unknown, env: object, more: object = {}): object =>
    commandLine('app', { destroy: './remove "$REGION" "$BRANCH"', target, env, ...more });

  test('previews that share an app keep it until the last one closes, whatever else `destroy` mentions', async () => {
    const { push, close, removals } = open();
    await push(1, [app('shop', { REGION: 'eu', BRANCH: 'one' })]);
    await push(2, [app('shop', { REGION: 'eu', BRANCH: 'two' })]);
    expect(JSON.stringify(await close(1))).toContain('line app of pr-2');
    expect(removals).toEqual([]);
    await close(2);
    expect(removals.toSorted()).toEqual([
      './remove "$REGION" "$BRANCH" REGION=eu BRANCH=one',
      './remove "$REGION" "$BRANCH" REGION=eu BRANCH=two',
    ]);
  });

  test.each([
    ['shop-1', 'shop-2'],
    ['shop', 'shop/eu'],
    ['shop', 'Shop'],
  ])('%s is removed while %s stays, although both have the same values', async (first, second) => {
    const { push, close, removals } = open();
    await push(1, [app(first, { REGION: 'eu', BRANCH: 'b' })]);
    await push(2, [app(second, { REGION: 'eu', BRANCH: 'b' })]);
    await close(1);
    expect(removals).toEqual(['./remove "$REGION" "$BRANCH" REGION=eu BRANCH=b']);
  });

  test.each([
    ['the closed one', 1],
    ['the open one', 2],
  ])('if only %s declares it, a variable with that value counts as the same target', async (_which, declaring) => {
    const { push, close, removals } = open();
    for (const pull of [1, 2])
      await push(pull, [
        app(pull === declaring ? 'shop' : undefined, {
          REGION: `r${pull}`,
          BRANCH: `b${pull}`,
          ...(pull !== declaring && { APP: 'shop' }),
        }),
      ]);
    await close(1);
    expect(removals).toEqual([]);
  });

  test('if only one declares it, what would have waited still waits', async () => {
    const { push, close, removals } = open();
    await push(1, [app('app/shop', { REGION: 'eu', BRANCH: 'b' })]);
    await push(2, [app(undefined, { REGION: 'eu', BRANCH: 'b' })]);
    await close(1);
    expect(removals).toEqual([]);
  });

  test('a new target runs the line again, and the report names only the old target as left', async () => {
    const { push } = open();
    await push(1, [app('shop-a', { REGION: 'eu', BRANCH: 'b' })]);
    const edited = await push(1, [app('shop-a', { REGION: 'eu', BRANCH: 'c' })]);
    expect(edited.lines[0]?.notes).not.toHaveProperty('teardown');
    const moved = await push(1, [app('shop-b', { REGION: 'eu', BRANCH: 'c' })]);
    expect(moved.lines[0]?.notes).toMatchObject({
      because: expect.stringContaining('target changed'),
      teardown: expect.stringContaining('target=shop-a'),
    });
  });

  test('what a failed run made under another target is removed too, and under the same one only once', async () => {
    const { harness, commands } = createCommandHarness();
    const { push, close, removals } = open({ harness, commands });
    commands.next = ['apply-failed', 'apply-failed'];
    await push(1, [app('old', { REGION: 'eu', BRANCH: 'a' })]);
    await push(1, [app('shop', { REGION: 'eu', BRANCH: 'b' })]);
    await push(1, [app('shop', { REGION: 'eu', BRANCH: 'c' })]);
    await close(1);
    expect(removals.map((text) => text.slice(-1)).toSorted()).toEqual(['a', 'c']);
  });

  test('a target from a sensitive output is compared, and is neither stored nor shown', async () => {
    const { harness, push, close, removals } = open();
    const lines = (BRANCH: string) => [db(), app({ from: 'db.token' }, { REGION: 'eu', BRANCH })];
    const reports = [await push(1, lines('a'))];
    const stored = JSON.stringify(harness.memory.items());
    reports.push(await close(1));
    expect(removals).toHaveLength(1);
    expect(stored + JSON.stringify(reports)).not.toContain('token-of-');
  });
});
