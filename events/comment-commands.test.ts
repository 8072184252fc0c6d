import { expect, it } from 'vitest';
import { parseHandoverComment } from './comment-commands.ts';

it.each([
  ['forget db', { verb: 'forget', line: 'db' }],
  ['forget --all --orphans --env=staging\r\nbecause', { verb: 'forget', all: true, orphans: true, env: 'staging' }],
  ["move --to 'my plans/data.yaml' db --as store --plan shop", { verb: 'move', line: 'db', to: 'my plans/data.yaml', as: 'store', plan: 'shop' }],
])('reads /lockkeeper %s', (text, command) => {
  expect(parseHandoverComment(`/lockkeeper ${text}`)).toEqual(command);
});

it.each(['forget', 'forget db please', 'forget db --all', 'forget db --to x', 'forget db --plan', 'move db', 'move db --to --all', 'move --all --to x --as y'])(
  'keeps no argument of the invalid /lockkeeper %s',
  (text) => {
    expect(parseHandoverComment(`/lockkeeper ${text}`)).toEqual({ verb: text.split(' ')[0] });
  },
);

it.each(['/lockkeeper forgets db', 'please /lockkeeper forget db'])('takes %s for no command', (text) => {
  expect(parseHandoverComment(text)).toBeUndefined();
});
