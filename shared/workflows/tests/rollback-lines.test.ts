import { describe, expect, test } from 'vitest';
import { commandLine } from '../../../test/support/harness/commands.ts';
import { commitOf, scopeOf } from '../../../test/support/harness/harness.ts';
import { type Asked, createRollbacks, setting } from '../../../test/support/harness/rollbacks.ts';
import { stackLine } from '../../../test/support/harness/stacks.ts';
import { anyReader } from '../../advice/reader.ts';
import { hintOf, say } from '../../advice/sentences.ts';
import type { RunReport } from '../../model/run/report.ts';
import { rollbackAdvice } from '../../render/text/run/rollback-text.ts';
import { liveCommitsOf, readHead } from '../../store/ledger/head.ts';

const rollbackTexts = (report: RunReport): string[] =>
  rollbackAdvice(report).map((advice) => say(anyReader, ...advice));

describe.each(['production', 'staging'])('a rollback of %s', (environment) => {
  test('takes values back, keeps what was added, and runs no migration', async () => {
    const { release, rollBack, harness, commands } = createRollbacks(environment);
    const migrate = commandLine('migrate', { when_changed: ['db/*'] });
    await release('one', [migrate, setting('price', 1)], { 'db/1.sql': 'a' });
    const two = [migrate, { id: 'price', things: { price: 2, tax: 7 } }, setting('cache', 'on')];
    await release('two', two, { 'db/1.sql': 'a', 'db/2.sql': 'b' });

    const report = await rollBack();

    expect(report).toMatchObject({ status: 'complete', commit: commitOf('one'), drift: [] });
    expect(harness.provider.names()).toEqual(['cache=on', 'price=1', 'tax=7']);
    expect(commands.ran()).toHaveLength(2);
    expect(report.rollback?.stays).toEqual([
      { line: 'migrate', reason: 'forward-only', subjects: ['db/2.sql'] },
      { line: 'cache', reason: 'added', subjects: ['thing cache'] },
      { line: 'price', reason: 'added', subjects: ['thing tax'] },
    ]);
  });

  test('leaves out a stack that would delete, and the lines that need its changed outputs, until it is named', async () => {
    const { release, rollBack, harness, stack } = createRollbacks(environment);
    const plan = (n: number, more = {}) => [
      stackLine('net', { size: `s${n}`, host: 'db', ...more }, { outputs: ['size', 'host'] }),
      { id: 'pool', things: { pool: n, size: { from: 'net.size' } } },
      { id: 'app', things: { app: n, host: { from: 'net.host' } } },
    ];
    await release('one', plan(1));
    await release('two', plan(2, { orders: 'rows' }));

    const { rollback } = await rollBack();

    expect(stack('net')).toMatchObject({ 'thing.size': 's2', 'thing.orders': 'rows' });
    expect(harness.provider.names()).toEqual(['app=1', 'host=db', 'pool=2', 'size=s2']);
    expect(rollback?.stays).toEqual([
      { line: 'net', reason: 'destructive', subjects: ['delete thing.orders'] },
      { line: 'pool', reason: 'needs-outputs', subjects: ['net.size'] },
    ]);

    await rollBack({ include: ['pool'] });

    expect([stack('net')['thing.orders'], harness.provider.names()]).toEqual([
      'rows',
      ['app=1', 'host=db', 'pool=1', 'size=s2'],
    ]);

    await rollBack({ include: ['net'] });

    expect(stack('net')).toEqual({ 'thing.size': 's1', 'thing.host': 'db' });
    expect(harness.provider.names()).toEqual(['app=1', 'host=db', 'pool=1', 'size=s1']);
  });

  test('leaves out a stack whose deletion shows only after the stack before it has gone back', async () => {
    const { release, rollBack, stack } = createRollbacks(environment);
    await release('one', [stackLine('net', { size: 's1' }), stackLine('db', { a: 'x' }, { depends_on: ['net'] })]);
    await release('two', [
      stackLine('net', { size: 's2' }),
      stackLine('db', { a: 'x', b: 'y' }, { depends_on: ['net'] }),
    ]);

    const report = await rollBack();

    expect([stack('net'), stack('db')]).toEqual([{ 'thing.size': 's1' }, { 'thing.a': 'x', 'thing.b': 'y' }]);
    expect(report).toMatchObject({ status: 'complete', rollback: { stays: [{ line: 'db', loses: ['net'] }] } });
  });
});

