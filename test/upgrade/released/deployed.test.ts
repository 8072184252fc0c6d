import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { answer, throughAws } from '../../support/harness/approvals.ts';
import { commitOf, planOf, planPath } from '../../support/harness/harness.ts';
import { createStackHarness } from '../../support/harness/stacks.ts';
import { fixtureOptions, loadStores, queueAgain, restoreExecutions } from '../restore.ts';
import { changes, deployedFixture, policy } from './deployed-plan.ts';

const recorded = deployedFixture.parse(
  JSON.parse(readFileSync(new URL('0d2bb3fc/deployed.json', import.meta.url), 'utf8')),
);
const runIn = (phase: string) =>
  String(recorded.items.find((item) => item['item'] === 'run' && item['phase'] === phase)?.['id']);

async function upgraded() {
  const stacks = createStackHarness(fixtureOptions);
  const { harness } = stacks;
  harness.code.commit(commitOf('main'), planPath, planOf(changes));
  harness.code.commit(commitOf('main'), 'lockkeeper.yaml', policy);
  harness.code.tips.set('main', commitOf('main'));
  for (const [key, { resources, ...state }] of Object.entries(recorded.terraform))
    stacks.states.set(key, {
      ...state,
      recorded: new Map(Object.entries(resources)),
      live: new Map(Object.entries(resources)),
    });
  await loadStores(harness, recorded);
  await restoreExecutions(harness, recorded);
  queueAgain(harness, recorded);
  return stacks;
}

describe('an installation upgraded from early 0.1.0', () => {
  it('applies the saved Terraform plan of a pending approval without planning again', async () => {
    const { harness, jobs, state } = await upgraded();
    const pending = await harness.run(runIn('awaiting'));
    expect(await answer(harness, pending, 'approve', throughAws('kim'))).toMatchObject({
      outcome: 'complete',
      approval: { request: { q: 1, digest: pending.approval.request?.digest } },
    });
    expect(jobs()).toEqual(['apply']);
    expect(state('infra/net#main').live.get('thing.size')).toBe('small');
  });

  it('completes a waiting run when its deployment is ready', async () => {
    const { harness } = await upgraded();
    await harness.deployed('one', 'success');
    await harness.quiet();
    expect(await harness.run(runIn('waiting'))).toMatchObject({ outcome: 'complete', round: 2 });
    expect(harness.provider.names()).toHaveLength(2);
  });

  it('still owns the Terraform stack of a preview, and destroys it when the pull request closes', async () => {
    const { harness, state } = await upgraded();
    const report = await harness.report((await harness.release(7, 'two', changes.slice(0, 2))).id);
    expect(report.lines.map(({ status }) => status)).toEqual(['unchanged', 'unchanged']);
    expect(report.drift).toEqual([]);
    expect(await harness.close(7, 'two')).toMatchObject({ outcome: 'complete' });
    expect(state('infra/net#pr-7').live.size).toBe(0);
  });
});
