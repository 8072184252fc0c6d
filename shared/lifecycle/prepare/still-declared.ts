/** Keeps a removal from deleting what a plan declares but has not recorded yet, such as a moved line whose new plan failed or awaits approval. */

import { together } from '../../async/together.ts';
import {
  type Declaration,
  declaresKey,
  matchesPattern,
  mayDeclare,
} from '../../engine/inspect/ownership/declaration.ts';
import { readHold } from '../../engine/remove/release.ts';
import { type AdviceParts, advised, type Step } from '../../errors/advice.ts';
import type { Problem } from '../../errors/error.ts';
import { jsonEquals } from '../../json/json-value.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { type Successors, successorsIn } from '../../model/kinds/successor.ts';
import { type Entry, isOneTimeEntry, type LedgerLine } from '../../model/ledger/entry.ts';
import { traitsOfKind } from '../../model/op/line-kind.ts';
import { moveStep, scopeOfPlan } from '../../model/run/advice/run-steps.ts';
import { hasPurpose, type PlanSource } from '../../model/run/purpose/purpose.ts';
import { followsBranch, keepsResources, type Run, runScope } from '../../model/run/run.ts';
import { alsoForgets, orphaned } from '../../reporting/report/orphans.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readHead } from '../../store/ledger/head.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { otherTips } from '../../store/repositories/branch-order.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { scopeKey } from '../../table/keys.ts';
import { inBatches } from '../../table/write.ts';
import { currentCommit, type Declared, plansOfRun, type ScopePlans, scopePlans } from '../plan/scope-plans.ts';

/**
 * Adds a refusal to each line that would delete such a resource. A closed pull request has no configuration left to ask. Break-glass cannot
 * read it, and relies on the check made while planning.
 * @param selected the ledger lines, with only the entries to remove.
 */
export async function refuseStillDeclared(
  ports: Ports,
  run: Run,
  lines: readonly PhaseLine[],
  selected: readonly LedgerLine[],
): Promise<PhaseLine[]> {
  let checked = await refuseDeclaredAt(ports, run, lines, selected);
  // A local run may come from an old checkout, or have waited while its branch moved.
  const { plans, ...options } = run.request.options;
  for (const tip of plans && selected.length > 0 ? await otherTips(ports, run) : [])
    checked = await refuseDeclaredAt(ports, { ...run, request: { ...run.request, options } }, checked, selected, tip);
  return checked;
}

/** @param tip whose plan files count, instead of the run's own or its branch's. */
async function refuseDeclaredAt(
  ports: Ports,
  run: Run,
  lines: readonly PhaseLine[],
  selected: readonly LedgerLine[],
  tip?: string,
): Promise<PhaseLine[]> {
  const isPrune = hasPurpose(run, 'prune', 'list-orphans');
  if (selected.length === 0 || followsBranch(run) || keepsResources(run) || ports.codeHost.unverified)
    return [...lines];
  // A local run has its plan files in `options.plans`. What is committed may be older than what was applied.
  if (ports.codeHost.channels === undefined && !run.request.options.plans && !tip) return [...lines];
  const listed = await plansOfRun(ports, run);
  const asked = listed.filter(({ name }) => isPrune || name !== run.plan.name);
  const commit = asked.length === 0 ? undefined : (tip ?? (await currentCommit(ports, run)));
  if (commit === undefined) return [...lines];
  const plans = scopePlans(ports, run, { plans: listed }, commit);
  const own = isPrune ? [] : await plans.declared(run.plan.name);
  const others = (await inBatches(asked, (plan) => readPlanState(ports, run, plans, plan))).flat();
  const refusals = new Map<string, Problem>();
  for (const line of selected) {
    for (const entry of line.entries.filter((one) => !isOneTimeEntry(one) || orphaned(one).length > 0)) {
      // Destroying what the run's own plan declares is deliberate. Only a protected line then yields, and only to an exact match.
      const isDeliberate =
        own !== 'unreadable' && own.some((one) => declaresKey(one, entry) || matchesPattern(one, entry));
      if (refusals.has(line.line) || (isDeliberate && !line.protected)) continue;
      const refusal =
        (await refusalFor(plans, run, others, { line, entry, isDeliberate })) ??
        (isDeliberate ? undefined : successorRefusal(run, others, line, entry));
      if (refusal && (await wouldRemove(ports, run, line, entry))) refusals.set(line.line, refusal);
    }
  }
  return lines.map(({ spec, after }) => ({
    after,
    spec: refusals.has(spec.id) ? { ...spec, refusal: refusals.get(spec.id) as Problem } : spec,
  }));
}

interface PlanState {
  readonly plan: PlanSource;
  readonly declared: Declared;
  readonly ledger: readonly LedgerLine[];
  readonly successors: Successors;
}

