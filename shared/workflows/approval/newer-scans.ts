/** Compares an approved plan with what scans have found since it was made (P7). */

import { plansFromState } from '../../approvals/scanned-drift.ts';
import { savedPlanOf } from '../../engine/stacks/changes/effects.ts';
import { planAppliedBy } from '../../engine/stacks/state/entry.ts';
import { type Overwrite, resourceOf } from '../../model/approval/differences.ts';
import { type Effect, isWrite } from '../../model/approval/effect.ts';
import { type PlanDocument, type PlannedLine, wouldWrite } from '../../model/approval/plan-document.ts';
import { stackEntriesIn } from '../../model/kinds/stack.ts';
import type { LedgerLine } from '../../model/ledger/entry.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import { isRemoval } from '../../model/run/purpose/purpose.ts';
import { isDashboardRun, type Run, type RunWithRequest, reconciles, runScope } from '../../model/run/run.ts';
import { overwrittenByPlan, type ScannedEdit } from '../../model/scan/scanned-edits.ts';
import type { Ports } from '../../runtime/ports.ts';
import { compareFingerprints, type Fingerprint } from '../../secrets/fingerprint.ts';
import { readShownReport } from '../../store/approvals/previous-request.ts';
import { readScannedEdits } from '../../store/scans/drift-state.ts';

export interface NewerFindings {
  /** An edit would block its line with DRIFT_CHANGED. */
  readonly blocks: boolean;
  /** Labels of the resources whose edit the run would overwrite, though its request did not show it. */
  readonly unseen: readonly string[];
}

export async function consultNewerScans(
  ports: Pick<Ports, 'table' | 'objects' | 'registry'>,
  run: RunWithRequest,
  document: PlanDocument,
  ledger: readonly LedgerLine[],
): Promise<NewerFindings> {
  if (isRemoval(run.kind) || !wouldWrite(document)) return { blocks: false, unseen: [] };
  const known = await readScannedEdits(ports, runScope(run));
  const { at, runs } = run.approval.knownScans ?? { at: run.request.startedAt, runs: [] };
  const scanned = document.lines.flatMap((line) => {
    const scan = known.get(line.id);
    const isNewer = scan && scan.edits.length > 0 && scan.at >= at && !runs.includes(scan.run);
    return isNewer && !line.leftOut && !isApplied(run, line, ledger) ? [{ line, scan }] : [];
  });
  const shown = scanned.length > 0 ? ((await readShownReport(ports, run))?.overwrites ?? []) : [];
  const verdicts = scanned.flatMap(({ line, scan }) => {
    const effects = new Map(line.effects.map((effect) => [effect.address, effect]));
    const warned = new Map(shown.filter((one) => one.line === line.id).map((one) => [one.key, one]));
    const isSameCommit = scan.commit === run.commit;
    return scan.edits.map((edit) => {
      const found = {
        line,
        edit,
        effect: effects.get(edit.address),
        warned: warned.get(resourceOf(edit)),
        isSameCommit,
      };
      return { label: edit.label, verdict: evaluateEdit(ports, run, found) };
    });
  });
  return {
    blocks: verdicts.some(({ verdict }) => verdict === 'blocks'),
    unseen: verdicts.filter(({ verdict }) => verdict === 'unseen').map(({ label }) => label),
  };
}

/** Whether an earlier round has applied the line's saved plan. */
function isApplied(run: Run, { id, effects }: PlannedLine, ledger: readonly LedgerLine[]): boolean {
  const [saved, own] = [savedPlanOf(effects), ledger.find(({ line }) => line === id)];
  return saved !== undefined && stackEntriesIn(own).some((entry) => planAppliedBy(run.id, own, entry) === saved.sha256);
}

interface FoundEdit {
  readonly line: PlannedLine;
  readonly edit: ScannedEdit;
  /** The approved effect on the edited resource, and what the request said about it. */
  readonly effect: Effect | undefined;
  readonly warned: Overwrite | undefined;
  readonly isSameCommit: boolean;
}

type EditVerdict = 'blocks' | 'unseen' | 'passes';

function evaluateEdit(ports: Pick<Ports, 'registry'>, run: Run, found: FoundEdit): EditVerdict {
  const { line, edit, effect } = found;
  const stack = stackOpOf(ports.registry.find(line.adapter, line.op));
  // A stack's plan lists only what it changes. Any other line lists each resource that it declares.
  if (!stack && (!effect || isSame(edit.live, effect.after))) return 'passes';
  if (edit.drifted === 'missing' && effect?.action === 'create') return 'passes';
  const mayOverwrite = (stack && !stack.inCluster) || reconciles(run, line.id) || isDashboardRun(run);
  if (edit.drifted !== 'missing' && !mayOverwrite) return 'blocks';
  if (!plansFromState(ports, run, line) && isSame(edit.live, effect?.before)) return 'passes';
  return (stack ? overwritesInStack(found, stack.inCluster === true) : overwritesResource(run, found))
    ? 'unseen'
    : 'passes';
}

/** A line in a cluster applies all of its objects if it applies any. A saved plan writes only the attributes that it lists. */
function overwritesInStack({ line, edit, effect, warned, isSameCommit }: FoundEdit, inCluster: boolean): boolean {
  const inCurrentPlan = effect && overwrittenByPlan(edit, effect, isSameCommit);
  const written = inCluster && line.effects.some(isWrite) ? edit.paths : inCurrentPlan;
  if (!written) return false;
  if (!warned || (warned.kind === 'missing') !== (edit.drifted === 'missing')) return true;
  return written.some(({ fingerprint }) => !warned.fingerprints.includes(fingerprint));
}

/** Fingerprints of different commits may cover different fields. The line still compares the values before it writes. */
function overwritesResource(run: Run, { edit, effect, warned, isSameCommit }: FoundEdit): boolean {
  if (effect && !isWrite(effect)) return !isDashboardRun(run);
  return isSameCommit || !warned || edit.drifted === 'missing';
}

const isSame = (one: Fingerprint | undefined, other: Fingerprint | undefined): boolean =>
  one !== undefined && other !== undefined && compareFingerprints(one, other) === 'same';
