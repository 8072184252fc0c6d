import { expect, it } from 'vitest';
import type { Hold } from '../../model/approval/hold.ts';
import { policyFrom } from '../../policy/read.ts';
import { liveText } from './hold-commands.ts';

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
  expect(liveText(policy, hold)).toContain(command);
});
