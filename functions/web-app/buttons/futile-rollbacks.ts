/** Finds the rollbacks that would be refused because only commands have run since their target. In doubt, a rollback is offered. */
import type { LineReport } from '../../../shared/model/run/report.ts';
import { draftPlan } from '../../../shared/plan/read/parse.ts';
import type { Receipt } from '../../../shared/store/receipts/receipt.ts';
import { releasesOf } from '../../../shared/store/receipts/releases.ts';
import type { ScopeAddress } from '../../../shared/table/keys.ts';
import { listedLines } from '../../../shared/text/quoted.ts';
import type { Visitor } from './offer.ts';

/** Each costs a request to the code host. */
const maxTargets = 5;

const mayHaveWritten = ({ status, earlier }: LineReport): boolean =>
  earlier !== undefined || !['unchanged', 'skipped', 'blocked', 'rolled_back'].includes(status);

/** The reason for each, by the run of its target. */
export async function futileRollbacks(visitor: Visitor, at: ScopeAddress): Promise<ReadonlyMap<string, string>> {
  const reasons = new Map<string, string>();
  const ran = new Set<string>();
  for await (const { receipt, isComplete } of releasesOf(visitor.store.objects, at)) {
    if (isComplete && ran.size > 0) {
      if (reasons.size === maxTargets || !(await allStay(visitor, receipt, ran))) break;
      const lines = listedLines([...ran]);
      reasons.set(receipt.run, `A rollback would change nothing: it does not undo the commands of ${lines}.`);
    }
    const written = receipt.lines.filter(mayHaveWritten);
    // A host that deploys by itself may serve newer code than the receipt says.
    const isBypassed = receipt.warnings.some(({ code }) => code === 'GATE_BYPASSED');
    if (receipt.rollback || isBypassed || written.some(({ adapter }) => adapter !== 'command')) break;
    for (const { id } of written) ran.add(id);
  }
  return reasons;
}

/** Whether the target's plan file marks none of these lines with `on_rollback: run`. */
async function allStay(
  { user, repository }: Visitor,
  { plan, commit }: Receipt,
  lines: ReadonlySet<string>,
): Promise<boolean> {
  const file = await user?.codeHost.file(repository, plan.path, commit).catch(() => undefined);
  const { draft, problems } =
    file instanceof Uint8Array ? draftPlan(file, plan.path) : { draft: undefined, problems: [] };
  if (!draft || problems.length > 0 || draft.hash !== plan.hash) return false;
  return !draft.lines.some(({ id, onRollback }) => lines.has(id) && onRollback === 'run');
}
