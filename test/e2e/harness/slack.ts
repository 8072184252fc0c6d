import type { EmulatorHarness } from './harness.ts';

/** Pushes a policy that sends production approval requests to Slack, with robin and alex as approvers. */
export function askInSlack(harness: EmulatorHarness): void {
  const approvers = [
    { github: 'robin', slack: 'U0000ROBIN' },
    { github: 'alex', slack: 'U0000ALEX' },
  ];
  const policy = {
    version: 1,
    environments: { production: { approvers, slack: { channel: 'C0RELEASES', mention: 'S0RELEASERS' } } },
  };
  harness.sim.control.edit('github.push', { branch: 'main', files: { 'lockkeeper.yaml': JSON.stringify(policy) } });
}
