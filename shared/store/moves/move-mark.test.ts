import { expect, it } from 'vitest';
import { createHarness, repository } from '../../../test/support/harness/harness.ts';
import { hintOf } from '../../advice/sentences.ts';
import { always } from '../../ports/table.ts';
import { shownCommand } from '../../text/shell-quote.ts';
import { moveKey, stateMoved } from './move-mark.ts';

const lines = (value: string) => [{ id: 'a', things: { x: value } }];

it.each([
  ['moved', /moved from this store to the folder there on 2026-03-01/],
  ['leaving', /is being copied from this store to the folder there/],
  ['aborting', /from this store to the folder there is being aborted/],
  ['arriving', /is being copied from the folder there to this store/],
])('neither a push, a close nor the clean-up writes while the mark is %s [MUT-422]', async (step, message) => {
  const harness = createHarness();
  await harness.release(7, 'one', lines('1'));
  const before = harness.provider.names();
  const put = { format: 1, step, copy: 'c', other: 'the folder there', flags: '', at: '2026-03-01T00:00:00.000Z' };
  await harness.world().table.write(moveKey(repository.id), { put }, always);

  const runs = [await harness.release(7, 'two', lines('2')), await harness.release(8, 'new', lines('3'))];
  for (const { progress } of [...runs, await harness.close(7, 'two')])
    expect(progress.problem).toMatchObject({ code: 'STATE_MOVED', message: expect.stringMatching(message) });
  harness.queues.deliver({
    queue: 'control',
    at: harness.clock.now(),
    message: { format: 4, look: 'left', group: 'schedule' },
  });
  await harness.quiet();
  expect(harness.provider.names()).toEqual(before);
  expect([...harness.code.comments.values()].join()).toContain('the folder there');
});

it.each([
  [['--from', 'local', '--to', 'postgres:new']],
  [['--from', "local:kim's --to state", '--to', 'postgres', '--state-dir', 'my state']],
])('an interrupted copy advises the flags %j that started it', (words) => {
  const flags = shownCommand(words);
  const { problem } = stateMoved({
    step: 'leaving',
    copy: 'c1',
    other: 'PostgreSQL',
    flags,
    at: '2026-01-01T00:00:00Z',
  });
  expect(hintOf(problem)).toContain(`\`lockkeeper state copy ${flags}\``);
  expect(hintOf(problem)).toContain(`\`lockkeeper state copy ${flags} --abort\``);
});
