import { expect, test } from 'vitest';
import { jobOutputsOf, withJobOutput } from './job-outputs.ts';
import type { RunLine } from './run-line.ts';

const output = (name: string) => ({ object: name, key: 'key', sha256: name });

test('a line that an earlier release stored has the output of its result', () => {
  expect(jobOutputsOf({ result: { kind: 'command', record: { toolOutput: output('run') } } } as RunLine)).toEqual([
    output('run'),
  ]);
});

test('a failed apply stays before its rollback', () => {
  const line: Partial<RunLine> = { jobOutputs: ['apply', 'restore'].map(output) };
  const applied = { kind: 'stack', record: { toolOutput: output('apply') } };
  expect(jobOutputsOf({ ...line, applied } as RunLine)).toEqual(line.jobOutputs);
});

test('the oldest of more than 20 outputs goes', () => {
  const earlier = Array.from({ length: 20 }, (_, at) => output(String(at)));
  expect(withJobOutput(earlier, output('next'))).toEqual([...earlier.slice(1), output('next')]);
});
