import { isReleased } from '../../approvals/gate/is-released.ts';
import { barredAuthorsOf } from '../../approvals/gate/lifted-holds.ts';
import { runsByCommit } from '../../approvals/gate/unlisted-authors.ts';
import { wakeAfterHold } from '../../approvals/gate/wake-held.ts';
import { type AuthorSearch, distinctLogins, searchAuthors } from '../../approvals/holds/hold-authors.ts';
import { type HeldPlace, loadVoters, tallyVotes, voteRefusal } from '../../approvals/holds/hold-voters.ts';
import type { Advice } from '../../errors/advice.ts';
import { LockkeeperError, type Problem } from '../../errors/error.ts';
import type { Person } from '../../model/approval/decision.ts';
import { causeText, type Hold, isActive } from '../../model/approval/hold.ts';
import type { Policy } from '../../model/config/policy.ts';
import { mainScope } from '../../plan/scope.ts';
import { assertKnownEnvironment, environmentsIn } from '../../policy/policy.ts';
import { voteAdvice, votersText } from '../../render/text/approval/hold-commands.ts';
import { listHolds, updateHold } from '../../store/holds/holds.ts';
import { checkSide } from '../../store/sides/environment-side.ts';
import { isoNow } from '../../time/timestamps.ts';
import { type CountedHold, type HoldCommandPorts, type HoldResult, placeName, useOf } from './hold-command.ts';

export interface Vote {
  readonly person: Person;
  /** When it was cast, ISO 8601. The same if the command is repeated. */
  readonly at: string;
  /** A plan's name. Default: every plan. */
  readonly plan?: string | undefined;
  /** Whether the voter can have meant this hold. A command that arrives late must not lift a newer one. */
  readonly covers: (hold: Hold) => boolean;
}

type Outcome =
  (CountedHold & { readonly barred: readonly string[] }) | { readonly hold: Hold; readonly refusal: Problem };

/**
 * Adds a vote to an environment's holds, and lifts those that then have their quorum. Safe to repeat.
 * @throws LockkeeperError ENV_UNKNOWN, STATE_ROLE; NOT_AN_APPROVER or APPROVER_NOT_A_PERSON if the vote counts for none.
 */
export async function recordUnhold(ports: HoldCommandPorts, place: HeldPlace, vote: Vote): Promise<HoldResult> {
  const { repository, policy, environment } = place;
  const all = await listHolds(ports.table, repository.id, environment);
  // An environment that has left the policy can still be held.
  if (all.length === 0 || environmentsIn(policy).includes(environment)) {
    assertKnownEnvironment(policy, environment);
    await checkSide(ports, useOf(place));
  }
  const open = all.filter((one) => (vote.plan ?? one.plan) === one.plan && (isActive(one) || hasVote(one, vote)));
  const search = searchAuthors(ports, repository);
  const outcomes: Outcome[] = [];
  // mutation-point: hold.vote-covers
  for (const one of open.filter(vote.covers)) outcomes.push(await voteOn(ports, place, one, vote, search));
  const counted = outcomes.filter((one) => 'missing' in one);
  const [refused] = outcomes.filter((one) => 'refusal' in one);
  if (refused && counted.length === 0)
    throw new LockkeeperError({ ...refused.refusal, message: `In ${environment}: ${refused.refusal.message}` });
  await wakeAfterHold(ports, repository.id, [environment]);
  const newer = open.filter((one) => !vote.covers(one) && isActive(one));
  const texts = [
    ...byCause(outcomes, ({ hold }) => hold.id).flatMap((group) =>
      byCause(group, (one) => JSON.stringify(outcomeAdvice(policy, one))).map((same) =>
        about(
          place,
          same.map(({ hold }) => hold),
          outcomeAdvice(policy, same[0]),
        ),
      ),
    ),
    ...byCause(newer, ({ id }) => id).map((same) =>
      about(place, same, ['This vote does not cover it.', ...voteAdvice(policy, same[0], 'vote on it too')]),
    ),
  ];
  const name = vote.plan === undefined ? environment : `Plan ${vote.plan} in ${environment}`;
  return { holds: counted, texts: texts.length > 0 ? texts : [[`${name} is not held. Nothing changed.`]] };
}

/** Why the person's vote on the hold would not count. Writes nothing. */
export async function findVoteRefusal(
  ports: HoldCommandPorts,
  place: HeldPlace,
  hold: Hold,
  person: Person,
): Promise<Problem | undefined> {
  const authors = await authorsNow(ports, place, hold, searchAuthors(ports, place.repository));
  return voteRefusal(person, await loadVoters(ports, place, [person]), authors);
}

