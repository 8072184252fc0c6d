/**
 * The order of a copy (P17). At most one store is without a mark, and every step can be repeated.
 *
 *     target   none > reserved ---------> arriving > keys, state -------> none
 *     source   none ------------> leaving ----------------------> moved
 */

import { usageError } from '../../../shared/errors/error.ts';
import { teardownPrefix } from '../../../shared/iac/jobs/stored-object.ts';
import { definedFields } from '../../../shared/json/defined-fields.ts';
import { describeEntry } from '../../../shared/model/kinds/entry-kinds.ts';
import { type MoveMark, stateMoved } from '../../../shared/store/moves/move-mark.ts';
import { recordArrival } from '../../../shared/store/moves/state-elsewhere.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { Interrupted } from '../../queries/interrupted.ts';
import type { Context } from '../model/context.ts';
import { abortCopy } from './abort-copy.ts';
import { carryKeys } from './carry-keys.ts';
import { writeClaim } from './claims.ts';
import { changeMark, markOf } from './marks.ts';
import { readScopes, type StoredScope, sortOutForged } from './read-scopes.ts';
import { concurrentCopy, copyReceipts } from './receipts.ts';
import { copyRepositoryItems } from './repository-items.ts';
import { copyRuns, refuseOpenRuns } from './runs.ts';
import { conflictError, type Survey, surveyRoute, type TargetLedgers } from './survey.ts';
import { partFor, type Route } from './transfer.ts';
import { writeScope } from './write-scope.ts';

export interface CopyOutcome {
  /** `moved-before`: an earlier command had finished the copy. */
  readonly status: 'dry-run' | 'moved' | 'moved-before';
  readonly scopes: readonly StoredScope[];
  readonly forged: readonly StoredScope[];
  /** What the user has to do with the target's keys. */
  readonly keySteps: readonly string[];
}

export interface CopyOptions extends Pick<Context, 'reporter' | 'signal'> {
  readonly dryRun: boolean;
  /** The environments that the policy names. */
  readonly environments: readonly string[];
}

interface Marks {
  readonly from: MoveMark | undefined;
  readonly to: MoveMark | undefined;
}

/** Starts a copy, or continues the one that was interrupted. */
export async function copyState(route: Route, options: CopyOptions): Promise<CopyOutcome> {
  const marks = { from: await markOf(route.source), to: await markOf(route.target) };
  if (marks.from?.step === 'moved') return finishMove(route, marks.from, marks.to, options);
  assertAvailable(route, marks);
  // Refusals come before any mark, and are checked again once no run can start.
  const preview = await surveyRoute(route, ledgersOf(marks.to));
  if (options.dryRun) return { ...preview, status: 'dry-run', keySteps: [] };
  const { from, to } = await setMarks(route, marks);
  const survey = await surveyRoute(route, ledgersOf(to)).catch(async (error: unknown) => {
    if (to.step === 'reserved') await abortCopy(route.source, route.target);
    throw error;
  });
  const arriving = { ...to, step: 'arriving' } as const;
  await changeMark(route.target, to, arriving);
  const keySteps = await carryKeys(route);
  await writeState(survey, options, ledgersOf(to));
  await assertSourceUnchanged(survey);
  // mutation-point: move.source-first
  await changeMark(route.source, from, { ...from, step: 'moved' });
  await openTarget(route, arriving);
  return { ...survey, status: 'moved', keySteps };
}

async function openTarget({ source, target }: Route, mark: MoveMark): Promise<void> {
  if (source.kind === 'postgres' && target.kind === 'installation')
    await recordArrival(target.parts[0].store, target.repository.id);
  await changeMark(target, mark, undefined);
}

const ledgersOf = (mark: MoveMark | undefined): TargetLedgers =>
  mark?.step === 'moved' || mark?.before ? 'outdated' : mark?.step === 'arriving' ? 'mixed' : 'own';

/** @throws LockkeeperError STATE_MOVED if either store is part of another copy. */
function assertAvailable({ source, target }: Route, { from, to }: Marks): void {
  if (from && (from.step !== 'leaving' || from.copy !== to?.copy)) throw stateMoved(from, source.name);
  // A target keeps its mark if the copy stopped before it marked the source, or was aborted without the target.
  const isOurs = (to?.step === 'reserved' || to?.step === 'arriving') && (from || to.other === source.name);
  if (to && to.step !== 'moved' && !isOurs) throw stateMoved(to, target.name);
}

