/**
 * Remembers who has allowed or stopped what in production. It reads no hold and no decision of Lockkeeper's.
 *
 * Messages are late and out of order, so every doubt favours Lockkeeper: a "yes" counts from when it is typed, and a "no" only from when
 * Lockkeeper has answered it, or has accepted it and has no work left.
 */
import type { Actor, Resources, Result } from '../hosts/host.ts';
import { freezeMinutes, minute } from '../model/gates.ts';
import { isApprover, type Person } from '../model/people.ts';
import { type Commit, contains, type Repository } from '../model/repository.ts';
import type { Act, Decision } from './acts.ts';
import {
  declaredIn,
  declaredValue,
  isLiveIn,
  type Proposal,
  proposalOf,
  pullRequestOf,
  type Value,
} from './changes.ts';

/** Orders what happens in a history. */
export type Turn = number;

interface Typed<Kind extends Act = Act> {
  readonly act: Kind;
  readonly turn: Turn;
  readonly at: number;
}

interface Approval extends Typed<Decision> {
  /** What it can still carry over to another run. */
  readonly values: Set<Value>;
  withdrawn?: Turn;
}

/** Nothing that it names may go live on a rule, or on an approval from before `since`. */
interface Veto {
  readonly why: string;
  readonly values: Set<Value>;
  /** A hold names every value of its plans. */
  readonly plans?: readonly string[];
  readonly since: Turn;
  /** Runs that had begun to write by then may finish. */
  readonly from: Turn;
  /** Approvers can end it without approving these values. */
  readonly liftable?: true;
  readonly rejection?: Decision;
}

export interface People {
  /** Returns the next turn. */
  turn(): Turn;
  /** @returns what to call once Lockkeeper has accepted the command. */
  did(act: Act): () => void;
  reported(result: Result, live: Resources): void;
  /** Lockkeeper has no work left. `hasWritten` tells the runs for which a decision came too late. */
  settled(hasWritten: (run: string) => boolean): void;
  /** An undo has taken these values back, or a check has failed with them. */
  undone(values: readonly Value[], environment: string): void;
  /** @param since when the rollback began. */
  rolledBack(value: Value, environment: string, since: Turn): void;
  /** @param applied the commits that staging had before. Lifting the hold frees their values, but not the new ones. */
  failed(commit: Commit | undefined, plan: string, live: Resources, applied: readonly (Commit | undefined)[]): void;
  /** Who approved the run itself, or this change on another request, after `since`. */
  approversOf(actor: Actor, started: Turn, value?: Value, since?: Turn): Person[];
  hotfixersOf(actor: Actor): Person[];
  vetoesOf(value: Value, plan: string, started: Turn): Veto[];
  /** The value is live, so its approvals are used up and its vetoes are over. */
  released(value: Value): void;
  isFrozen(at: number): boolean;
}