const isSameVoter = (one: Person, other: Person): boolean =>
  one.through === other.through && one.name.toLowerCase() === other.name.toLowerCase();

const hasVote = ({ votes }: Hold, vote: Vote): boolean =>
  votes.some(({ person, at }) => at === vote.at && isSameVoter(person, vote.person));

async function voteOn(
  ports: HoldCommandPorts,
  place: HeldPlace,
  listed: Hold,
  vote: Vote,
  search: AuthorSearch,
): Promise<Outcome> {
  const { person, at } = vote;
  const authors = await authorsNow(ports, place, listed, search);
  const address = { repository: place.repository.id, plan: listed.plan, environment: listed.environment };
  let outcome: Outcome | undefined;
  const after = await updateHold(ports, address, listed.id, async (before) => {
    outcome = undefined;
    if (!isActive(before)) return undefined;
    const votes = [...before.votes.filter((one) => !isSameVoter(one.person, person)), { person, at }];
    const voters = await loadVoters(
      ports,
      place,
      votes.map((one) => one.person),
    );
    const refusal =
      voteRefusal(person, voters, authors) ??
      (person.ci && !voters.allowSelf ? await unknownAuthorRefusal(ports, place, before) : undefined);
    const tally = tallyVotes(votes, voters, authors);
    outcome = refusal ? { hold: before, refusal } : { hold: before, ...tally, barred: voters.allowSelf ? [] : authors };
    if (refusal) return undefined;
    return tally.missing > 0
      ? { votes }
      : { votes, state: 'ended', lifted: { at: isoNow(ports.clock), by: [...tally.by] } };
  });
  const hold = after ?? listed;
  return { ...(outcome ?? { by: hold.lifted?.by ?? [], missing: 0, barred: [] }), hold };
}

/** A person's hold also keeps back what was merged after it, so lifting it would release that too. */
async function authorsNow(
  ports: HoldCommandPorts,
  { repository, policy }: HeldPlace,
  hold: Hold,
  search: AuthorSearch,
): Promise<readonly string[]> {
  const { cause, scope, plan: name, environment } = hold;
  const authors = await barredAuthorsOf(ports, repository, policy, hold);
  const tip = cause.is === 'person' && scope === mainScope ? await ports.codeHost.defaultTip(repository) : undefined;
  if (tip === undefined) return authors;
  const plan = policy.plans.find((one) => one.name === name) ?? { name, path: name };
  return distinctLogins([...authors, ...(await search.unreleased(plan, environment, tip))]);
}

/** CI learns a commit's author from its first run. Until then, the voter may be that author. */
async function unknownAuthorRefusal(
  ports: HoldCommandPorts,
  { repository }: HeldPlace,
  hold: Hold,
): Promise<Problem | undefined> {
  const commit = hold.cause.is === 'person' ? await ports.codeHost.defaultTip(repository) : undefined;
  if (commit === undefined || (await isReleased(ports, repository, { ...hold, commit }))) return undefined;
  if ((await runsByCommit(ports, repository.id)).has(commit)) return undefined;
  return {
    code: 'NOT_AN_APPROVER',
    message: `Commit ${commit.slice(0, 7)} has had no run, so Lockkeeper cannot tell whether the voter is its author.`,
    hint: `Ask its author to run its apply job, which releases nothing to ${hold.environment} during the hold. Whoever starts that job counts as the author.`,
  };
}

const byCause = <T>(all: readonly T[], keyOf: (one: T) => string): [T, ...T[]][] =>
  [...Map.groupBy(all, keyOf).values()] as [T, ...T[]][];

function about({ policy }: HeldPlace, holds: readonly Hold[], advice: Advice): Advice {
  const [first] = holds as [Hold];
  const scope = first.scope === mainScope ? '' : `, scope ${first.scope}`;
  return [`Hold on ${placeName(policy, holds)}${scope}: ${causeText(first)}.`, ...advice];
}

function outcomeAdvice(policy: Policy, outcome: Outcome): Advice {
  if ('refusal' in outcome) return [`This vote does not count. ${outcome.refusal.message}`];
  const { hold, by, missing, barred } = outcome;
  if (missing === 0) return [`Lifted${by.length > 0 ? ` by ${by.join(', ')}` : ''}.`];
  return [
    `${by.join(', ')} voted to lift it. It needs ${votersText(missing, barred, true)}.`,
    ...voteAdvice(policy, hold),
  ];
}