test('a rollback in which every differing line stays is refused [MUT-4900]', async () => {
  const { release, rollBack, stack } = createRollbacks();
  await release('one', [stackLine('net', { disk: 'new:1' })]);
  await release('two', [stackLine('net', { disk: 'new:2' })]);

  const report = await rollBack();

  expect(report).toMatchObject({ status: 'failed', problem: { code: 'ROLLBACK_REFUSED' } });
  expect(rollbackTexts(report)).toContain('Stays: net, because going back would replace thing.disk.');
  expect(stack('net')).toEqual({ 'thing.disk': 'new:2' });
});

test('a rollback does not point the app at the database that a newer one has replaced', async () => {
  const { release, rollBack, harness } = createRollbacks();
  const plan = (name: string) => [
    { id: 'db', things: { [name]: 'rows' } },
    setting('url', { from: 'db.token' }),
    setting('banner', name),
  ];
  await release('one', plan('old'));
  await release('two', plan('new'));

  const { rollback } = await rollBack();

  expect(harness.provider.find('url')?.value).toBe(`token-of-${harness.provider.find('new')?.id}`);
  expect(harness.provider.find('banner')?.value).toBe('old');
  expect(rollback?.stays[0]).toEqual({ line: 'db', reason: 'destructive', subjects: ['replace thing new'] });
});

test('a command runs from the earlier commit if it opts in, and any line can opt out [MUT-4902]', async () => {
  const { release, rollBack, commands, harness } = createRollbacks();
  const plan = (n: string) => [
    commandLine('deploy', { env: { V: n }, on_rollback: 'run' }),
    setting('schema', n, n === '1' ? { on_rollback: 'stay' } : {}),
  ];
  await release('one', plan('1'));
  await release('two', plan('2'));

  await rollBack();

  expect(commands.ran()).toEqual(['./deploy V=1', './deploy V=2', './deploy V=1']);
  expect(harness.provider.names()).toEqual(['schema=2']);
});

test.each([
  ['has another state now', [stackLine('net', { a: 'x', b: 'y' }, { workspace: 'new' })], 'replace'],
  [
    'has given a resource to a new one',
    [stackLine('net', { a: 'x' }), stackLine('db', { b: 'y' })],
    'may have moved to db',
  ],
])('a stack that %s is not called rolled back', async (_what, newer, subject) => {
  const { release, rollBack } = createRollbacks('staging');
  await release('one', [stackLine('net', { a: 'x', b: 'y' })]);
  await release('two', newer);

  const { status, rollback } = await rollBack();

  expect([status, rollback?.stays[0]]).toMatchObject([
    'failed',
    { line: 'net', subjects: [expect.stringContaining(subject)] },
  ]);
});

test('an included line names the newer stack that it leaves running', async () => {
  const { release, rollBack } = createRollbacks('staging');
  await release('one', [stackLine('net', { a: 'x' }), setting('price', 1)]);
  await release('two', [stackLine('net', { a: 'y' }, { workspace: 'new' }), setting('price', 2)]);

  const { rollback } = await rollBack({ include: ['net'] });

  expect(rollback?.stays).toMatchObject([{ line: 'net', reason: 'added' }]);
});

test('a root that has moved to another folder with its state goes back', async () => {
  const { release, rollBack, stacks, stack } = createRollbacks('staging');
  await release('one', [stackLine('net', { a: '1' })]);
  stacks.states.set('infra/network', stacks.state());
  await release('two', [stackLine('net', { a: '2' }, { path: 'infra/network' })]);

  await rollBack();

  expect(stack('net')).toEqual({ 'thing.a': '1' });
});

test('an interrupted deploy script runs again from the earlier commit, once it is named', async () => {
  const { release, rollBack, commands } = createRollbacks('staging');
  for (const V of ['1', '2']) await release(V, [commandLine('deploy', { env: { V }, on_rollback: 'run' })]);
  commands.next.push('dies');

  const { lines } = await rollBack();
  const { status } = await rollBack({ include: ['deploy'] });

  expect(lines[0]?.problem && hintOf(lines[0].problem)).toMatch(/To run it again, run `[^`]* --include deploy /);
  expect([status, commands.ran().slice(2)]).toEqual(['complete', ['./deploy V=1', './deploy V=1']]);
});