/** Empty for another plan that was destroyed in this scope. */
async function readPlanState(ports: Ports, run: Run, plans: ScopePlans, plan: PlanSource): Promise<PlanState[]> {
  const scope = scopeKey(plans.address(plan.name));
  const [head, ledger, declared] = await together([
    readHead(ports.table, scope),
    readLedger(ports.table, scope),
    plans.declared(plan.name),
  ]);
  if (plan.name !== run.plan.name && head?.tombstone) return [];
  return [{ plan, declared, ledger, successors: successorsIn(ports.registry, ledger) }];
}

interface Candidate {
  readonly line: LedgerLine;
  readonly entry: Entry;
  readonly isDeliberate: boolean;
}

async function refusalFor(
  plans: ScopePlans,
  run: Run,
  states: readonly PlanState[],
  { line, entry, isDeliberate }: Candidate,
): Promise<Problem | undefined> {
  for (const { plan, declared, ledger } of states) {
    if (declared === 'unreadable') {
      if (isDeliberate) continue;
      return inUse(entry, `${plan.path} is invalid, and may declare it`, `Fix ${plan.path}.`, {
        verb: 'validate',
        scope: { plan: plan.path },
        to: 'list its errors',
      });
    }
    const hasKey = (one: Entry): boolean => !one.orphan && one.adapter === entry.adapter && one.key === entry.key;
    const isRecorded = ledger.some(({ entries }) =>
      entries.some((one) => hasKey(one) && jsonEquals(one.account, entry.account)),
    );
    for (const declaration of isRecorded ? [] : declared) {
      const where = `line ${declaration.line} of ${plan.path}`;
      const recorded = ledger.find((one) => one.line === declaration.line)?.entries ?? [];
      if (recorded.some(hasKey)) continue;
      const isExact = declaresKey(declaration, entry);
      const mayBeSame =
        mayDeclare(declaration, recorded, entry) || mayBeMovedCommand(declaration, recorded, line, entry);
      if (!isExact && (isDeliberate || !mayBeSame)) continue;
      if ((await plans.isSameAccount(declaration, entry)) === false) continue;
      // Applying again would change nothing. Whether both keys lead to one state, only a job can tell.
      if (isExact && entry.orphan && recorded.some((one) => isAppliedAs(declaration, one)))
        return inUse(
          entry,
          `${where} has been applied to another backend or cluster address since`,
          forgetStep(line, entry),
        );
      const move = moveStep({ plan: run.plan.name, line: line.line }, { plan: plan.name, line: declaration.line }, run);
      const canMove = plan.name !== run.plan.name && isExact;
      const why = isExact ? `${where} declares it` : `${where} has not been applied yet, and may use it`;
      return inUse(
        entry,
        why,
        { verb: 'apply', scope: scopeOfPlan(run, plan.path), to: 'apply that plan' },
        canMove && { ...move, to: 'transfer the resource instead' },
      );
    }
  }
  return undefined;
}

/** For an object that a plan has recorded under another key. */
function successorRefusal(
  run: Run,
  states: readonly PlanState[],
  ledger: LedgerLine,
  entry: Entry,
): Problem | undefined {
  for (const { plan, successors } of states) {
    const successor = successors.possible(entry);
    if (!successor) continue;
    const where = `line ${successor.line}${plan.name === run.plan.name ? '' : ` of ${plan.path}`}`;
    return inUse(entry, `${where} may manage the same object`, forgetStep(ledger, entry));
  }
  return undefined;
}

const isAppliedAs = (declaration: Declaration, entry: Entry): boolean =>
  !entry.orphan && entry.cleanAt !== undefined && declaresKey(declaration, entry);

const forgetStep = ({ line, entries }: LedgerLine, entry: Entry): Step => ({
  verb: 'forget',
  line,
  flags: { orphans: Boolean(entry.orphan) },
  to: 'leave it in place',
  note: `If it is another object, delete it by hand.${alsoForgets(entries, entry)}`,
});

/** An edit changes a command's key, so a line that has never run counts if it has the same id or folder. */
function mayBeMovedCommand(
  declaration: Declaration,
  recorded: readonly Entry[],
  { line }: LedgerLine,
  entry: Entry,
): boolean {
  const isOwnCommand = traitsOfKind(entry).isOpaque && describeEntry(entry).awaits === undefined;
  if (!isOwnCommand || declaration.adapter !== entry.adapter || recorded.length > 0) return false;
  const folder = entry.key.slice(0, entry.key.lastIndexOf(':') + 1);
  return declaration.line === line || declaration.keys.some((key) => key.startsWith(folder));
}

const inUse = ({ label }: Entry, why: string, ...advice: AdviceParts): Problem => ({
  code: 'RESOURCE_IN_USE',
  message: `${label} was kept: ${why}.`,
  ...advised(...advice),
});

/** False if the resource stays anyway: it has another owner, passes to a user, or was adopted and never written. */
async function wouldRemove(ports: Ports, run: Run, ledger: LedgerLine, entry: Entry): Promise<boolean> {
  if (isOneTimeEntry(entry)) return true;
  const hold = await readHold({ ports, run, scope: runScope(run), ledger }, entry);
  return hold.owns && !hold.heir && orphaned(hold.entry).length > 0;
}
