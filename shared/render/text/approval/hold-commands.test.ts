import { expect, it } from 'vitest';
import { anyReader } from '../../../advice/reader.ts';
import { say } from '../../../advice/sentences.ts';
import type { Hold } from '../../../model/approval/hold.ts';
import { policyFrom } from '../../../policy/read/read.ts';
import { liftingAdvice, liveAdvice } from './hold-commands.ts';

const hold = {
  environment: 'staging',
  plan: 'data',
  commit: 'a'.repeat(40),
  cause: { is: 'person', live: {} },
} as Hold;

it.each([
  [['data'], '`lockkeeper rollback --env staging`'],
  [['main', 'data'], '`lockkeeper rollback --env staging --plan data`'],
])('the rollback that a hold suggests fits the plans %j', (names, command) => {
  const plans = names.map((name) => ({ name, path: `${name}.yaml` }));
  const policy = policyFrom(JSON.stringify({ version: 1, plans }));
  expect(say(anyReader, ...liveAdvice(policy, hold))).toContain(command);
});

it.each([
  [undefined, 'run `lockkeeper env unhold staging`'],
  [['console'], 'press Lift hold in the console'],
  [['comment', 'check'], 'comment `/lockkeeper unhold --env staging` on any pull request'],
  [['slack'], 'press Lift hold in Slack'],
  [['check'], 'Approving the next release that changes something lifts the hold.'],
])('with the channels %j, the advice for lifting a hold is: %s', (channels, advice) => {
  const staging = { protected: true, approvers: [{ github: 'ada' }], approval_channels: channels };
  const policy = policyFrom(JSON.stringify({ version: 1, environments: { staging } }));
  const held = { ...hold, plan: 'main', votes: [], authors: [] };
  expect(say({ channel: 'terminal', mode: 'installation' }, ...liftingAdvice(policy, held))).toContain(advice);
});
