/** Runs that have stopped, each with the console's button that leads it on. */
import type { ConsoleAction } from '../../../events/console-request.ts';
import { answer, throughAws } from '../../../test/support/harness/approvals.ts';
import { commitOf, type Harness, planOf } from '../../../test/support/harness/harness.ts';
import { commitToChain, linesOf } from '../../../test/support/harness/promotion.ts';
import { things } from '../../../test/support/ports/example-op.ts';
import { step } from '../../adapters/manual/step.ts';
import { createRegistry } from '../../adapters/registry.ts';
import type { Op } from '../../model/op/op.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { stepIdOf } from '../console/button-gate.ts';
import { withConsole } from './console.fixture.ts';
import { policyWith, release, send } from './rollback-requests.fixture.ts';

export const registry = createRegistry([things as Op, step as Op]);

export const runsIn = ({ memory }: Harness): Run[] =>
  memory
    .items((item) => item['item'] === 'run')
    .map(decodeRun)
    .sort((one, other) => one.request.startedAt.localeCompare(other.request.startedAt));

export const newestRun = (harness: Harness): Run => runsIn(harness).at(-1) as Run;

/** Pushes the next commit, which then waits for approval. kim and robin approve production, and sam can only push. */
export async function merge(
  harness: Harness,
  name: string,
  production: object,
  more: object[] = [],
  commit = name,
): Promise<Run> {
  harness.clock.advance(5000);
  commitToChain(harness, commit, policyWith(production), planOf([...linesOf(name), ...more]));
  await harness.push(commit);
  await harness.quiet();
  return newestRun(harness);
}

export const manualStep = (instructions: string): object => ({
  ...{ id: 'invite', adapter: 'manual', op: 'step', environments: ['production'] },
  ...{ title: 'Invite the bot', instructions },
});

/** @param live the commit that production has. */
export async function editAndScan(harness: Harness, live: string): Promise<ConsoleAction> {
  harness.provider.edit('production', 'by hand');
  const scan = await send(harness, 'kim', { intent: 'drift' });
  await harness.quiet();
  return { verb: 'repair', run: await scan(), line: 'production', commit: commitOf(live) };
}

type Stop = (harness: Harness, production?: object) => Promise<ConsoleAction>;

/** Each starts from the release `v1`. */
export const stops = {
  async retry(harness, production = withConsole) {
    await release(harness, 1, policyWith(production));
    const { id } = await answer(harness, await merge(harness, 'v2', production), 'reject', throughAws('kim'));
    return { verb: 'retry', run: id, round: 1 };
  },
  async cancel(harness, production = withConsole) {
    await release(harness, 1, policyWith(production));
    return { verb: 'cancel', run: (await merge(harness, 'v2', production)).id };
  },
  async confirm(harness, production = withConsole) {
    await release(harness, 1, policyWith(production));
    const asking = await merge(harness, 'v2', production, [manualStep('Press Invite.')]);
    const { id } = await answer(harness, asking, 'approve', throughAws('robin'));
    const shown = stepIdOf((await harness.lines(id))['invite']?.result) ?? '';
    return { verb: 'confirm', run: id, line: 'invite', step: shown };
  },
  async repair(harness, production = withConsole) {
    await release(harness, 1, policyWith(production));
    return editAndScan(harness, 'v1');
  },
  async rollback(harness, production = withConsole) {
    for (const number of [1, 2, 3]) await release(harness, number, policyWith(production));
    const [to, , of] = runsIn(harness).map(({ id }) => id);
    return { verb: 'rollback', environment: 'production', plan: 'main', of: of ?? '', to };
  },
} satisfies Record<string, Stop>;
