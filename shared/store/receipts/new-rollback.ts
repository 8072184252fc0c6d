/** Chooses the release that a rollback returns to. Every way to ask for one comes here, after authorizing its user. */

import { together } from '../../async/together.ts';
import { codedError, hasCode, type LockkeeperError, usageError } from '../../errors/error.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { planFileKey } from '../../model/approval/plan-document.ts';
import { hasEnded } from '../../model/phase/phase.ts';
import { rollbackStep } from '../../model/run/advice/run-steps.ts';
import { hasPurpose, type PlanSource, purposeIf, type RunOptions } from '../../model/run/purpose/purpose.ts';
import type { RollbackRequest } from '../../model/run/purpose/rollback.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { mainScope } from '../../plan/scope.ts';
import type { Repository } from '../../ports/code-host.ts';
import type { Objects } from '../../ports/objects.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../table/keys.ts';
import { quoted } from '../../text/quoted.ts';
import { listHeads, readHead } from '../ledger/head.ts';
import type { NewRun } from '../runs/create-run.ts';
import { recentRuns } from '../runs/latest-runs.ts';
import { readLatestReceipt } from './chain.ts';
import type { Receipt } from './receipt.ts';
import { leftChanges, maxReceiptsSearched, mayHaveWritten, type PastRelease, releasesOf } from './releases.ts';

export interface RollbackCommand extends Pick<RollbackRequest, 'include' | 'exclude' | 'replyTo'> {
  readonly repository: Repository;
  readonly plan: Pick<PlanSource, 'name' | 'path'>;
  readonly environment: string;
  /** The start of a commit's hash or a run's id. Default: the last complete release that was not taken back. */
  readonly to?: string;
  /** For a button: the run that it belongs to. If that is a rollback, the default is the commit that it replaced. */
  readonly of?: string;
  readonly options: RunOptions;
  readonly triggeredBy?: string;
}

/** What decides a rollback's target. */
interface TargetChoice extends Pick<RollbackCommand, 'environment' | 'to' | 'of' | 'include'> {
  readonly plan: Pick<PlanSource, 'name'>;
  readonly options: Pick<RunOptions, 'reconcile'>;
}

/**
 * The run to pass to `createRun`. Writes nothing.
 * @throws LockkeeperError USAGE, ROLLBACK_REFUSED.
 */
export async function newRollback(
  { objects, table }: Pick<Ports, 'objects' | 'table'>,
  command: RollbackCommand,
): Promise<NewRun> {
  const { repository, environment, options, triggeredBy, replyTo } = command;
  const at = { repository: repository.id, plan: command.plan.name, environment, scope: mainScope };
  // A damaged receipt is skipped in a search, which would then go back one release too far.
  const [heads] = await together([
    listHeads(table, repository.id, mainScope),
    readLatestReceipt(objects, scopePath(at)),
    readHead(table, scopeKey(at)),
  ]);
  const hasOthers = heads
    .map((head) => head['address'] as ScopeAddress)
    .some((one) => one.environment === environment && one.plan !== at.plan);
  const named = hasOthers ? { plan: at.plan } : {};
  const attempt = await continuedAttempt({ objects, table }, at, command);
  const { newest, target, skipped, isForward } = await findTarget(releasesOf(objects, at), {
    ...command,
    ...(attempt && { to: attempt.to.run }),
  });
  if (skipped)
    throw codedError(
      'ROLLBACK_REFUSED',
      `No line has changed in ${environment} since commit ${skipped.slice(0, 7)}, so the previous release is no different.`,
      'Code that a host deploys by itself must be rolled back at that host.',
      {
        ...rollbackStep(command, target.commit, { ...namedLines(command), ...named }),
        when: `If the fault came with ${skipped.slice(0, 7)}`,
      },
    );
  const { run, round, commit, plan } = target;
  const isRepeat = newest.rollback !== undefined && newest.commit === commit;
  const from = isRepeat && newest.rollback ? newest.rollback.from : { commit: newest.commit, run: newest.run };
  if (newest.run === run) throw refusal(command, `${environment} already has commit ${commit.slice(0, 7)}.`);
  // A local release reads the plan file on disk, which may never have been committed.
  const object = planFileKey(plan.hash ?? '');
  const stored = options.localUser !== undefined && (await objects.get(object)) && { object };
  return {
    ...{ repository, environment, scope: mainScope, branch: repository.defaultBranch, commit, options },
    plan: { name: command.plan.name, path: plan.path, ...stored },
    purpose: {
      name: 'rollback',
      to: { run, round, ...definedFields({ planHash: plan.hash }) },
      from,
      ...(isForward && { isForward }),
      ...namedLines(
        command,
        (attempt ?? (isRepeat && command.to === undefined ? newest.rollback : undefined))?.exclude,
      ),
      ...named,
      ...definedFields({ replyTo }),
    },
    ...definedFields({ triggeredBy }),
  };
}

