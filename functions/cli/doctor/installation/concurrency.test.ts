import { expect, test } from 'vitest';
import { anyReader } from '../../../../shared/advice/reader.ts';
import { remediesFor } from '../../backends/remote/remedies.ts';
import { spellFinding } from '../report.ts';
import { concurrencyFinding } from './concurrency.ts';

const remedies = remediesFor('Lockkeeper', { outputs: {} });

test.each([10, 50, 63])('with a quota of %i, doctor suggests parameters that it then accepts', (quota) => {
  const { remedy = '' } = spellFinding(concurrencyFinding(quota, {}, remedies), anyReader);
  const suggested = Object.fromEntries([...remedy.matchAll(/(\w+)=(\d+)/g)].map(([, name, value]) => [name, value]));
  expect(Object.keys(suggested)).toEqual(['ControlConcurrency', 'LineConcurrency']);
  expect(concurrencyFinding(quota, suggested, remedies).remedy).toBeUndefined();
});
