import { expect, test } from 'vitest';
import type { Reader } from './reader.ts';
import { say } from './sentences.ts';

const reader = { mode: 'postgres', hasReviewRole: true, environment: 'production', branch: 'main', run: 'r' } as const;
const [job, terminal]: readonly [Reader, Reader] = [
  { ...reader, channel: 'job' },
  { ...reader, channel: 'terminal' },
];

test('with the review role, only a terminal is told to read the run, and nobody to retry it', () => {
  const output = { verb: 'output', line: 'net', to: 'read the tool’s output' } as const;
  expect(say(terminal, output)).toContain('`lockkeeper run output r net`');
  expect(say(job, output)).toBe(
    'To read the tool’s output, run `lockkeeper plan --env production` on this branch, in a clone that has the review role’s secret.',
  );
  for (const one of [job, terminal]) expect(say(one, { verb: 'retry' })).toBe('Repeat the command.');
});