/**
 * The two releases that a rollback button names: the scope's newest, and the one to return to. Unlike the command, it
 * looks past releases that changed nothing. Undefined if there is nowhere to go.
 * @param of the run on whose page the button is. Default: the newest.
 */
export async function findRollbackEnds(
  objects: Objects,
  at: ScopeAddress,
  of?: string,
): Promise<{ readonly from: Receipt; readonly to: Receipt } | undefined> {
  const command = { environment: at.environment, plan: { name: at.plan }, options: {}, ...definedFields({ of }) };
  try {
    const { newest, target } = await findTarget(releasesOf(objects, at), command);
    return newest.run === target.run ? undefined : { from: newest, to: target };
  } catch (error) {
    if (hasCode(error, 'ROLLBACK_REFUSED')) return undefined;
    throw error;
  }
}

/** The last rollback, if the command is another try of it. One that has written nothing is not among the releases. */
async function continuedAttempt(
  { objects, table }: Pick<Ports, 'objects' | 'table'>,
  at: ScopeAddress,
  { to, of, include = [], exclude = [], options }: RollbackCommand,
): Promise<RollbackRequest | undefined> {
  if (to !== undefined || of !== undefined) return undefined;
  const last = (await recentRuns(table, at.repository)).find(
    (run) => runScope(run) === scopeKey(at) && hasPurpose(run, 'rollback') && failureOf(run) !== 'USAGE',
  );
  if (!last || (hasEnded(last) && last.outcome !== 'failed')) return undefined;
  // After a refusal, the same target and lines would only be refused again.
  const isRetry = hasEnded(last) && failureOf(last) !== 'ROLLBACK_REFUSED';
  if (!isRetry && include.length + exclude.length === 0 && !options.reconcile) return undefined;
  const request = purposeIf(last, 'rollback');
  for await (const { receipt } of releasesOf(objects, at)) {
    const isUnchanged = receipt.run === request?.from.run || (receipt.rollback && receipt.commit === last.commit);
    return isUnchanged ? request : undefined;
  }
  return undefined;
}

const failureOf = ({ progress }: Run): string | undefined => progress.problem?.code;

/** @param excluded by the rollback that this one continues. */
function namedLines(
  { include = [], exclude = [] }: RollbackCommand,
  excluded: readonly string[] = [],
): Pick<RollbackRequest, 'include' | 'exclude'> {
  const both = include.find((line) => exclude.includes(line));
  if (both !== undefined) throw usageError(`Line ${quoted(both)} is both included and excluded.`, 'Name it once.');
  const sorted = (lines: readonly string[]) => (lines.length === 0 ? undefined : [...new Set(lines)].sort());
  return definedFields({
    include: sorted(include),
    exclude: sorted([...exclude, ...excluded.filter((line) => !include.includes(line))]),
  });
}

const refusal = ({ environment, plan }: TargetChoice, message: string): LockkeeperError =>
  codedError('ROLLBACK_REFUSED', message, {
    verb: 'status',
    flags: { history: true },
    scope: { environment, plan: plan.name },
    to: 'list the releases',
    note: 'Name a complete one with --to.',
  });

