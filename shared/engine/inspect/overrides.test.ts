import { expect, it } from 'vitest';
import type { RunLine } from '../../model/run/lines/run-line.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { nothingToAccept } from './overrides.ts';

it('refuses to accept drift on a stack and suggests drift.ignore', () => {
  const run = decodeRun({ round: 1, options: { accept: 'net' } });
  const line = (spec: object) => ({ spec: { id: 'net', ...spec } }) as unknown as RunLine;
  expect(nothingToAccept({ run, line: line({ kind: 'stack' }) })).toMatchObject({
    code: 'NOTHING_TO_ACCEPT',
    hint: expect.stringContaining('drift.ignore'),
  });
  expect(nothingToAccept({ run, line: line({ kind: 'inline' }) })).toMatchObject({
    message: 'Line net has no edited resource, so there is nothing to accept. A deletion cannot be accepted.',
  });
  expect(nothingToAccept({ run: { ...run, round: 2 }, line: line({ kind: 'stack' }) })).toBeUndefined();
});
