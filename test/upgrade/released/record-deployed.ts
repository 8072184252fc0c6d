/** Prints a deployed fixture written by a release's own code: `node record-deployed.ts <checkout of the release>`. Run once per release. */

import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import type { Harness, HarnessOptions } from '../../support/harness/harness.ts';
import type { FakeStacks } from '../../support/ports/fake-stacks.ts';
import { withoutSets } from '../fixture.ts';
import { changes, deployedFixture, policy } from './deployed-plan.ts';

const checkout = resolve(process.argv[2] ?? '.');
const { openStackBench } = (await import(`${checkout}/test/ports/stack-bench.ts`)) as {
  openStackBench(options: HarnessOptions, kind: 'deployed'): FakeStacks & { bench: Harness };
};
const { commitOf } = (await import(`${checkout}/test/ports/workbench.ts`)) as { commitOf(name: string): string };

const { bench, states } = openStackBench({ thingId: (count) => `id-${count}` }, 'deployed');
bench.secrets.set('STRIPE_KEY', 'a secret value of the fixture');
await bench.push('main', changes);
bench.code.commit(commitOf('main'), 'lockkeeper.yaml', policy);
await bench.quiet();
await bench.release(7, 'one', changes);

const recorded = deployedFixture.parse({
  made: {
    commit: execFileSync('git', ['-C', checkout, 'rev-parse', 'HEAD'], { encoding: 'utf8' }).trim(),
    by: 'node test/upgrade/released/record-deployed.ts <checkout>',
    about:
      'a production Terraform plan waits for approval; a preview applied its Terraform line and waits for a deployment',
  },
  now: bench.clock.now(),
  items: bench.memory.items().map(withoutSets),
  objects: Object.fromEntries(bench.bucket.keys().map((key) => [key, bench.bucket.bodies(key)])),
  messages: bench.queues.waiting().map(({ queue, message, at }) => ({ queue, body: JSON.stringify(message), at })),
  things: [bench.provider.find('first')],
  executions: [...bench.states.open.keys()],
  pull: { number: 7, commit: 'one', changes },
  terraform: Object.fromEntries(
    [...states].map(([key, { lineage, serial, recorded }]) => [
      key,
      { lineage, serial, resources: Object.fromEntries(recorded) },
    ]),
  ),
});
process.stdout.write(`${JSON.stringify(recorded, undefined, 1)}\n`);
