/** Decides what the clean-up does with previews that the state lacks, as after a restore from a backup. Writes nothing. */
import {
  isNamedAfter,
  isOfOtherHost,
  markPrefix,
  mayBeReleased,
  ownerMark,
  withoutHost,
} from '../../engine/inspect/ownership/owner-mark.ts';
import { hasCode } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { identityHash } from '../../model/ledger/identity.ts';
import { type RunTarget, runAddress } from '../../model/run/run.ts';
import { isProtected } from '../../policy/policy.ts';
import type { PullRequest, Repository } from '../../ports/code-host.ts';
import type { Ports } from '../../runtime/ports.ts';
import { wasAdopted } from '../../store/lease/adoption-record.ts';
import { readLedger } from '../../store/ledger/ledger-line.ts';
import { readLatestReceipt } from '../../store/receipts/chain.ts';
import { scopeKey, scopePath } from '../../table/keys.ts';
import { lostLines } from '../start/verify-ledger.ts';
import { listUnrecorded, type PreviewPlace, type Unrecorded } from './list-unrecorded.ts';

const reasons = {
  lost: 'It has this repository’s mark, and its pull request is closed.',
  recoverable: 'A receipt lists it, so a state recovery can restore its ledger.',
  active: 'Its pull request is open.',
  unknown: 'The host did not say whether its pull request is closed.',
  released: 'It may have been kept on purpose, as a forgotten resource is.',
  shared:
    'It is not named after its pull request, so other scopes may use it. If none does, delete it at the provider.',
  unmarked: 'It has no mark, and a name does not prove whose it is. If nothing uses it, delete it at the provider.',
  inherited: 'It belongs to the repository that had this state before. If nothing uses it, delete it at the provider.',
  foreign: 'Its mark is for another repository, plan, environment or name.',
} as const;

export type LostReason = keyof typeof reasons;

interface Verdict {
  readonly reason: LostReason;
  /** Set if it is provably this repository's and its pull request is closed. */
  readonly closed?: RunTarget;
}

export interface LostResource extends Unrecorded, Verdict {
  readonly place: PreviewPlace;
  readonly message: string;
}

/** The plans and unprotected environments that pull requests apply. */
export const previewPlaces = (repository: Repository, policy: Policy): PreviewPlace[] =>
  policy.plans.flatMap(({ name, path, events }) =>
    events.pullRequest
      .filter((environment) => !isProtected(policy, environment))
      .map((environment) => ({ repository, plan: { name, path }, environment })),
  );

/** Reports each resource once. A place that cannot be searched does not stop the others. */
export async function findLostResources(
  ports: Ports,
  places: readonly PreviewPlace[],
  onFailure: (place: PreviewPlace, error: unknown) => void,
): Promise<LostResource[]> {
  const found: LostResource[] = [];
  for (const place of places) {
    try {
      for (const one of await listUnrecorded(ports, place)) {
        const verdict = await judgeUnrecorded(ports, place, one);
        const message = `${one.resource.label} is not in the state. ${reasons[verdict.reason]}`;
        found.push({ ...one, ...verdict, place, message });
      }
    } catch (error) {
      onFailure(place, error);
    }
  }
  return [...Map.groupBy(found, ({ identity }) => identityHash(identity)).values()].flatMap(
    (same) => same.find(({ reason }) => reason !== 'foreign' && reason !== 'unmarked') ?? same.slice(0, 1),
  );
}

export async function judgeUnrecorded(ports: Ports, place: PreviewPlace, found: Unrecorded): Promise<Verdict> {
  const { pullRequest, resource } = found;
  const target = { ...place, scope: `pr-${pullRequest}`, pullRequest };
  const at = runAddress(target);
  const closedAt = ({ head }: PullRequest): RunTarget => ({ ...target, branch: head.branch, commit: head.sha });
  // mutation-point: lost.adopted
  if (await wasAdopted(ports.table, found.identity, resource.id)) return { reason: 'released' };
  const receipt = await readLatestReceipt(ports.objects, scopePath(at));
  const recoverable = receipt ? lostLines(receipt, await readLedger(ports.table, scopeKey(at))) : [];
  if (recoverable.some(({ entries }) => entries.some(({ id }) => id === resource.id))) {
    const pull = await askHost(ports, place.repository, pullRequest);
    return { reason: 'recoverable', ...(pull?.open === false && { closed: closedAt(pull) }) };
  }
  if (resource.mark === undefined) return { reason: 'unmarked' };
  if (!resource.mark.startsWith(markPrefix(at, resource.key))) return { reason: 'foreign' };
  // mutation-point: lost.released
  if (await mayBeReleased(ports.objects, at, resource.id)) return { reason: 'released' };
  if (isOfOtherHost(ports, resource.mark)) return { reason: 'inherited' };
  const pull = await askHost(ports, place.repository, pullRequest);
  if (!pull) return { reason: 'unknown' };
  // mutation-point: lost.own-mark
  if (withoutHost(resource.mark) !== ownerMark(at, pull.head.branch, resource.key)) return { reason: 'foreign' };
  // mutation-point: lost.shared-name
  if (!isNamedAfter(resource.key, { pullRequest, branch: pull.head.branch })) return { reason: 'shared' };
  // mutation-point: lost.closed-only
  return pull.open ? { reason: 'active' } : { reason: 'lost', closed: closedAt(pull) };
}

const askHost = ({ codeHost }: Ports, repository: Repository, number: number): Promise<PullRequest | undefined> =>
  codeHost.pullRequest(repository, number).catch((error: unknown) => {
    if (!hasCode(error, 'CODE_HOST')) throw error;
    return undefined;
  });