test('a deploy script that has left the plan does not run', async () => {
  const { release, rollBack, commands } = createRollbacks('staging');
  await release('one', [commandLine('deploy', { on_rollback: 'run' }), setting('price', 1)]);
  await release('two', [setting('price', 2)]);

  expect([(await rollBack()).status, commands.ran()]).toEqual(['complete', ['./deploy']]);
});

test('naming a further line keeps the earlier exclusions', async () => {
  const { release, rollBack, harness } = createRollbacks('staging');
  for (const n of [1, 2])
    await release(`${n}`, [setting('a', n), setting('b', n), setting('c', n, { on_rollback: 'stay' })]);

  await rollBack({ exclude: ['b'] });
  await rollBack({ include: ['c'] });

  expect(harness.provider.names()).toEqual(['a=1', 'b=2', 'c=1']);
});

test('a renamed line stays if the newer commit says so, and its new id is not silently ignored', async () => {
  const { release, rollBack, harness } = createRollbacks('staging');
  await release('one', [{ id: 'db', things: { engine: 15 } }, setting('price', 1)]);
  await release('two', [{ id: 'orders', things: { engine: 16 }, on_rollback: 'stay' }, setting('price', 2)]);

  const { problem } = await rollBack({ exclude: ['orders'] });
  await rollBack();

  expect(problem && hintOf(problem)).toContain('Name `db` instead');
  expect(harness.provider.names()).toEqual(['engine=16', 'price=1']);
});

test('a line is not called rolled back while it would get the newer image from a command [MUT-4901]', async () => {
  const { release, rollBack, commands, harness } = createRollbacks();
  const plan = (n: string) => [
    commandLine('build', { env: { V: n }, outputs: { image: {}, registry: {} } }),
    { id: 'app', things: { app: n, image: { from: 'build.image' } } },
    { id: 'pull', things: { pull: n, registry: { from: 'build.registry' } } },
  ];
  commands.writes.push({ image: 'v1', registry: 'r' }, { image: 'v2', registry: 'r' });
  await release('one', plan('1'));
  await release('two', plan('2'));

  const { rollback } = await rollBack();

  expect(harness.provider.names()).toEqual(['app=2', 'image=v2', 'pull=1', 'registry=r']);
  expect(rollback?.stays[1]).toEqual({ line: 'app', reason: 'needs-outputs', subjects: ['build.image'] });

  const named = await rollBack({ include: ['app'] });

  expect(harness.provider.names()).toEqual(['app=1', 'image=v2', 'pull=1', 'registry=r']);
  expect(rollbackTexts(named).join(' ')).toContain('the newer value of build.image, which app still uses');
});

test('a sensitive output of a line that stays reaches its user, and is stored only encrypted', async () => {
  const { release, rollBack, harness } = createRollbacks();
  await release('one', [setting('db', 1), setting('url', `one \${lines.db.token}`)]);
  await release('two', [setting('db', 2), setting('url', `two \${lines.db.token}`)]);

  await rollBack({ exclude: ['db'] });

  expect(harness.provider.names()).toEqual(['db=2', 'url=one token-of-id-1']);
  const stored = [
    harness.memory.items(),
    harness.bucket.keys().map(harness.bucket.bodies),
    harness.logged,
    [...harness.code.checks.values()],
  ];
  expect(JSON.stringify(stored)).not.toContain('token-of-');
});

test.each<Asked>([{}, { exclude: ['db'] }])(
  'a deploy script in staging gets a credential from a line that does not go first (%j)',
  async (asked) => {
    const { release, rollBack, commands } = createRollbacks('staging');
    const plan = (n: string) => [
      setting('db', 1),
      commandLine('deploy', { env: { URL: { from: 'db.token' }, V: n }, on_rollback: 'run' }),
    ];
    await release('one', plan('1'));
    await release('two', plan('2'));

    expect((await rollBack(asked)).status).toBe('complete');
    expect(commands.ran().at(-1)).toBe('./deploy URL=token-of-id-1 V=1');
    expect((await release('fix', plan('3'))).outcome).toBe('complete');
  },
);

