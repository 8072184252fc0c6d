import { expect, it } from 'vitest';
import { anyReader } from '../../../advice/reader.ts';
import { say } from '../../../advice/sentences.ts';
import { cancelledAdvice } from './ended-hint.ts';

const run = { id: '5d41402abc4b2a76b9719d911017c592', kind: 'apply' } as const;

it.each([
  [
    'had written nothing',
    run,
    ['skipped', 'create'],
    [],
    'No changes were made. To start again, run `lockkeeper run retry 5d41402abc4b`.',
  ],
  [
    'had applied a line',
    run,
    ['applied', 'skipped'],
    [],
    'Applied changes were kept. To remove what the run created, run `lockkeeper run undo 5d41402abc4b`.',
  ],
  [
    'had applied one in an earlier round',
    run,
    [],
    ['db'],
    'Applied changes were kept. To remove what the run created, run `lockkeeper run undo 5d41402abc4b`.',
  ],
  [
    'had removed some',
    { ...run, kind: 'destroy' },
    ['destroyed'],
    [],
    'Deleted resources were not restored. To delete the rest, run `lockkeeper run retry 5d41402abc4b`.',
  ],
] as const)('the hint for a cancelled run that %s', (_what, stopped, statuses, stays, hint) => {
  expect(
    say(
      anyReader,
      ...cancelledAdvice(
        stopped,
        statuses.map((status) => ({ status })),
        stays,
      ),
    ),
  ).toBe(hint);
});
