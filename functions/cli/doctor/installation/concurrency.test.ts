import { expect, test } from 'vitest';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { remediesFor } from '../../backends/remote/remedies.ts';
import { type SpelledFinding, spellFinding } from '../report.ts';
import { concurrencyFinding } from './concurrency.ts';

const remedies = remediesFor('Lockkeeper', { outputs: {} });

const findingFor = (quota: number, parameters: Record<string, string> = {}, hasConsole = false): SpelledFinding =>
  spellFinding(concurrencyFinding(quota, { parameters, hasConsole }, remedies), anyReader);
const suggestionIn = ({ remedy = '' }: SpelledFinding): Record<string, string> =>
  Object.fromEntries([...remedy.matchAll(/(\w+)=(\d+)/g)].map(([, name, value]) => [name, value]));

test.each([
  [21, false],
  [25, true],
  [50, false],
  [74, false],
  [78, true],
])('with a quota of %i (console: %s), doctor suggests parameters that it then accepts', (quota, hasConsole) => {
  const suggested = suggestionIn(findingFor(quota, {}, hasConsole));
  expect(Object.keys(suggested)).toEqual(['ControlConcurrency', 'LineConcurrency']);
  expect(findingFor(quota, suggested, hasConsole).remedy).toBeUndefined();
});

test.each([
  [10, false, 'leaves 4 for webhooks, Slack and the CLI, which can need 15'],
  [10, true, 'leaves 4 for webhooks, Slack, the CLI and the console, which can need 19'],
  [5, false, 'leaves 1 for'],
])('a quota of %i (console: %s) keeps its note at the lowered concurrency', (quota, hasConsole, says) => {
  const finding = findingFor(quota, suggestionIn(findingFor(quota, {}, hasConsole)), hasConsole);
  expect(finding).toMatchObject({ ok: true, says: expect.stringContaining(says) });
  expect(finding.remedy).toContain('--service-code lambda --quota-code L-B99A9384 --desired-value 1001');
  expect(suggestionIn(finding)).toEqual({});
});

test('the request covers a concurrency above the default quota', () => {
  expect(findingFor(1000, { LineConcurrency: '1000' }).remedy).toContain('--desired-value 1025');
});