/** `skipped` is the last commit that changed something, if the default target lies before it only because later ones did not. */
async function findTarget(
  releases: AsyncGenerator<PastRelease>,
  command: TargetChoice,
): Promise<{
  readonly newest: Receipt;
  readonly target: Receipt;
  readonly isForward: boolean;
  readonly skipped?: string;
}> {
  const { environment, plan, to } = command;
  if (to !== undefined && !/^[0-9a-f]{7,64}$/i.test(to))
    throw usageError(`${quoted(to)} is not a commit's hash or a run's id.`, 'Give at least its first 7 characters.');
  const read: PastRelease[] = [];
  for await (const release of releases) {
    read.push(release);
    const found = targetAmong(read, command);
    if (found)
      return { newest: (read[0] as PastRelease).receipt, ...found, isForward: leadsForward(read, found.target) };
  }
  if (read.length === 0)
    throw codedError(
      'ROLLBACK_REFUSED',
      `Plan ${plan.name} has no release in ${environment} to roll back.`,
      'Check --env and --plan. Only releases of the default branch count.',
    );
  if (to === undefined)
    throw refusal(command, `${environment} has no earlier complete release that differs and was not rolled back.`);
  throw refusal(
    command,
    read.some(({ receipt }) => isNamed(receipt, to))
      ? `${to.slice(0, 12)} was released to ${environment} only in part.`
      : `${to.slice(0, 12)} is not a commit or run that plan ${plan.name} released to ${environment} in its last ${maxReceiptsSearched} runs.`,
  );
}

/** Whether a rollback has left the scope at a release before the target. @param read back to the target. */
function leadsForward(read: readonly PastRelease[], target: Receipt): boolean {
  const live = read.find(({ receipt }) => (receipt.rollback ? receipt.commit !== target.commit : leftChanges(receipt)));
  const original = live?.receipt.rollback?.to.run;
  return original !== undefined && !read.some(({ receipt }) => receipt.run === original);
}

const isNamed = ({ commit, run }: Receipt, start: string): boolean =>
  [commit, run].some((id) => id.startsWith(start.toLowerCase()));

/** @param read the releases so far, newest first. Undefined if the target is older than these. */
function targetAmong(
  read: readonly PastRelease[],
  command: TargetChoice,
): { readonly target: Receipt; readonly skipped?: string } | undefined {
  const own = command.of === undefined ? 0 : read.findIndex(({ receipt }) => receipt.run === command.of);
  const since = read.slice(0, own === -1 ? undefined : own);
  if (since.some(({ receipt }) => receipt.rollback ?? leftChanges(receipt)))
    throw refusal(command, `${command.environment} has changed since run ${command.of?.slice(0, 12)}.`);
  const live = read[own];
  if (!live) return undefined;
  const complete = read.filter(({ isComplete }) => isComplete);
  const wanted = command.to ?? impliedCommit(live, command);
  const changed = read.slice(own).find(({ receipt }) => receipt.rollback ?? mayHaveWritten(receipt));
  const before = (newer: PastRelease): PastRelease | undefined =>
    complete.find(
      (one) =>
        read.indexOf(one) > read.indexOf(newer) && !one.takenBackBy && one.receipt.commit !== newer.receipt.commit,
    );
  const chosen =
    wanted === undefined ? changed && before(changed) : complete.find(({ receipt }) => isNamed(receipt, wanted));
  const skipped = wanted === undefined && chosen !== before(live) ? changed?.receipt.commit : undefined;
  // A rollback's ledger includes the newer lines that stayed, so use the original release of its commit.
  const original = chosen?.receipt.rollback?.to.run ?? chosen?.receipt.run;
  const target = complete.find(({ receipt }) => receipt.run === original)?.receipt;
  return target && { target, ...definedFields({ skipped }) };
}

/** A command that follows an unfinished rollback, or adds lines to one, means the same commit. */
function impliedCommit(
  { receipt, isComplete }: PastRelease,
  { of, include, options }: TargetChoice,
): string | undefined {
  if (!receipt.rollback) return undefined;
  if (!isComplete || include?.length || options.reconcile) return receipt.commit;
  return of === undefined ? undefined : receipt.rollback.from.commit;
}
