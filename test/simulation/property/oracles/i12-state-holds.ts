import type { LineState, PlanDocument } from '../../../../shared/model/approval/plan-document.ts';
import { scopeOfRun } from '../observed-harness.ts';
import type { Observations } from '../state.ts';
import { lastRunOf, setTo } from './table-writes.ts';

/** I12: at the first write under an approval, no other run has changed the ledger since planning. */
export function appliedOverOtherState(stage: Observations): string[] {
  const first = new Map(
    stage.sent
      .filter(({ run }) => run.approval.consumed)
      .map((one) => [`${one.run.id} ${one.run.approval.consumed?.q}`, one] as const)
      .reverse(),
  );
  return [...first.values()].flatMap(({ run, after }) => {
    const body = stage.harness.bucket.bodies(`plans/${run.approval.consumed?.digest}.json`).at(-1);
    if (body === undefined) return [];
    const planned = new Map(
      (JSON.parse(body) as PlanDocument).state.map(({ line, version }: LineState) => [line, version]),
    );
    const others = linesAt(stage, `SCOPE#${scopeOfRun(run)}`, after).filter(
      (line) => line.run !== run.id && line.holds,
    );
    const moved = others.filter(({ line, version }) => planned.get(line) !== version);
    return moved.map(
      ({ line }) =>
        `I12: run ${run.id} applied q${run.approval.consumed?.q}, although line ${line} had been written since it was planned`,
    );
  });
}

interface LineThen {
  readonly line: string;
  readonly version: unknown;
  readonly run: string | undefined;
  readonly holds: boolean;
}

/** A scope's ledger lines after `count` table writes. */
function linesAt({ harness }: Observations, scope: string, count: number): LineThen[] {
  const lines = new Map<string, LineThen>();
  for (const write of harness.memory.writes.slice(0, count)) {
    const { pk, sk } = write.key;
    if (!write.applied || pk !== scope || !sk.startsWith('LEDGER#')) continue;
    if ('delete' in write.change) lines.delete(sk);
    else if (setTo(write, 'version') !== undefined) {
      const entries = setTo(write, 'entries') as unknown[] | undefined;
      const holds = entries === undefined ? lines.get(sk)?.holds === true : entries.length > 0;
      lines.set(sk, {
        line: sk.slice('LEDGER#'.length),
        version: setTo(write, 'version'),
        run: lastRunOf(write),
        holds,
      });
    }
  }
  return [...lines.values()];
}