async function setMarks({ source, target, flags }: Route, found: Marks): Promise<Record<keyof Marks, MoveMark>> {
  const { ids, clock } = source.parts[0].store;
  const common = { copy: found.from?.copy ?? ids.fresh(), flags, at: isoNow(clock) };
  const before = found.to?.step === 'moved' ? found.to : found.to?.before;
  const step = found.to?.step === 'arriving' ? 'arriving' : 'reserved';
  const to: MoveMark = { ...common, step, other: source.name, ...definedFields({ before }) };
  const from: MoveMark = { ...common, step: 'leaving', other: target.name };
  await changeMark(target, found.to, to);
  if ((await markOf(source))?.step === 'reserved' && !found.from) {
    await changeMark(target, to, before);
    throw sameStore();
  }
  await changeMark(source, found.from, from);
  return { from, to };
}

export const sameStore = (): Error => usageError('--from and --to name the same store.');

async function writeState(
  survey: Survey,
  { reporter, signal, environments }: CopyOptions,
  ledgers: TargetLedgers,
): Promise<void> {
  let done = 0;
  async function copyScope(scope: StoredScope): Promise<void> {
    if (signal.aborted)
      throw new Interrupted(undefined, `Repeat the command to finish the copy, or add --abort to undo it.`);
    await copyReceipts(survey, scope);
    await copyKeptFiles(survey, scope);
    await writeScope(survey, scope);
    reporter.progress.show('Copying', `${++done} of ${survey.scopes.length} scopes`);
  }
  await inBatches(survey.scopes, copyScope, 4);
  const conflicts = await inBatches(survey.claims, (claim) => writeClaim(survey, claim));
  if (conflicts.some(Boolean)) throw conflictError(conflicts.filter((conflict) => conflict !== undefined));
  await copyRepositoryItems(survey, environments, ledgers);
  reporter.progress.show('Copying', 'ended runs');
  await copyRuns(survey);
}

/** Copies the files that `destroy` commands run on. Each has its own key, which the ledger carries. Safe to repeat. */
async function copyKeptFiles(route: Route, { at, part, ledger }: StoredScope): Promise<void> {
  const keys = new Set(ledger.flatMap(({ entries }) => entries).flatMap((entry) => describeEntry(entry).objects ?? []));
  for (const key of keys) {
    // A pull request can write any name into a preview's ledger.
    const isKept = key.startsWith(teardownPrefix) && /^[\w/-]+$/.test(key);
    const stored = isKept ? await part.store.objects.get(key) : undefined;
    if (stored) await partFor(route, part, at.environment).store.objects.put(key, stored.body, { ifAbsent: true });
  }
}

/** A run that began just before the mark may have been missing from an installation's index. */
async function assertSourceUnchanged({ source, scopes, isProtected }: Survey): Promise<void> {
  await refuseOpenRuns(source);
  const versionsOf = ({ at, ledger, items }: StoredScope): string =>
    JSON.stringify([at, ledger.map(({ version }) => version), items.find(({ sk }) => sk === 'HEAD')?.['version']]);
  const copied = new Set(scopes.map(versionsOf));
  const { genuine } = sortOutForged(await readScopes(source), isProtected);
  const changed = genuine.find((scope) => scope.ledger.length > 0 && !copied.has(versionsOf(scope)));
  if (changed) throw concurrentCopy(changed, 'source');
}

/** The source has given the state up, so all that can be left is to open the target. */
async function finishMove(
  route: Route,
  from: MoveMark,
  to: MoveMark | undefined,
  { dryRun }: CopyOptions,
): Promise<CopyOutcome> {
  const { source, target } = route;
  const isPending = to?.step === 'arriving' && to.copy === from.copy;
  if (!isPending && (to || from.other !== target.name)) throw stateMoved(from, source.name);
  const { genuine: scopes, forged } = sortOutForged(await readScopes(source), route.isProtected);
  if (dryRun) return { status: isPending ? 'dry-run' : 'moved-before', scopes, forged, keySteps: [] };
  // The file with a database's keys may have been lost with a CI runner.
  const keySteps = target.kind === 'postgres' ? await carryKeys(route) : [];
  if (isPending) {
    await changeMark(source, from, from);
    await openTarget(route, to);
  }
  return { status: isPending ? 'moved' : 'moved-before', scopes, forged, keySteps };
}