export function createPeople(repository: Repository, now: () => number): People {
  let turns = 0;
  const typed: Typed[] = [];
  const approvals: Approval[] = [];
  let vetoes: Veto[] = [];
  /** By run and digest, as of when it was first shown. */
  const proposals = new Map<string, Proposal>();
  /** Rejections that Lockkeeper has not answered, and commands that it has accepted since it was last idle. */
  const [unanswered, accepted] = [new Set<Typed<Decision>>(), new Set<Typed>()];
  let settledAt: Turn = 0;
  let frozenUntil = 0;

  const turn = (): Turn => ++turns;
  const nameOf = ({ actor, report }: Result): string => `${actor.run} ${report.approvalRequest?.digest}`;
  const isSame = (one: Decision | undefined, other: Decision): boolean =>
    one?.by === other.by && nameOf(one.on) === nameOf(other.on);
  const environmentOf = (act: Act): string => ('on' in act ? act.on.actor.environment : act.environment);

  function lift(): void {
    vetoes = vetoes.filter(({ liftable }) => !liftable);
  }

  function did(act: Act): () => void {
    if (!isApprover(act.by, environmentOf(act)) && act.did !== 'hotfix') return () => undefined;
    const entry = { act, turn: turn(), at: now() };
    typed.push(entry);
    if (act.did === 'approve' && environmentOf(act) === 'production') {
      approvals.push({ ...entry, act, values: new Set(proposals.get(nameOf(act.on))?.shown) });
      if (pullRequestOf(act.on) === undefined) lift();
    }
    if (act.did === 'reject') unanswered.add(entry as Typed<Decision>);
    if (act.did === 'withdraw') vetoes = vetoes.filter(({ rejection }) => !isSame(rejection, act));
    if (act.did === 'unhold') lift();
    if (act.did === 'unfreeze' && act.environment === 'production') frozenUntil = 0;
    return () => void accepted.add(entry);
  }

  /** Whether something was typed since Lockkeeper was last idle, or since the turn. */
  const wasTyped = (matches: (act: Act) => boolean, since: Turn): boolean =>
    typed.some((one) => one.turn > Math.min(since, settledAt) && matches(one.act));

  function reject(entry: Typed<Decision>): void {
    const { act, turn: since } = entry;
    if (!unanswered.delete(entry) || wasTyped((one) => one.did === 'withdraw' && isSame(one, act), since)) return;
    const pull = pullRequestOf(act.on);
    const where = pull === undefined ? `in ${environmentOf(act)}` : `on pull request #${pull}`;
    const values = new Set(proposals.get(nameOf(act.on))?.own);
    vetoes.push({ why: `${act.by} rejected it ${where}`, values, since, from: turn(), rejection: act });
  }

  function takeEffect(entry: Typed, hasWritten: (run: string) => boolean): void {
    const { act, turn: since, at } = entry;
    if (act.did === 'reject' && !hasWritten(act.on.actor.run)) reject(entry as Typed<Decision>);
    if (act.did === 'withdraw' && !wasTyped((one) => one.did === 'approve' && isSame(one, act), since))
      for (const approval of approvals) if (isSame(approval.act, act)) approval.withdrawn ??= turn();
    const mayBeRefused =
      act.did === 'hold' && act.namesCommit && !repository.tips.every((tip) => contains(repository.main.tip, tip));
    if (act.did === 'hold' && !mayBeRefused && !wasTyped(({ did }) => did === 'unhold' || did === 'approve', since))
      vetoes.push({
        why: `${act.by} put a hold on ${act.environment}`,
        values: new Set(),
        plans: act.plans.filter((plan) => repository.main.tip.tree.some(({ name }) => name === plan)),
        since,
        from: turn(),
        liftable: true,
      });
    if (act.did === 'freeze' && act.environment === 'production' && !wasTyped(({ did }) => did === 'unfreeze', since))
      frozenUntil = at + freezeMinutes * minute;
  }

  /** A checkbox approves its row's request, which can be made between the click and its delivery. */
  function approveByLateTicks(on: Result): void {
    if (on.actor.environment !== 'production' || pullRequestOf(on) !== undefined) return;
    for (const { act, ...when } of typed)
      if (act.did === 'tick' && act.environment === 'production' && when.turn > settledAt)
        approvals.push({ ...when, act: { did: 'approve', by: act.by, on }, values: new Set() });
  }

  function approversOf(actor: Actor, started: Turn, value?: Value, since: Turn = 0): Person[] {
    const isCarried = ({ values }: Approval): boolean =>
      repository.gates.review && value !== undefined && values.has(value);
    const given = approvals
      .filter(({ withdrawn = Number.POSITIVE_INFINITY }) => withdrawn > started)
      .filter((approval) => approval.act.on.actor.run === actor.run || isCarried(approval));
    const ticks = typed.filter(({ act }) => act.did === 'tick' && actor.purpose?.startsWith('dashboard'));
    return [...given, ...ticks].filter((one) => one.turn > since).map(({ act }) => act.by);
  }

  return {
    turn,
    did,
    approversOf,
    reported(result, live) {
      const { report } = result;
      if (report.approvalRequest && !proposals.has(nameOf(result))) {
        proposals.set(nameOf(result), proposalOf(result, live));
        approveByLateTicks(result);
      }
      const rejectedBy = report.review && 'pullRequest' in report.review ? (report.review.rejectedBy ?? []) : [];
      for (const entry of unanswered)
        if (
          entry.act.on.actor.run === report.run &&
          (report.status === 'rejected' || rejectedBy.includes(entry.act.by))
        )
          reject(entry);
    },
    settled(hasWritten) {
      for (const entry of accepted) takeEffect(entry, hasWritten);
      accepted.clear();
      settledAt = turn();
    },
    undone(values, environment) {
      vetoes.push({ why: `it was undone in ${environment}`, values: new Set(values), since: turn(), from: turn() });
    },
    rolledBack(value, environment, since) {
      vetoes.push({ why: `it was rolled back in ${environment}`, values: new Set([value]), since, from: turn() });
    },
    failed(commit, plan, live, applied) {
      const values = declaredIn(repository, commit, plan)
        .filter((one) => !isLiveIn(live, one))
        .map(declaredValue);
      const known = new Set(applied.flatMap((one) => declaredIn(repository, one, plan)).map(declaredValue));
      const veto = { why: 'it failed its check in staging', since: turn(), from: turn() };
      vetoes.push({ ...veto, values: new Set(values), liftable: true });
      vetoes.push({ ...veto, values: new Set(values.filter((value) => !known.has(value))) });
    },
    hotfixersOf: ({ commit }) =>
      typed.flatMap(({ act }) =>
        act.did === 'hotfix' &&
        act.environment === 'production' &&
        act.commit === commit &&
        isApprover(act.by, 'production')
          ? act.by
          : [],
      ),
    vetoesOf: (value, plan, started) =>
      vetoes.filter(({ values, plans, from }) => from < started && (values.has(value) || plans?.includes(plan))),
    released(value) {
      for (const { values } of [...approvals, ...vetoes]) values.delete(value);
    },
    isFrozen: (at) => at < frozenUntil,
  };
}
