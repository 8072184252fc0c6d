import { expect, test } from 'vitest';
import type { Problem } from '../../../../../shared/errors/error.ts';
import type { RunReport } from '../../../../../shared/model/run/report.ts';
import { reviewReport } from './report.ts';

const reportOf = (problem: Problem): RunReport => ({ lines: [{ problem }], warnings: [] }) as unknown as RunReport;
const shown = (problem: Problem, isPublic: boolean): Problem | undefined =>
  reviewReport(reportOf(problem), isPublic).lines[0]?.problem;

test('a job neither quotes a provider nor advises a command for a run that it has not kept', () => {
  const output = { verb: 'output', run: 'r', line: 'net' } as const;
  const next = [output, { verb: 'retry', first: 'fix the token' }] as const;
  const problem: Problem = { code: 'PROVIDER_AUTH', message: 'The provider said CANARY.', next };
  expect(shown(problem, true)).toEqual({
    code: 'PROVIDER_AUTH',
    message: expect.not.stringContaining('CANARY'),
    hint: expect.stringMatching(/on your own machine .* First fix the token\. Then run the job again\.$/),
  });
  expect(shown(problem, false)).toEqual({ ...problem, hint: 'First fix the token. Then plan again.', next: [output] });
});
