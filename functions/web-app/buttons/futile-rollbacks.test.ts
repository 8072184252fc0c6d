import { expect, test } from 'vitest';
import { commandLine } from '../../../test/support/harness/commands.ts';
import { actInConsole } from '../../../test/support/harness/console.ts';
import { repository } from '../../../test/support/harness/harness.ts';
import { createChain } from '../../../test/support/harness/promotion.ts';
import { serveUi } from '../../../test/support/ui/serve.ts';

const policy = {
  events: { push: ['staging'] },
  environments: { staging: { commands: {}, approval_channels: ['console'] } },
};

test.each([
  ['only a command has run', {}, 'same', false],
  ['the command is marked to run in a rollback', { on_rollback: 'run' }, 'same', true],
  ['a value has changed too', {}, 'other', true],
])('if %s, Roll back is offered exactly when it works', async (_name, mark, value, works) => {
  const chain = createChain(policy);
  const { harness } = chain;
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  const lines = (x: string, to: string) => [
    commandLine('migrate', { ...mark, env: { TO: to } }),
    { id: 'values', things: { x } },
  ];
  await chain.merge('one', lines('same', 'first'), { environments: ['staging'] });
  await chain.merge('two', lines(value, 'second'), { environments: ['staging'] });
  const [to = '', of = ''] = chain.runs('staging').map(({ id }) => id);
  const ui = await serveUi(harness, repository, { name: 'kim', through: 'console' });

  const [card] = (await ui.get('overview')).releases;
  const offers = [
    card?.buttons.find(({ action }) => action === 'rollback'),
    (await ui.get('history')).environments[0]?.releases[1]?.rollback,
    (await ui.get('run', { run: of })).rollback,
  ];
  expect(offers.map(Boolean)).toEqual([works, works, works]);
  expect(card?.refusal).toEqual(works ? undefined : expect.stringContaining('does not undo the commands of line'));

  await actInConsole(harness, 'kim', { verb: 'rollback', environment: 'staging', plan: 'main', of, to });
  expect(chain.runs('staging').at(-1)?.progress.problem?.code).toBe(works ? undefined : 'ROLLBACK_REFUSED');
});

test('a rollback that its plan refused is not offered again, and neither is its Retry', async () => {
  const chain = createChain(policy);
  const { harness } = chain;
  harness.code.repository = { id: repository.id, defaultBranch: 'main' };
  await chain.merge('one', [{ id: 'values', things: { x: '1' } }], { environments: ['staging'] });
  await chain.merge('two', [{ id: 'values', things: { x: '1', added: '1' } }], { environments: ['staging'] });
  const [to = '', of = ''] = chain.runs('staging').map(({ id }) => id);
  await actInConsole(harness, 'kim', { verb: 'rollback', environment: 'staging', plan: 'main', of, to });
  const ui = await serveUi(harness, repository, { name: 'kim', through: 'console' });
  const [card] = (await ui.get('overview')).releases;
  const { buttons } = await ui.get('run', { run: chain.runs('staging').at(-1)?.id ?? '' });
  expect([card?.buttons, card?.refusal, buttons]).toEqual([[], expect.stringContaining('Nothing goes back'), []]);
});
