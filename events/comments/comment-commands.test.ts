import { expect, it } from 'vitest';
import { parseComment } from './comment-commands.ts';

const id = '3f2a9c81e4d0';
const commandOf = (body: string) => parseComment(body.replaceAll('$', id))?.command;
const [approve, reject] = ['approve', 'reject'].map((verdict) => ({ answered: { verdict, digest: id } }));

it.each([
  ['/LockKeeper APPROVE 3F2A9C81E4D0', approve],
  ['/lockkeeper approve $, looks good - thanks', approve],
  ['\n`/lockkeeper approve $`\nthanks', approve],
  ['/lockkeeper approve `$`.', approve],
  ['/lockkeeper approve $ all good', approve],
  ['/lockkeeper approve a good plan', { answered: { verdict: 'approve', digest: '(none)' } }],
  ['Not today.\r\n/lockkeeper Reject $ --force is wrong', reject],
  ['> /lockkeeper approve $\n\n/lockkeeper reject $', reject],
  ['/lockkeeper Retry, a flaky build', {}],
  ['/lockkeeper retry all', {}],
  ['/lockkeeper retry $ please', { runCommand: { verb: 'retry', of: id } }],
  ['/lockkeeper run retry $', { runCommand: { verb: 'retry', of: id } }],
  ['/lockkeeper retry --ENV staging', { only: { env: 'staging' } }],
  ['/lockkeeper undo --Restore $ sorry', { runCommand: { verb: 'undo', of: id, restore: true } }],
  ['/lockkeeper PRUNE --ALL thanks', { prune: { all: true } }],
  ["/lockkeeper Recreate Db it's stale", { lineCommand: { verb: 'recreate', line: 'Db' } }],
  [
    '/lockkeeper accept db UNTIL 7d a test --env qa',
    { lineCommand: { verb: 'accept', line: 'db', until: '7d', reason: 'a test' }, only: { env: 'qa' } },
  ],
  [
    '/lockkeeper accept db --until 7d --reason "a test"',
    { lineCommand: { verb: 'accept', line: 'db', until: '7d', reason: 'a test' } },
  ],
  ['/lockkeeper hotfix 500s on checkout', { hotfix: {} }],
  ['/lockkeeper hotfix $ --reason "it is down"', { hotfix: { run: id } }],
  ['/lockkeeper hotfix it is down --skip=order --env qa', { hotfix: { skip: 'order' }, only: { env: 'qa' } }],
  ['/lockkeeper hotfix --skip approval it is down', { unclear: { why: 'flag', verb: 'hotfix' } }],
  ['/lockkeeper hotfix skip window', { unclear: { why: 'text', verb: 'hotfix' } }],
  ['/lockkeeper hotfix not needed', { unclear: { why: 'text', verb: 'hotfix' } }],
  ['We could:\n/lockkeeper hotfix it is down', { unclear: { why: 'place', verb: 'hotfix' } }],
  ['/lockkeeper forget db please', { handover: { verb: 'forget', line: 'db' } }],
  [
    '/lockkeeper forget --all --orphans --env=staging\r\nbecause',
    { handover: { verb: 'forget', all: true, orphans: true, env: 'staging' } },
  ],
  [
    "/lockkeeper move --to 'my plans/data.yaml' db --as store --plan shop",
    { handover: { verb: 'move', line: 'db', to: 'my plans/data.yaml', as: 'store', plan: 'shop' } },
  ],
])('reads %j', (body, command) => {
  expect(commandOf(body)).toEqual(command);
});

it.each([
  ['/lockkeeper', 'help'],
  ['/lockkeeper HELP me', 'help'],
  ['/lockkeeper prune --help', 'help'],
  ['/lockkeeper forgets db', 'verb'],
  ['/lockkeeper constructor', 'verb'],
  ['/lockkeeper cancel a run', 'argument'],
  ['/lockkeeper recreate', 'argument'],
  ['/lockkeeper prune --all --dry-run', 'flag'],
  ['/lockkeeper prune db —dry-run', 'flag'],
  ['/lockkeeper prune --all except the database', 'text'],
  ['/lockkeeper forget db orphans', 'text'],
  ['/lockkeeper undo $ restore', 'text'],
  ['/lockkeeper approve $ if the tests pass', 'text'],
  ['/lockkeeper approve $ and $', 'text'],
  ['You could run\n/lockkeeper prune --all', 'place'],
  ['`/lockkeeper approve $` would release it', 'place'],
  ['- /lockkeeper approve $', 'place'],
  ['```\n/lockkeeper approve $\n```', 'place'],
  ['No, /lockkeeper reject $', 'place'],
])('only replies to %j', (body, why) => {
  expect(commandOf(body)).toEqual({ unclear: expect.objectContaining({ why }) });
});

it.each([
  'forget',
  'forget db --to x',
  'forget db --plan',
  'move db',
  'move db --to --all',
  'move --all --to x --as y',
])('keeps no argument of the invalid /lockkeeper %s', (text) => {
  expect(commandOf(`/lockkeeper ${text}`)).toEqual({ handover: { verb: text.split(' ')[0] } });
});

it.each([
  'please /lockkeeper forget db',
  '> /lockkeeper approve $',
  'The log:\n````\n```\n/lockkeeper reject $\n````',
  '<!--\n/lockkeeper approve $\n-->',
  '/lockkeeper.yaml is wrong',
  '/lockkeepers approve $',
])('takes %j for no command', (body) => {
  expect(commandOf(body)).toBeUndefined();
});

it.each([
  ['', undefined],
  [' this breaks checkout', 'this breaks checkout'],
  [': too early\r\nwait for Monday', 'too early\nwait for Monday'],
  ['\n\ntoo early\n/lockkeeper retry', 'too early'],
  [' --reason "too early"', 'too early'],
])('reads the reason of a rejection followed by %j', (text, reason) => {
  expect(parseComment(`/lockkeeper reject ${id}${text}`)).toMatchObject({ command: reject, ...(reason && { reason }) });
  expect(parseComment(`/lockkeeper reject ${id}${text}`)?.reason).toBe(reason);
});

it.each([
  ['/lockkeeper hold errors are up', { command: { hold: { verb: 'hold' } }, reason: 'errors are up' }],
  [
    'Look at the graph.\n/lockkeeper hold --env eu --plan web\nonly in Paris',
    { command: { hold: { verb: 'hold' }, only: { env: 'eu', plan: 'web' } }, reason: 'only in Paris' },
  ],
  ['/lockkeeper hold --sha abc why', { command: { unclear: { why: 'flag' } } }],
  ['Please /lockkeeper hold this one', { command: { unclear: { why: 'place' } } }],
  ['/lockkeeper unhold --env eu', { command: { hold: { verb: 'unhold' }, only: { env: 'eu' } } }],
  ['/lockkeeper env unhold eu --plan web', { command: { hold: { verb: 'unhold' }, only: { env: 'eu', plan: 'web' } } }],
  ['/lockkeeper unhold staging only', { command: { unclear: { why: 'text' } } }],
  ['/lockkeeper unhold staging --env eu', { command: { unclear: { why: 'text' } } }],
  ['Fine now.\n/lockkeeper unhold', { command: { unclear: { why: 'place' } } }],
  ['/lockkeeper reject wrong region', { command: { answered: { verdict: 'reject' } }, reason: 'wrong region' }],
])('reads the hold in %j', (body, parsed) => {
  expect(parseComment(body)).toMatchObject(parsed);
});