describe('order', () => {
  const written = ({ harness }: ReturnType<typeof createRollbacks>, n: number) =>
    harness.provider.writes
      .slice(-n)
      .map(({ path }) => harness.provider.things().find(({ id }) => path.endsWith(id))?.name);
  const chain = (n: number) => [
    setting('limit', n),
    commandLine('migrate', { env: { V: `${n}` }, depends_on: ['limit'] }),
    setting('code', n, { depends_on: ['migrate'] }),
    setting('flag', n, { depends_on: ['code'] }),
  ];

  test('is the reverse of the release, also across a line that stays [MUT-4903]', async () => {
    const world = createRollbacks();
    await world.release('one', chain(1));
    await world.release('two', chain(2));
    expect(written(world, 3)).toEqual(['limit', 'code', 'flag']);

    await world.rollBack();

    expect(written(world, 3)).toEqual(['flag', 'code', 'limit']);
  });

  test.each([
    ['two', 'one', ['flag', 'code', 'limit']],
    ['two', 'three', ['limit', 'code', 'flag']],
    ['one', 'two', ['limit', 'code', 'flag']],
  ])('after a rollback to %s, is for one to %s: %j', async (first, second, order) => {
    const world = createRollbacks();
    for (const [n, commit] of ['one', 'two', 'three'].entries()) await world.release(commit, chain(n));

    for (const commit of [first, second]) await world.rollBack({ to: commitOf(commit) });

    expect(written(world, 3)).toEqual(order);
  });

  test('brings back what the old code needs before that code', async () => {
    const world = createRollbacks();
    await world.release('one', chain(1));
    await world.release('two', chain(2));
    world.harness.provider.remove('limit');

    await world.rollBack();

    expect(written(world, 3).at(-1)).toBe('code');
  });

  test('keeps the setting if the old code fails to go live, and does not undo what has gone back', async () => {
    const { release, rollBack, commands, harness, stack } = createRollbacks();
    const plan = (n: string) => [
      stackLine('net', { access: n, host: 'db' }, { outputs: ['host'] }),
      commandLine('deploy', { env: { V: n, HOST: { from: 'net.host' } }, on_rollback: 'run' }),
      setting('flag', n),
    ];
    await release('one', plan('1'), {}, { rollback: 'restore' });
    await release('two', plan('2'), {}, { rollback: 'restore' });
    commands.next.push('apply-failed');

    const failed = await rollBack();

    expect(failed.status).toBe('failed');
    expect(commands.ran().at(-1)).toMatch(/HOST=db/);
    expect([stack('net')['thing.access'], harness.provider.names()]).toEqual(['2', ['flag=1']]);

    expect(await rollBack()).toMatchObject({ status: 'complete', commit: commitOf('one') });
    expect(stack('net')['thing.access']).toBe('1');
  });
});

test('a hand edit stops the rollback, whose advice does not apply the latest commit', async () => {
  const { release, rollBack, harness } = createRollbacks();
  await release('one', [setting('price', 1)]);
  await release('two', [setting('price', 2)]);
  harness.provider.edit('price', '9');

  const { lines } = await rollBack();
  await rollBack({ options: { busy: 'wait', reconcile: true } });

  expect(lines[0]?.problem && hintOf(lines[0].problem)).toContain(
    `rollback --to ${commitOf('one').slice(0, 7)} --reconcile --env production`,
  );
  expect(harness.provider.names()).toEqual(['price=1']);
});

test('a migration that failed is not called applied', async () => {
  const { release, rollBack, commands } = createRollbacks();
  const plan = (n: string) => [setting('price', n), commandLine('migrate', { env: { V: n }, depends_on: ['price'] })];
  await release('one', plan('1'));
  commands.next.push('apply-failed');
  await release('two', plan('2'));

  const { rollback } = await rollBack();

  expect(rollback?.stays).toEqual([{ line: 'migrate', reason: 'unfinished', subjects: [] }]);
});

test('the hold names the target of the rollback that replaced another', async () => {
  const { release, ask, rollBack, holds } = createRollbacks();
  const first = await release('1', [setting('price', 1)]);
  for (const n of ['2', '3']) await release(n, [setting('price', n)]);
  await ask();

  await rollBack({ to: first.id, triggeredBy: 'bo' });

  expect((await holds()).map(({ cause }) => cause)).toContainEqual(
    expect.objectContaining({ to: first.commit, by: 'bo' }),
  );
});

