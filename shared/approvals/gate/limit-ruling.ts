import { findingsOf } from '../../model/approval/gate-findings.ts';
import { type Hold, isActive } from '../../model/approval/hold.ts';
import { type PlanDocument, wouldWrite } from '../../model/approval/plan-document.ts';
import type { Ruling } from '../../model/approval/ruling.ts';
import { migrationsNote } from '../../model/ledger/migration-record.ts';
import { purposeIf } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { isOwnUndo, type Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import { isOnBranch } from '../../store/repositories/branch-order.ts';
import { inBatches } from '../../table/write.ts';
import { linesIfValid, linesUnlikeTip, valuesOfRun } from './declared-values.ts';
import { bindingHolds, holdsOfRun, releasesCommit } from './holds-of-run.ts';
import { isReleased } from './is-released.ts';
import { refusing } from './refused-values.ts';
import { repetitionOf } from './repeated-values.ts';
import { codeObjection, needsPerson, rolledBackCode } from './rolled-back-code.ts';

/**
 * Sends a plan that rules allow to a person, if the gate objects to it.
 * @param objection what was found against the commit. Holds are read here, because they change while a request waits.
 */
export async function limitRuling(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  ruling: Ruling,
  objection: string | undefined = findingsOf(run.approval)?.objection,
): Promise<Ruling> {
  // During a GitHub outage rules allow nothing anyway, and looking for objections would block a break-glass approval.
  if (ruling.verdict !== 'allow' || !wouldWrite(document) || ports.codeHost.unverified) return ruling;
  // mutation-point: rules.after-rejection
  const why = (await whyHeld(ports, run, document)) ?? objection ?? whyMigrationsNeedReview(document);
  if (why === undefined) return ruling;
  const review = {
    line: '',
    verdict: 'review',
    rules: [],
    reason: `no rule can allow this one, because ${why}`,
  } as const;
  return { ...ruling, verdict: 'review', effects: [review, ...ruling.effects], allowedBy: [] };
}

async function whyHeld(ports: Ports, run: Run, document: PlanDocument): Promise<string | undefined> {
  // mutation-point: rollback.no-allow
  if (traitsOf(run).appliesReleased) return 'it applies an earlier commit';
  if (run.approval.afterRejection) return 'an earlier plan was rejected';
  const holds = await holdsOfRun(ports.table, run);
  const held = bindingHolds(run, holds).find(isActive);
  if (held) return `it was planned while ${held.environment} was held`;
  if (await isOfRejectedPullRequest(ports, run, holds)) return 'its pull request was rejected';
  if (ports.keyless && holds.some(({ refused }) => refused.length > 0))
    return 'only production’s key can tell whether it repeats a change that was rejected or undone';
  // mutation-point: gate.rolled-back-code
  const code = (await rolledBackCode(ports, run, document, holds)).find(needsPerson);
  if (code) return codeObjection(code);
  const values = await valuesOfRun(ports, run, document, holds);
  // mutation-point: gate.refused-values
  const refused = refusing(holds, values);
  const found = await inBatches(refused, (hold) => repetitionOf(ports, run, document, hold, values));
  // A fix often shares a vague value with the release that it fixes.
  const repeated =
    found.find(({ is }) => is === 'repeats') ??
    found.find(({ is }, at) => is === 'may repeat' && refused[at]?.cause.is !== 'rollback');
  if (repeated)
    return `it ${repeated.is} a change that was rejected, was undone or failed a check, in ${repeated.lines}`;
  const shared = found.find(({ is }) => is !== 'deploys');
  return shared
    ? `the release that was rolled back also changed ${shared.lines}`
    : whyInDoubt(ports, run, document, holds);
}

/** A merge preview is judged before it has looked up its pull request. */
async function isOfRejectedPullRequest(
  { codeHost }: Pick<Ports, 'codeHost'>,
  run: Run,
  holds: readonly Hold[],
): Promise<boolean> {
  const rejected = holds.flatMap(({ state, cause }) =>
    state === 'dormant' && cause.is === 'pull-request' ? cause.pullRequest : [],
  );
  if (rejected.length === 0 || !traitsOf(run).isUnmerged) return false;
  return (await codeHost.pullRequestsAt(run.repository, run.commit)).some(({ number }) => rejected.includes(number));
}

/** The warning about rewritten migrations is for a person, so no rule may allow such a plan. */
function whyMigrationsNeedReview({ lines }: PlanDocument): string | undefined {
  const line = lines.find(({ warnings }) => warnings?.includes(migrationsNote));
  return line && `line ${line.id} has a warning about its migrations`;
}

/**
 * Why no rule may release the commit of a lifted hold, as a phrase. Undefined if the run releases no such commit.
 * A vote lifts a hold without anybody seeing a plan, and refused values cover neither rejected code nor a hold that a person set.
 */
async function whyInDoubt(
  ports: Ports,
  run: Run,
  document: PlanDocument,
  holds: readonly Hold[],
): Promise<string | undefined> {
  // A restore's effects do not show which value it writes.
  if (
    purposeIf(run, 'undo')?.restore &&
    holds.some(({ refused, cause }) => refused.length > 0 && !isOwnUndo(run, cause))
  )
    return 'it may restore a value that was rejected, was undone or failed a check';
  if (!releasesCommit(run)) return undefined;
  // A replacement's effect does not equal that of the update that was rejected.
  const replaces = document.lines.some(({ effects }) => effects.some(({ action }) => action === 'replace'));
  for (const hold of holds) {
    const { cause, upstream, commit, lifted } = hold;
    if (!lifted || lifted.run !== undefined || commit === undefined) continue;
    const isCoveredByValues = cause.is !== 'person' && upstream === undefined && !replaces;
    if (isCoveredByValues || !(await isUnreleased(ports, run, hold, commit))) continue;
    const subject = `it contains commit ${commit.slice(0, 7)}, which`;
    if (cause.is === 'failed-check') return `${subject} failed a check in ${upstream}`;
    if (cause.is !== 'person')
      return `${subject} was ${cause.is === 'undo' ? 'undone' : cause.is === 'rollback' ? 'rolled back' : 'rejected'} in ${upstream ?? hold.environment}`;
    if (!(await linesIfValid(ports, run, commit))) return `${subject} was held while its plan file was invalid`;
    // Approvers often lift a hold because the fix is merged, while the held commit is still ahead of it in the chain.
    if ((await linesUnlikeTip(ports, run, document)).length > 0)
      return `${subject} was held, and ${run.branch} has changed since`;
  }
  return undefined;
}

/** The lifted holds whose commit the run would release. */
export async function liftedOnUnreleased(ports: Ports, run: Run, holds: readonly Hold[]): Promise<Hold[]> {
  const found: Hold[] = [];
  for (const hold of holds)
    if (hold.lifted && hold.commit !== undefined && (await isUnreleased(ports, run, hold, hold.commit)))
      found.push(hold);
  return found;
}

async function isUnreleased(ports: Ports, run: Run, hold: Hold, commit: string): Promise<boolean> {
  const { unreleased } = run.approval;
  if (unreleased && !unreleased.omitted) return unreleased.commits.some(({ sha }) => sha === commit);
  return (await isOnBranch(ports, run, commit, run.commit)) && !(await isReleased(ports, run.repository, hold));
}
