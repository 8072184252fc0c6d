/** Judges what a rollback writes in any environment, and what follows it. Production's gates have their own oracle. */
import type { EnvironmentStatus, WaitReason } from '../../../shared/model/run/status/environment-status.ts';
import type { Act } from './gates/acts.ts';
import { declaredIn, isLiveIn } from './gates/changes.ts';
import type { Actor, Resource, Resources, Result } from './hosts/host.ts';
import { type Rule, Violation } from './oracle.ts';

/** Its methods throw a {@link Violation}. */
export interface RollbackOracle {
  worked(actor: Actor | undefined, before: Resources, after: Resources): void;
  reported(result: Result): void;
  did(act: Act): void;
  /** Lockkeeper has no work left, and this is its status. */
  settled(statuses: readonly EnvironmentStatus[]): void;
}

interface Rollback {
  readonly actor: Actor;
  /** How many acts had been delivered when it began. */
  readonly since: number;
  /** By resource: the value that it took back. */
  readonly replaced: Map<string, string>;
}

const releaseWaits: readonly WaitReason[] = ['checks', 'upstream', 'soak', 'verify'];

const isSamePlace = (one: Actor, other: Actor): boolean =>
  one.repository === other.repository && one.environment === other.environment && one.scope === other.scope;

function fail(rule: Rule, { purpose, plan, environment }: Actor, what: string): never {
  throw new Violation(rule, `the ${purpose} of plan ${plan} in ${environment} ${what}`);
}

/** Whether `--include` names a line that has ever declared the resource. */
const isNamed = ({ repository, environment, includes = [] }: Actor, key: string): boolean =>
  repository.tips
    .flatMap((tip) => declaredIn(repository, tip, undefined, environment))
    .some((one) => one.key === key && includes.includes(one.line));

export function createRollbackOracle(seen: Record<string, number>): RollbackOracle {
  /** The applies that released a whole commit. */
  const releases: Actor[] = [];
  const rollbacks = new Map<string, Rollback>();
  const acts: Act[] = [];
  let delivered = 0;

  function count(what: string): void {
    seen[what] = (seen[what] ?? 0) + 1;
  }

  function checkWrite(actor: Actor, key: string, was: Resource | undefined, live: Resources): void {
    const { repository, commit, plan, environment } = actor;
    if (!releases.some((one) => isSamePlace(one, actor) && one.plan === plan && one.commit === commit))
      fail('rollback-unreleased', actor, `wrote ${key} for a commit that was never released there in full`);
    const deletes = was !== undefined && was.id !== live.get(key)?.id;
    if (deletes || key.startsWith('app ')) {
      if (!isNamed(actor, key))
        fail('rollback-destructive', actor, `${deletes ? 'deleted' : 'ran the command of'} ${key} without --include`);
      count('rolled back a named line');
    }
    const declared = declaredIn(repository, commit, undefined, environment).filter((one) => one.key === key);
    if (live.has(key) && !declared.some((one) => isLiveIn(live, one)))
      fail('rollback-unreleased', actor, `gave ${key} a value that its commit does not declare`);
    count(`rolled back ${key.split(' ')[0]}`);
  }

  /** Whether the act may have ended a rollback's hold. Approving a rollback or a repair does not. */
  function mayLift(act: Act, { environment }: Actor): boolean {
    if (!('on' in act)) return act.environment === environment && (act.did === 'unhold' || act.did === 'tick');
    const { actor } = act.on;
    return act.did === 'approve' && actor.environment === environment && actor.does === 'apply';
  }

  function checkHeld(actor: Actor, key: string, value: string | undefined): void {
    for (const { actor: back, since, replaced } of rollbacks.values()) {
      if (!isSamePlace(back, actor) || value === undefined || replaced.get(key) !== value) continue;
      const isRepair = actor.does === 'repair' || actor.purpose === 'dashboard-repair';
      if (isRepair) fail('fault-returned', actor, `gave ${key} the value that was rolled back`);
      if (actor.does === 'apply' && !acts.slice(since).some((act) => mayLift(act, back)))
        fail('fault-returned', actor, `gave ${key} the value that was rolled back, and nobody had lifted the hold`);
      count('returned after a rollback');
      replaced.delete(key);
    }
  }

  return {
    worked(actor, before, after) {
      if (!actor) return;
      if (actor.does === 'rollback' && !rollbacks.has(actor.run))
        rollbacks.set(actor.run, { actor, since: delivered, replaced: new Map() });
      for (const key of new Set([...before.keys(), ...after.keys()])) {
        const [was, is] = [before.get(key), after.get(key)];
        if (was?.id === is?.id && was?.value === is?.value) continue;
        checkHeld(actor, key, is?.value);
        if (actor.does === 'repair') count('repaired after a rollback');
        if (actor.does === 'rollback') checkWrite(actor, key, was, after);
        if (was && was.value !== is?.value) rollbacks.get(actor.run)?.replaced.set(key, was.value);
      }
    },
    reported({ actor, report: { status, selection, dashboardRequest, problem } }) {
      const isWhole = actor.does === 'apply' && actor.purpose !== 'verification' && !selection && !dashboardRequest;
      if (isWhole && status === 'complete') releases.push(actor);
      if (actor.does === 'rollback' && /^(CHECKS|PROMOTION)_/.test(problem?.code ?? ''))
        fail('rollback-delayed', actor, `was stopped by ${problem?.code}`);
    },
    did: (act) => void acts.push(act),
    settled(statuses) {
      delivered = acts.length;
      for (const { run = '', waits } of statuses.flatMap(({ next }) => next)) {
        const [rollback, wait] = [rollbacks.get(run), waits.find(({ reason }) => releaseWaits.includes(reason))];
        if (rollback && wait) fail('rollback-delayed', rollback.actor, `waits like a release: ${wait.text}`);
      }
    },
  };
}