describe('another try of a rollback that wrote nothing', () => {
  const options = { busy: 'wait', reconcile: true } as const;
  async function released() {
    const world = createRollbacks();
    for (const n of ['1', '2', '3']) await world.release(n, [setting('db', n), setting('price', n)]);
    return { ...world, to: world.runs()[0]?.id ?? '' };
  }

  test.each(['failed', 'awaiting'])('keeps the target and exclusions of one that is %s', async (state) => {
    const { ask, rollBack, harness, to } = await released();
    if (state === 'failed') harness.provider.edit('price', '9');
    await ask({ to, exclude: ['db'] });

    await rollBack({ options });

    expect(harness.provider.names()).toEqual(['db=3', 'price=1']);
  });

  test('adds an exclusion to one that waits, and --reconcile then goes no further', async () => {
    const { ask, rollBack, harness, to } = await released();
    await ask({ to });

    await rollBack({ exclude: ['db'] });
    await rollBack({ options });

    expect(harness.provider.names()).toEqual(['db=3', 'price=1']);
  });

  test.each<[string[], Asked, string[]]>([
    [['db', 'price'], { include: ['price'] }, ['db=3', 'price=2']],
    [['db', 'price'], {}, ['db=2', 'price=2']],
    [['typo'], { options }, ['db=2', 'price=2']],
  ])('after a refusal to exclude %j, %j leaves %j', async (exclude, asked, live) => {
    const { ask, rollBack, harness } = await released();
    expect((await ask({ exclude })).outcome).toBe('failed');

    await rollBack(asked);

    expect(harness.provider.names()).toEqual(live);
  });
});

test('a line that the failed release never reached keeps its commit', async () => {
  const { release, rollBack, commands, harness } = createRollbacks();
  const plan = (n: string) => [
    setting('price', n),
    commandLine('migrate', { env: { V: n }, depends_on: ['price'] }),
    setting('flag', n, { depends_on: ['migrate'] }),
  ];
  await release('one', plan('1'));
  commands.next.push('apply-failed');
  await release('two', plan('2'));

  await rollBack({ exclude: ['flag'] });

  const head = await readHead(harness.memory.table, scopeOf('main', 'production'));
  expect(liveCommitsOf(head)?.lines).toEqual({ migrate: commitOf('two') });
});

test.each<Asked[]>([
  [{ include: ['build'] }, { include: ['build'] }],
  [{ include: ['build'], exclude: ['deploy'] }, { include: ['deploy'] }],
])('a deploy script runs once more after its build has gone back (%j, %j)', async (...steps) => {
  const { release, rollBack, commands } = createRollbacks();
  const plan = (n: string) => [
    commandLine('build', { env: { BUILD: n } }),
    commandLine('migrate', { env: { V: n }, depends_on: ['build'] }),
    commandLine('deploy', { env: { DEPLOY: n }, depends_on: ['migrate'], on_rollback: 'run' }),
  ];
  await release('one', plan('1'));
  await release('two', plan('2'));
  expect((await rollBack()).rollback?.stays[0]).toMatchObject({ line: 'build', usedBy: ['deploy'] });

  for (const asked of steps) await rollBack(asked);

  expect(commands.ran().slice(7)).toEqual(['./build BUILD=1', './deploy DEPLOY=1']);
});

test('a command that ran in an earlier stage has gone back', async () => {
  const { release, rollBack, commands } = createRollbacks();
  const plan = (n: string) => [
    commandLine('build', { env: { V: n }, outputs: { image: {} } }),
    stackLine('app', { image: { from: 'build.image' } }),
  ];
  commands.writes.push({ image: 'v1' }, { image: 'v2' }, { image: 'v1' });
  await release('one', plan('1'));
  await release('two', plan('2'));

  expect(rollbackTexts(await rollBack({ include: ['build'] }))[0]).toContain('Went back: build, app.');
});

