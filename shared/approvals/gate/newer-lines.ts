/** Compares a run's lines with those at the tip of the default branch. */

import { canonicalJson } from '../../json/canonical-json.ts';
import { isWrite } from '../../model/approval/effect.ts';
import type { PlanDocument, PlannedLine } from '../../model/approval/plan-document.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { Run } from '../../model/run/run.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { linesAt } from './declared-values.ts';

const definitionOf = ({ adapter, op, provider, params, needs }: ActiveLine): string =>
  canonicalJson([adapter, op, provider, params, needs]);

/** The writing lines that the tip may define in another way. A line that runs files always may. */
export const linesUnlikeTip = async (
  ports: Ports,
  run: Run,
  document: Pick<PlanDocument, 'lines'>,
): Promise<PlannedLine[]> => linesUnlike(ports, run, document, await ports.codeHost.defaultTip(run.repository));

export async function linesUnlike(
  ports: Ports,
  run: Run,
  { lines }: Pick<PlanDocument, 'lines'>,
  tip: string | undefined,
): Promise<PlannedLine[]> {
  if (tip === undefined || tip === run.commit) return [];
  const [own, newest] = [await linesAt(ports, run, run.commit), await linesAt(ports, run, tip)];
  return lines.filter((line) => {
    const [one, other] = [own, newest].map((all) => all.find(({ id }) => id === line.id));
    const isSame = one && other && definitionOf(one) === definitionOf(other);
    return line.effects.some(isWrite) && (!isSame || lineTraitsOf(opOf(ports, line)).runsFiles);
  });
}
