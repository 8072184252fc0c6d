import { expect, it } from 'vitest';
import { cancelledHint } from './cancelled-hint.ts';

const run = { id: '5d41402abc4b2a76b9719d911017c592', kind: 'apply' } as const;

it.each([
  [
    'had written nothing',
    run,
    ['skipped', 'create'],
    [],
    'No changes were made. Run `lockkeeper run retry 5d41402abc4b` to start again.',
  ],
  [
    'had applied a line',
    run,
    ['applied', 'skipped'],
    [],
    'Applied changes were kept. Run `lockkeeper run undo 5d41402abc4b` to remove what the run created.',
  ],
  [
    'had applied one in an earlier round',
    run,
    [],
    ['db'],
    'Applied changes were kept. Run `lockkeeper run undo 5d41402abc4b` to remove what the run created.',
  ],
  [
    'had removed some',
    { ...run, kind: 'destroy' },
    ['destroyed'],
    [],
    'Deleted resources were not restored. Run `lockkeeper run retry 5d41402abc4b` to delete the rest.',
  ],
] as const)('the hint for a cancelled run that %s', (_what, stopped, statuses, stays, hint) => {
  expect(
    cancelledHint(
      stopped,
      statuses.map((status) => ({ status })),
      stays,
    ),
  ).toBe(hint);
});
