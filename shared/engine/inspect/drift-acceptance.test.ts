import { expect, it } from 'vitest';
import type { Run } from '../../model/run/run.ts';
import type { RunLine } from '../../model/run/run-line.ts';
import { nothingToAccept } from './drift-acceptance.ts';

it('refuses to accept drift on a stack and suggests drift.ignore', () => {
  const run = { round: 1, options: { accept: 'net' } } as unknown as Run;
  const line = (spec: object) => ({ spec: { id: 'net', ...spec } }) as unknown as RunLine;
  expect(nothingToAccept({ run, line: line({ stack: {} }) })).toMatchObject({
    code: 'NOTHING_TO_ACCEPT',
    hint: expect.stringContaining('drift.ignore'),
  });
  expect(nothingToAccept({ run, line: line({}) })).toMatchObject({
    message: 'Line net has not been changed outside Lockkeeper, so there is nothing to accept.',
  });
  expect(nothingToAccept({ run: { ...run, round: 2 }, line: line({ stack: {} }) })).toBeUndefined();
});
