import { inject, test } from 'vitest';
import { describeOpContract } from '../../infra/adapter-testing/contract/op-contract.ts';
import { describeCopyContract } from './copy-trial.ts';
import { liveTrials } from './provider-trial.ts';

const { providers } = inject('accounts');

for (const trial of providers.flatMap(liveTrials)) describeOpContract(trial);
for (const account of providers) describeCopyContract(account);
if (providers.length === 0) test('the provider contracts', ({ skip }) => skip('no provider account is configured'));
