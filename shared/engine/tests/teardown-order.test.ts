/** A removal follows the dependencies of what is deployed, whatever the plan has said since. */

import { expect, test } from 'vitest';
import { putPolicy } from '../../../test/support/harness/approvals.ts';
import { commandLine, createCommandHarness } from '../../../test/support/harness/commands.ts';
import { commitOf, planOf, planPath } from '../../../test/support/harness/harness.ts';
import type { FakeCommands } from '../../../test/support/ports/fake-commands.ts';

const line = (id: string, needs: string[] = [], more: object = {}, name = id) =>
  commandLine(id, { run: `./${name}`, destroy: `./remove-${name}`, depends_on: needs, ...more });

interface Push {
  readonly lines: readonly object[];
  readonly ends?: FakeCommands['next'];
  readonly writes?: FakeCommands['writes'];
  readonly only?: string[];
  readonly pull?: number;
  /** A line to forget afterwards. */
  readonly forgets?: string;
}

/** The order of the `destroy` commands when every pull request closes. Of those that may start, the last starts first if `isReversed`. */
async function removedAfter(pushes: readonly Push[], isReversed: boolean): Promise<string[]> {
  const { harness, commands } = createCommandHarness();
  const pulls = new Set<number>();
  for (const [index, { lines, ends = [], writes = [], only, pull = 1, forgets }] of pushes.entries()) {
    [commands.next, commands.writes] = [[...ends], [...writes]];
    harness.clock.advance(1000);
    harness.pull(pull, `push ${index}`, lines);
    const options = { busy: 'wait', ...(only && { selection: { only } }) } as const;
    await harness.command({
      commit: `push ${index}`,
      scope: `pr-${pull}`,
      pullRequest: pull,
      branch: `feat-${pull}`,
      options,
    });
    await harness.quiet();
    pulls.add(pull);
    if (forgets === undefined) continue;
    const forget = { busy: 'wait', confirmed: true, forget: true, only: forgets } as const;
    await harness.command({ intent: 'prune', commit: `push ${index}`, scope: `pr-${pull}`, options: forget });
    await harness.quiet();
  }
  for (const pull of pulls) {
    const options = { busy: 'wait', confirmed: true } as const;
    await harness.command({ intent: 'destroy', commit: 'push 0', scope: `pr-${pull}`, pullRequest: pull, options });
    await harness.quiet((ready) => (isReversed ? ready - 1 : 0));
  }
  return [...new Set(commands.ran().flatMap((text) => /^\.\/remove-(\w+)/.exec(text)?.[1] ?? []))];
}

const first: Push = { lines: [line('db'), line('web', ['db'])] };
const [edited, failing] = [{ run: './other' }, ['apply-failed'] as FakeCommands['next']];
const reversed = [line('db', ['web']), line('web', [], edited)];
const renamed = line('database', [], {}, 'db');
const [shared, usesIt] = [{ id: 'db', things: { db: '1' } }, { env: { URL: { from: 'db.token' } } }];
const withId = { outputs: ['id'] };

test.each<[string, Push[], string[]]>([
  [
    'a failed push drops the dependency',
    [first, { lines: [line('db'), line('web', [], edited)], ends: failing }],
    ['web', 'db'],
  ],
  ['a reversal fails', [first, { lines: reversed, ends: failing }], ['web', 'db']],
  ['a reversal succeeds', [first, { lines: reversed }], ['db', 'web']],
  ['a partial run reverses it', [first, { lines: reversed, only: ['db'] }], ['db', 'web']],
  [
    'a reversal succeeds after a failed run with another id',
    [
      {
        lines: [line('db'), line('web', ['db'], withId)],
        ends: ['succeeds', 'apply-failed'],
        writes: [{}, { id: 'a' }],
      },
      { lines: [line('db', ['web']), line('web', [], withId)], writes: [{ id: 'b' }] },
    ],
    ['db', 'web'],
  ],
  ['one push drops the app and renames the database', [first, { lines: [renamed] }], ['web', 'db']],
  [
    'a line between the two leaves nothing behind',
    [
      { lines: [line('db'), line('migrate', ['db'], { destroy: undefined }), line('web', ['migrate'])] },
      { lines: [line('db')] },
    ],
    ['web', 'db'],
  ],
  [
    'a line between the two is forgotten',
    [{ lines: [line('db'), line('seed', ['db']), line('web', ['seed'])], forgets: 'seed' }],
    ['web', 'db'],
  ],
  [
    'both wait for one shared database',
    [{ lines: [shared, line('role', [], usesIt), line('web', ['role'], usesIt)] }, { pull: 2, lines: [shared] }],
    ['web', 'role'],
  ],
  [
    'both were passed to another preview',
    [
      first,
      {
        pull: 2,
        lines: [
          line('db', [], { destroy: './remove-db again' }),
          line('web', ['db'], { destroy: './remove-web again' }),
        ],
      },
    ],
    ['web', 'db'],
  ],
])('the order is that of what is deployed if %s', async (_what, pushes, order) => {
  for (const isReversed of [false, true]) expect(await removedAfter(pushes, isReversed)).toEqual(order);
});

test('lines that move to another plan under new ids keep their order', async () => {
  const { harness, commands } = createCommandHarness();
  const data = { name: 'data', path: 'data.plan.yaml' };
  const plans = [{ name: 'main', path: planPath }, data];
  putPolicy(harness, JSON.stringify({ version: 1, plans, environments: { preview: { commands: {} } } }));
  const inScope = { scope: 'pr-1', pullRequest: 1, branch: 'feat-1' };
  const moved = [line('database', [], {}, 'db'), line('site', ['database'], {}, 'web')];
  for (const [commit, own, other] of [
    ['one', first.lines, []],
    ['two', [], moved],
  ] as const) {
    harness.pull(1, commit, own);
    harness.code.commit(commitOf(commit), data.path, planOf(other));
    await harness.command({ commit, ...inScope });
    await harness.quiet();
  }
  await harness.command({
    intent: 'destroy',
    commit: 'two',
    ...inScope,
    plan: data,
    options: { busy: 'wait', confirmed: true },
  });
  await harness.quiet();
  expect(commands.ran()).toEqual(['./db', './web', './remove-web', './remove-db']);
});
