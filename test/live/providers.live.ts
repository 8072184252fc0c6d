import { inject, test } from 'vitest';
import { describeOpContract } from '../../infra/adapter-testing/op-contract.ts';
import { liveTrial } from './provider-trial.ts';

const { providers } = inject('accounts');

for (const account of providers) describeOpContract(liveTrial(account));
if (providers.length === 0) test('the provider contracts', ({ skip }) => skip('no provider account is configured'));
