import { expect, test } from 'vitest';
import { combinedError, detailsOf, everyProblem, failedRequest, isPermanent } from './details.ts';
import { LockkeeperError, type Problem } from './error.ts';

const stored = (problem: object): Problem => JSON.parse(JSON.stringify({ message: 'Reworded.', ...problem }));

test('details are read only for their code, and do not depend on the message', () => {
  const problem = stored({ code: 'SUPERSEDED', details: { by: 'r2' } });
  expect(detailsOf(problem, 'SUPERSEDED')).toEqual({ by: 'r2' });
  expect(detailsOf({ ...problem, code: 'STALE' }, 'SUPERSEDED')).toEqual({});
});

test('a stored field of the wrong type counts as absent', () => {
  const details = { at: 'soon', status: 429, permanent: 'yes', problems: [null], constructor: 1 };
  const problem = stored({ code: 'PROVIDER_AGAIN', details });
  expect(failedRequest(new LockkeeperError(problem))).toEqual({ status: 429 });
  expect(isPermanent(problem)).toBe(false);
  expect(everyProblem(problem)).toEqual([problem]);
});

test('the compiler checks details against the code', () => {
  // @ts-expect-error `at` is a number.
  const error = new LockkeeperError({ code: 'PROVIDER_AGAIN', message: 'Busy.', details: { at: 'soon' } });
  expect(failedRequest(error)).toEqual({});
});

test.each([
  ['SUPERSEDED', 'Superseded by run 01ab of the same commit.', { by: '01ab' }],
  ['SUPERSEDED', 'Superseded by run 01ab.', { by: '01ab' }],
  ['SUPERSEDED', 'The pull request is closed.', {}],
  [
    'PARAM_INVALID',
    '`text` is `keep`, but a.b does not exist. Set it.',
    { param: 'text', missing: 'a.b does not exist' },
  ],
  ['PARAM_INVALID', '`text` cannot be `keep`.', { param: 'text' }],
] as const)('a released %s without details is read from its message: %s', (code, message, details) => {
  expect(detailsOf({ code, message }, code)).toEqual(details);
});

test('a combined error lists each of its problems', () => {
  const problems = [stored({ code: 'PLAN_INVALID' }), stored({ code: 'PLAN_PARSE' })];
  expect(everyProblem(combinedError(problems).problem)).toEqual(problems);
  expect(combinedError(problems.slice(1)).problem).not.toHaveProperty('details');
});
