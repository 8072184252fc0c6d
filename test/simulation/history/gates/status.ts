/** Compares what `lockkeeper status` says of each environment with the providers. */
import type { EnvironmentStatus } from '../../../../shared/model/run/status/environment-status.ts';
import type { Actor, Resources, Result } from '../hosts/host.ts';
import type { Declared } from '../model/lines.ts';
import type { Commit, Repository } from '../model/repository.ts';
import { Violation } from '../oracle.ts';
import { declaredIn, isLiveIn } from './changes.ts';

/** Status lists no more partial releases than this. */
const maxListed = 3;

export interface StatusOracle {
  /** Without an actor, a person has edited the resources. */
  wrote(actor: Actor | undefined, keys: readonly string[]): void;
  reported(result: Result): void;
  /** Call it while Lockkeeper has no work left. @throws Violation */
  check(status: EnvironmentStatus, live: Resources): void;
}

export function createStatusOracle(repository: Repository, count: (what: string) => void): StatusOracle {
  let turn = 0;
  /** By resource: the last write. */
  const writes = new Map<string, { readonly actor: Actor | undefined; readonly turn: number }>();
  const runs = new Map<string, { readonly commit: Commit | undefined; readonly turn: number; readonly sha: string }>();
  const commits = new Map<string, Commit | undefined>();
  /** By environment and plan: when it was last destroyed. */
  const destroyed = new Map<string, number>();

  function check({ plan, environment, current, partial, next }: EnvironmentStatus, live: Resources): void {
    const isBusy = next.some(({ waits }) => waits.some(({ reason }) => reason === 'applying'));
    count(`status ${current.state}${partial.length > 0 ? ' in part' : ''}`);
    if (isBusy || current.state === 'unknown') return;
    const said = current.state === 'released' ? `has commit ${current.commit.slice(0, 7)}` : `is ${current.state}`;
    const fail = (what: string): never => {
      throw new Violation('status-false', `status says that plan ${plan} in ${environment} ${said}, but ${what}`);
    };
    const isOwn = (actor: Actor | undefined): actor is Actor =>
      actor?.plan === plan && actor.environment === environment && actor.scope === 'main';
    const { differs = [] } = current;
    // An apply must show in the lines that differ. Removals are only listed.
    const isListed = ({ run, does }: Actor): boolean =>
      does === 'apply'
        ? differs.some((one) => one.run === run && one.partly)
        : partial.length >= maxListed || [...partial, ...next].some((one) => one.run === run);
    const release = current.state === 'released' ? runs.get(current.run) : undefined;
    if (current.state === 'released' && release?.sha !== current.commit) fail('no such run has ended');
    const others = Object.fromEntries(differs.map(({ line, commit }) => [line, commit]));
    const partly = new Set(differs.filter((one) => one.partly).map(({ line }) => line));
    const declaredAt = (commit: Commit | undefined): Declared[] => declaredIn(repository, commit, plan, environment);
    const declared = [
      ...declaredAt(release?.commit).filter(({ line }) => !(line in others)),
      ...Object.entries(others).flatMap(([id, sha]) => declaredAt(commits.get(sha)).filter(({ line }) => line === id)),
    ];
    for (const one of declared.filter((each) => !partly.has(each.line) && !isLiveIn(live, each))) {
      const write = writes.get(one.key);
      // Status does not read the providers, so it cannot know of an edit or of another scope's write.
      if (write && (!isOwn(write.actor) || isListed(write.actor))) continue;
      const found = live.has(one.key) ? `has the value ${live.get(one.key)?.value}` : 'does not exist';
      fail(`${one.key} ${found}${write?.actor ? ` after a ${write.actor.purpose}` : ''}`);
    }
    const since = release?.turn ?? (current.state === 'destroyed' ? destroyed.get(`${environment} ${plan}`) : 0) ?? 0;
    // Each environment has a password of its own, and the providers show them under one name.
    const other = environment === 'staging' ? 'production' : 'staging';
    const namesakes = declaredIn(repository, commits.get(current.undone?.commit ?? ''), plan, other).filter(({ key }) =>
      key.startsWith('password '),
    );
    for (const [key, { actor, turn: when }] of writes) {
      const isLeft = when > since && live.has(key) && ![...declared, ...namesakes].some((one) => one.key === key);
      if (isLeft && isOwn(actor) && actor.does === 'apply' && !actor.rollsBack && !isListed(actor))
        fail(`a ${actor.purpose} has written ${key} since`);
    }
  }

  return {
    check,
    wrote(actor, keys) {
      for (const key of keys) writes.set(key, { actor, turn: ++turn });
    },
    reported({ actor: { run, does, environment, plan, scope }, commit, report }) {
      commits.set(report.commit, commit);
      if (report.status !== 'complete' || scope !== 'main') return;
      runs.set(run, { commit, turn: ++turn, sha: report.commit });
      if (does === 'destroy') destroyed.set(`${environment} ${plan}`, turn);
    },
  };
}