test('a revert deploys its build, although the deploy script has already gone back', async () => {
  const { release, rollBack, commands } = createRollbacks();
  const plan = (build: string, deploy = build) => [
    commandLine('build', { env: { V: build }, when_changed: ['src'] }),
    commandLine('deploy', { env: { V: deploy }, when_changed: ['src'], depends_on: ['build'], on_rollback: 'run' }),
  ];
  const files = { 'src/app.js': '' };
  await release('one', plan('1'), files);
  await release('two', plan('2'), files);
  await rollBack();

  await release('revert', plan('1'), files);
  await release('later', plan('3', '1'), files);

  expect(commands.ran().slice(5)).toEqual(['./build V=1', './deploy V=1', './build V=3']);
});

test.each(['included', 'reverted'])('a deploy script runs again after the stack that stayed is %s', async (how) => {
  const { release, rollBack, commands, stack } = createRollbacks();
  const plan = (n: string) => [
    stackLine('image', { [`v${n}`]: 'built' }),
    commandLine('deploy', { env: { V: n }, when_changed: ['src'], depends_on: ['image'], on_rollback: 'run' }),
  ];
  const files = { 'src/app.js': '' };
  await release('one', plan('1'), files);
  await release('two', plan('2'), files);
  expect((await rollBack()).rollback?.stays).toMatchObject([{ line: 'image', usedBy: ['deploy'] }]);

  await (how === 'included' ? rollBack({ include: ['image'] }) : release('revert', plan('1'), files));

  expect([stack('image'), commands.ran().slice(3)]).toEqual([{ 'thing.v1': 'built' }, ['./deploy V=1']]);
});

test.each(['image', 'deploy'])(
  'a script that ran before its stack says so, and runs again with --include %s',
  async (id) => {
    const { release, rollBack, commands } = createRollbacks();
    for (const n of ['1', '2'])
      await release(n, [
        stackLine('image', { code: n }),
        commandLine('deploy', { env: { V: n }, depends_on: ['image'], on_rollback: 'run' }),
      ]);
    expect((await rollBack()).rollback?.ranFirst).toEqual(['deploy']);

    const { rollback } = await rollBack({ include: [id] });

    expect([rollback?.ranFirst, commands.ran().slice(3)]).toEqual([undefined, ['./deploy V=1']]);
  },
);

test.each(['run', 'stage'])('a script whose stack goes back in a later %s runs again, once', async (later) => {
  const { release, rollBack, commands } = createRollbacks();
  for (const n of ['1', '2'])
    await release(n, [
      stackLine('base', { size: later === 'stage' ? n : 'same' }),
      stackLine('image', { code: n }, { depends_on: ['base'] }),
      commandLine('deploy', { env: { V: n }, depends_on: ['image'], on_rollback: 'run' }),
    ]);
  const to = commitOf('1');
  if (later === 'run') expect((await rollBack({ exclude: ['image'] })).rollback?.ranFirst).toBeUndefined();
  expect((await rollBack({ to })).rollback?.ranFirst).toEqual(['deploy']);
  expect((await rollBack({ to, exclude: ['deploy'] })).rollback?.ranFirst).toEqual(['deploy']);

  const { rollback } = await rollBack({ to });
  await rollBack({ to });

  expect([rollback?.ranFirst, commands.ran().slice(3)]).toEqual([undefined, ['./deploy V=1']]);
});

test('a line has gone back, although a hand edit of its dependency then stops the rollback', async () => {
  const { release, ask, approved, harness } = createRollbacks();
  for (const n of ['1', '2']) await release(n, [setting('limit', n), setting('code', n, { depends_on: ['limit'] })]);
  const asked = await ask();
  harness.provider.edit('limit', '9');

  const report = await harness.report((await approved(asked)).id);

  expect([report.status, harness.provider.names()]).toEqual(['failed', ['code=1', 'limit=9']]);
  expect(rollbackTexts(report)[0]).toContain('Went back: code.');
  const head = await readHead(harness.memory.table, scopeOf('main', 'production'));
  expect(liveCommitsOf(head)?.lines).toEqual({ limit: commitOf('2') });
});

test('a long label of what stays keeps its end', async () => {
  const { release, rollBack } = createRollbacks();
  await release('one', [setting('price', 1)]);
  await release('two', [{ id: 'price', things: { price: 2, [`${'parent_'.repeat(15)}item`]: 1 } }]);

  expect(rollbackTexts(await rollBack())[1]).toMatch(/\(thing parent\w+…\w+_item\)\.$/);
});
