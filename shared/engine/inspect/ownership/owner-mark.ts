/**
 * Owns the format of the mark that a preview's resource gets at its provider: `pr-7.<owner>.<branch>`, with two digests.
 * A CI job adds a third, of the host's id for the repository.
 * It proves who created a resource that a restored state lacks. Providers keep it, so it must never change.
 */

import { codedError } from '../../../errors/error.ts';
import { sha256 } from '../../../json/sha256.ts';
import type { Entry, LedgerLine } from '../../../model/ledger/entry.ts';
import type { OpCall } from '../../../model/op/call.ts';
import { modeOf, modeTraits } from '../../../model/run/mode.ts';
import { type Run, runAddress } from '../../../model/run/run.ts';
import type { Objects } from '../../../ports/objects.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';
import { wasAdopted } from '../../../store/lease/adoption-record.ts';
import { latestKey } from '../../../store/receipts/chain.ts';
import { tryParseReceipt } from '../../../store/receipts/codec.ts';
import { type ScopeAddress, scopeKey, scopePath } from '../../../table/keys.ts';
import type { InspectContext } from './context.ts';

/** Covers the key, so that a resource which someone has renamed is no longer ours. */
export const markPrefix = (at: ScopeAddress, key: string): string =>
  `${at.scope}.${sha256(`${scopeKey(at)}\n${key}`).slice(0, 32)}.`;

/** The branch tells a pull request from one with its number in a later repository at the same address. */
export const ownerMark = (at: ScopeAddress, branch: string, key: string): string =>
  markPrefix(at, key) + sha256(branch).slice(0, 12);

const hostDigest = (hostRepository: string): string => sha256(hostRepository).slice(0, 8);

export const withoutHost = (mark: string): string => mark.split('.').slice(0, 3).join('.');

/** Whether a job of another repository set the mark, as before this one was deleted and created again. */
export function isOfOtherHost({ hostRepository }: Pick<WorkerPorts, 'hostRepository'>, mark: string): boolean {
  const digest = mark.split('.')[3];
  return digest !== undefined && hostRepository !== undefined && digest !== hostDigest(hostRepository);
}

/** A state folder sets no marks: the repository's shared state would take its resources for lost ones. */
export function markingOf(
  { mode, hostRepository }: Pick<WorkerPorts, 'mode' | 'hostRepository'>,
  run: Run,
): Pick<OpCall, 'markFor'> {
  const isInFolder = run.request.options.localUser !== undefined && !modeTraits[mode].runsInJobs;
  if (run.pullRequest === undefined || isInFolder) return {};
  const host = hostRepository === undefined ? '' : `.${hostDigest(hostRepository)}`;
  return { markFor: (key) => ownerMark(runAddress(run), run.branch, key) + host };
}

const lettersOf = (text: string): string => text.toLowerCase().replace(/[^\p{L}\p{N}]/gu, '');

/** Whether the name contains the pull request's number or branch. Other scopes may share any other name, and a restored state has lost their claims. */
export function isNamedAfter(key: string, { pullRequest, branch }: Pick<Run, 'pullRequest' | 'branch'>): boolean {
  const name = key.slice(key.indexOf(':') + 1);
  if (name.split(/\D+/).includes(String(pullRequest))) return true;
  return lettersOf(branch) !== '' && lettersOf(name).includes(lettersOf(branch));
}

export const isNewAdoption = (entry: Entry, ledger: LedgerLine | undefined): entry is Entry & { id: string } =>
  entry.createdBy === 'adopted' && entry.id !== undefined && !ledger?.entries.some(({ id }) => id === entry.id);

/** Entry fields for a resource whose creating run is lost. No rollback or undo selects it. */
export const lostCreation = { createdBy: 'lockkeeper', run: 'unknown', fence: 0 } as const;

export const isReclaimed = ({ run }: Entry): boolean => run === lostCreation.run;

/** Empty if the resource has no mark. */
const readMark = async ({ op, call }: InspectContext, { id }: Entry): Promise<string> =>
  (await op.listMarked?.(call))?.find((resource) => resource.id === id)?.mark ?? '';

const isOwnMark = ({ ports, run }: InspectContext, key: string, mark: string): boolean =>
  withoutHost(mark) === ownerMark(runAddress(run), run.branch, key) && !isOfOtherHost(ports, mark);

/** Whether the provider has this preview's mark on the resource. */
export const hasOwnMark = async (job: InspectContext, entry: Entry): Promise<boolean> =>
  job.call.markFor !== undefined && isOwnMark(job, entry.key, await readMark(job, entry));

/** Whether the scope may have let go of the resource on purpose, as `forget` does. A damaged receipt could say so. */
export async function mayBeReleased(objects: Objects, at: ScopeAddress, id: string): Promise<boolean> {
  const key = latestKey(scopePath(at));
  for (const { version } of await objects.versions(key)) {
    const receipt = tryParseReceipt((await objects.get(key, version))?.body ?? '');
    // An interrupted run's resource can be forgotten before any receipt lists it.
    if (!receipt || receipt.kind === 'prune') return true;
    if (receipt.ledger.some(({ entries }) => entries.some((entry) => entry.id === id))) return true;
  }
  return false;
}

/**
 * Records a newly adopted resource as created if this preview did create it, before its state was restored from a backup.
 * An installation keeps its receipts apart from its table, and recovers from those instead.
 * @throws LockkeeperError STATE_IDENTITY if it is the lost preview of an earlier repository.
 */
export async function reclaimIfLost(job: InspectContext, entry: Entry): Promise<Entry> {
  const { ports, op, call, run, ledger } = job;
  if (!isNewAdoption(entry, ledger) || !op.listMarked || !call.markFor || !modeOf(ports).runsInJobs || !ports.objects)
    return entry;
  const { id, key } = entry;
  if (!isNamedAfter(key, run) || (await wasAdopted(ports.table, entry, id))) return entry;
  const [at, mark] = [runAddress(run), await readMark(job, entry)];
  if (!mark.startsWith(markPrefix(at, key)) || (await mayBeReleased(ports.objects, at, id))) return entry;
  if (isOfOtherHost(ports, mark))
    throw codedError(
      'STATE_IDENTITY',
      `${entry.label} is not in the state, and belongs to a pull request of the repository that had this state before.`,
      'Open another pull request. Or rename or delete it at the provider, then run this job again.',
    );
  return isOwnMark(job, key, mark) ? { ...entry, ...lostCreation } : entry;
}
