import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { answer, throughAws } from '../../support/ports/people.ts';
import { openStackBench } from '../../support/ports/stack-bench.ts';
import { commitOf, planOf, planPath } from '../../support/ports/workbench.ts';
import { goesOn, liveOn, plant, queueAgain } from '../restore.ts';
import { changes, deployedFixture, policy } from './deployed-plan.ts';

const recorded = deployedFixture.parse(JSON.parse(readFileSync(new URL('0d2bb3fc/deployed.json', import.meta.url), 'utf8')));
const runIn = (phase: string) => String(recorded.items.find((item) => item['item'] === 'run' && item['phase'] === phase)?.['id']);

async function upgraded() {
  const stacks = openStackBench(goesOn, 'deployed');
  const { bench } = stacks;
  bench.code.commit(commitOf('main'), planPath, planOf(changes));
  bench.code.commit(commitOf('main'), 'lockkeeper.yaml', policy);
  bench.code.tips.set('main', commitOf('main'));
  for (const [key, { resources, ...state }] of Object.entries(recorded.terraform))
    stacks.states.set(key, { ...state, recorded: new Map(Object.entries(resources)), live: new Map(Object.entries(resources)) });
  await plant(bench, recorded);
  await liveOn(bench, recorded);
  queueAgain(bench, recorded);
  return stacks;
}

describe('an installation upgraded from 0d2bb3fc', () => {
  it('applies the saved Terraform plan of a pending approval without planning again', async () => {
    const { bench, jobs, state } = await upgraded();
    const pending = await bench.run(runIn('awaiting'));
    expect(await answer(bench, pending, 'approve', throughAws('kim'))).toMatchObject({
      outcome: 'complete',
      question: { q: 1, digest: pending.question?.digest },
    });
    expect(jobs()).toEqual(['apply']);
    expect(state('infra/net#main').live.get('thing.size')).toBe('small');
  });

  it('completes a waiting run when its deployment is ready', async () => {
    const { bench } = await upgraded();
    await bench.deployed('one', 'success');
    await bench.quiet();
    expect(await bench.run(runIn('waiting'))).toMatchObject({ outcome: 'complete', round: 2 });
    expect(bench.provider.names()).toHaveLength(2);
  });

  it('still owns the Terraform stack of a preview, and destroys it when the pull request closes', async () => {
    const { bench, state } = await upgraded();
    const report = await bench.report((await bench.release(7, 'two', changes.slice(0, 2))).id);
    expect(report.lines.map(({ status }) => status)).toEqual(['unchanged', 'unchanged']);
    expect(report.drift).toEqual([]);
    expect(await bench.close(7, 'two')).toMatchObject({ outcome: 'complete' });
    expect(state('infra/net#pr-7').live.size).toBe(0);
  });
});
