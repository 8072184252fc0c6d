/**
 * Judges a history from the repositories, the providers' resources and the runs' results. It never reads the ledger.
 *
 * A scope *holds* a resource from the moment that an apply which declares it is green. The hold ends when the pull request closes, when a
 * user removes or forgets the resource there, or when the scope applies a commit without it.
 */

import type { Actor, Resource, Resources, Result } from './hosts/host.ts';
import { checkLine } from './model/gates.ts';
import { type Declared, declaredBy, type Line, laggingMigration, skippedMigration, suffixOf } from './model/lines.ts';
import {
  type Branch,
  branchOf,
  environmentsOf,
  isLive,
  placeOf,
  plansOf,
  type Repository,
  scopeOf,
} from './model/repository.ts';

export type Rule =
  | 'deleted-in-use'
  | 'changed-in-use'
  | 'green-without-resource'
  | 'foreign-touched'
  | 'left-behind'
  | 'default-name-shared'
  | 'default-name-lost'
  | 'guard-ignored'
  | 'provider-touched'
  | 'tip-stale'
  | 'independent-skipped'
  | 'partial-orphans'
  | 'advice-fails'
  | 'credential-lost'
  | 'migration-skipped'
  | 'internal-error'
  | ('not-soaked' | 'went-back' | 'denied-write' | 'not-approved' | 'outside-window' | 'not-converged')
  | ('frozen-write' | 'unattended' | 'released-alone' | 'status-false' | 'unchecked')
  | ('rollback-unreleased' | 'rollback-destructive' | 'rollback-delayed' | 'fault-returned')
  | ('false-in-sync' | 'finding-lost' | 'checkbox-lost' | 'finding-stays' | 'repair-false');

export class Violation extends Error {
  readonly rule: Rule;

  constructor(rule: Rule, message: string) {
    super(message);
    this.rule = rule;
  }
}

interface Hold {
  /** The plan that was last green with it. */
  readonly plan: string;
  readonly declared: Declared;
  /** A later commit of the branch did not declare it. The scope itself may then remove it; others still may not. */
  dropped: boolean;
}

/** An environment of a branch, across its plans, and across the opening of its pull request. */
interface Scope {
  readonly repository: Repository;
  readonly branch: Branch;
  readonly environment: string;
  readonly holds: Map<string, Hold>;
  /** The ids of the lines that ever declared each key. */
  readonly declarers: Map<string, Set<string>>;
  /** Each content that its migration has had, and whether a finished run has warned that an edit may be skipped. */
  readonly migration: { readonly versions: Set<string | undefined>; isWarned: boolean };
}

interface Change {
  readonly key: string;
  readonly deleted: boolean;
  readonly actor: Actor;
  readonly by: Scope;
  readonly asOwner: boolean;
}

export interface Oracle {
  /** Call it whenever a repository has changed. */
  repositoriesChanged(): void;
  worked(actor: Actor | undefined, resources: Resources): void;
  /** A person has edited a resource at its provider. */
  edited(resources: Resources): void;
  reported(result: Result): void;
  /** Ends every hold, before all scopes are removed. */
  releaseAll(): void;
  /** Keys of the resources that should be gone once all scopes are removed. */
  leftovers(): string[];
  /** Checks the state after all scopes were removed. */
  finished(): void;
  /** How often each situation that the rules are about came up. */
  readonly seen: Record<string, number>;
}

/** No history crashes a function, so these errors are faults of the engine. */
const faultCodes: ReadonlySet<string | undefined> = new Set(['INTERNAL', 'INTERRUPTED', 'NOT_APPLIED']);

const isProtected = ({ environment }: Pick<Scope, 'environment'>): boolean => environment === 'production';
const nameOf = ({ repository, environment, branch }: Scope): string =>
  `${repository.name} ${environment} ${scopeOf(branch)}`;
const describe = ({ does, plan }: Actor, by: Scope): string => `the ${does} of plan ${plan} in ${nameOf(by)}`;
/** Also under an id from before a rename. */
const hasLine = (ids: ReadonlySet<string>, line: string): boolean =>
  [...ids].some((id) => suffixOf(id) === suffixOf(line));
const isStack = (key: string): boolean => key.startsWith('root ');

const mayRebuild = (scope: Scope, { key }: Declared): boolean =>
  key.startsWith('database ') &&
  scope.branch.name !== 'main' &&
  !isProtected(scope) &&
  scope.migration.versions.size > 1;

/** @throws Violation if a migration is applied without a warning, and the database has another version of it. */
function checkMigration({ report, actor }: Result, lines: readonly Line[], scope: Scope): void {
  const ofLag = report.warnings.filter(({ message }) => message.includes(`${laggingMigration} in every schema`));
  const warns = report.warnings.some((one) => one.code === 'MIGRATIONS_CHANGED' && !ofLag.includes(one));
  scope.migration.isWarned ||= warns && ['complete', 'partial'].includes(report.status);
  const line = lines.find(({ kind }) => kind === 'migration');
  const isDone = report.lines.some(({ id, status }) => id === line?.id && ['applied', 'unchanged'].includes(status));
  if (line?.lagging && isDone && ofLag.length === 0)
    throw new Violation('migration-skipped', `${describe(actor, scope)} did not say that a schema lacks a migration`);
  // No warning excuses stale SQL that every run would apply.
  const isRepeated = line?.skipped === 'outside';
  const checked = isRepeated ? ['applied', 'unchanged'] : ['applied'];
  const schema = report.lines.find(({ id, status }) => id === line?.id && checked.includes(status))?.outputs?.[
    'schema'
  ];
  const isExcused = !isRepeated && (warns || scope.migration.isWarned);
  if (schema !== undefined && schema !== line?.value && !isExcused)
    throw new Violation(
      'migration-skipped',
      `${describe(actor, scope)} applied ${line?.value}, but the database has ${schema}`,
    );
}

/** With `on_failure: continue`, these lines are green in a failed run. @throws Violation if a line was skipped without cause. */
function finishedLines({ lines }: Result['report'], declared: readonly Line[], run: string): ReadonlySet<string> {
  const finished = new Set(lines.flatMap(({ id, status }) => (['applied', 'unchanged'].includes(status) ? id : [])));
  for (const { id, status } of lines) {
    // A check waits for every other line.
    if (id === checkLine) continue;
    const { from = [] } = declared.find((line) => line.id === id) ?? {};
    if (['skipped', 'rolled_back'].includes(status) && from.every((need) => finished.has(need)))
      throw new Violation('independent-skipped', `${run} left line ${id} ${status}, although it needs no failed line`);
  }
  return finished;
}

/** @param isExcused whether a green apply may leave a resource as it is, because of an outside edit. */
export function createOracle(
  repositories: readonly Repository[],
  initial: Resources,
  isExcused: (key: string) => boolean,
): Oracle {
  const scopes: Scope[] = [];
  let live = initial;
  const changes: Change[] = [];
  /** By run: how many changes preceded it, and its latest approval request. */
  const began = new Map<string, number>();
  const requests = new Map<string, Result>();
  /** By resource id. A resource without an owner has been handed to a user that only the ledger knows. */
  const owners = new Map<string, Scope>();
  const foreign = new Set([...initial.values()].map(({ id }) => id));
  const adopted = new Set<string>();
  /** Keys that a user may have left in place, with `forget` or `prevent_destroy`. */
  const spared = new Set<string>();
  /** Keys whose latest green declaration has `prevent_destroy`. */
  const guards = new Map<string, Scope>();
  const seen: Record<string, number> = {};
  let ending = false;

  function count(what: string): void {
    seen[what] = (seen[what] ?? 0) + 1;
  }

  function scopeAt(repository: Repository, branch: Branch, environment: string): Scope {
    const known = scopes.find((scope) => scope.branch === branch && scope.environment === environment);
    const migration = { versions: new Set<string | undefined>(), isWarned: false };
    const scope = known ?? { migration, repository, branch, environment, holds: new Map(), declarers: new Map() };
    if (!known) scopes.push(scope);
    return scope;
  }

  const scopeOfActor = ({ repository, scope, environment }: Actor): Scope =>
    scopeAt(repository, branchOf(repository, scope) as Branch, environment);

  /** What the branch's tip declares, by plan. */
  const declaredAtTip = ({ repository, branch, environment }: Scope): (Declared & { readonly plan: string })[] =>
    plansOf(repository, branch).flatMap(({ name, lines }) =>
      declaredBy(lines, placeOf(repository, branch, environment)).map((one) => ({ ...one, plan: name })),
    );

  const matches = (declared: Declared, key: string): boolean => declared.key === key || declared.branchKey === key;

  function markDropped(scope: Scope): void {
    const declared = declaredAtTip(scope);
    for (const { key, line, guarded } of declared) {
      scope.declarers.set(key, (scope.declarers.get(key) ?? new Set()).add(line));
      if (guarded) spared.add(key);
    }
    for (const { kind, value, skipped } of scope.branch.tip.tree.flatMap(({ lines }) => lines))
      if (kind === 'migration') scope.migration.versions.add(skipped ? undefined : value);
    if (!isLive(scope.branch)) scope.holds.clear();
    for (const [key, hold] of scope.holds) hold.dropped ||= !declared.some((one) => matches(one, key));
  }

  /** Ends the holds that the run's user gives up. */
  function release(actor: Actor, scope: Scope): void {
    if (actor.does === 'read' || actor.does === 'move') return;
    const declared = declaredAtTip(scope);
    if (actor.does === 'withhold' && !scope.branch.removable)
      throw new Violation('deleted-in-use', `${describe(actor, scope)} removes a preview that the policy allows`);
    // The policy removes the previews of all plans, in any order.
    if (actor.does === 'withhold') scope.holds.clear();
    const removes = actor.does === 'destroy' || actor.does === 'undo' || actor.does === 'forget';
    for (const [key, hold] of scope.holds) {
      const lines = declared.filter((one) => matches(one, key));
      const isGivenUp = lines.every(
        ({ plan, line }) => plan === actor.plan && (actor.does !== 'forget' || (actor.only ?? line) === line),
      );
      if (hold.dropped || (removes && (isGivenUp || (hold.plan === actor.plan && actor.does === 'undo'))))
        scope.holds.delete(key);
    }
    if (actor.does === 'forget')
      for (const [key, lines] of scope.declarers)
        if (actor.only === undefined || hasLine(lines, actor.only)) spare(key, scope);
    if (actor.does !== 'apply') for (const [id, owner] of owners) if (owner === scope) owners.delete(id);
  }

  function spare(key: string, { branch }: Scope): void {
    spared.add(key).add(key.replace(/pr-\d+$/, `branch-${branch.name}`));
  }

  /** The exceptions. Everything else that deletes or changes a held resource is a violation. */
  function isAllowed(
    { deleted, actor, by, asOwner }: Change,
    user: Scope,
    declared: Declared,
    dropped: boolean,
  ): boolean {
    // A scope may write its own declarations, remove what it no longer declares, and recreate a line on request.
    if (by === user)
      return (
        !deleted ||
        dropped ||
        mayRebuild(user, declared) ||
        [...actor.recreates, ...(actor.includes ?? [])].some((line) => user.declarers.get(declared.key)?.has(line))
      );
    // The owner may change a resource that an equal or a preview uses.
    if (!deleted) return asOwner && (isProtected(by) || !isProtected(user));
    // An approved protected removal may delete a resource that previews use, if its request named them.
    return isProtected(by) && !isProtected(user) && namesScope(requests.get(actor.run), user);
  }

  function namesScope(request: Result | undefined, { branch, environment }: Scope): boolean {
    const names = branch.name === 'main' ? [environment] : [`branch[- ]${branch.name}`, `(pr-|#)${branch.pullRequest}`];
    return new RegExp(`(${names.join('|')})\\b`).test(request?.text() ?? '');
  }

  function judge(key: string, before: Resource, after: Resource | undefined, actor: Actor, by: Scope): void {
    const deleted = after?.id !== before.id;
    const verb = deleted ? 'deleted' : 'changed';
    const owner = owners.get(before.id);
    const change: Change = {
      key,
      deleted,
      actor,
      by,
      asOwner: owner === undefined || owner === by || (isProtected(by) && !isProtected(owner)),
    };
    changes.push(change);
    if (foreign.has(before.id)) {
      // A stack has no adoption, and in a protected environment the approval is one, also on the pull request.
      const isReviewed = isProtected(by) && actor.repository.gated && actor.repository.gates.review;
      if (actor.adopts || isStack(key) || requests.has(actor.run) || isReviewed) adopted.add(before.id);
      if (deleted || !adopted.has(before.id))
        throw new Violation(
          'foreign-touched',
          `${describe(actor, by)} ${verb} ${key}, which Lockkeeper did not create`,
        );
    }
    if (deleted && actor.does !== 'apply' && guards.get(key) === by)
      throw new Violation(
        'guard-ignored',
        `${describe(actor, by)} deleted ${key}, which was released with prevent_destroy`,
      );
    for (const user of scopes) {
      const hold = user.holds.get(key);
      if (!hold) continue;
      if (!isAllowed(change, user, hold.declared, hold.dropped))
        throw new Violation(
          `${verb}-in-use`,
          `${describe(actor, by)} ${verb} ${key}, which ${user === by ? 'that scope still declares' : `${nameOf(user)} uses`}`,
        );
      if (user !== by) count(`${verb} by exception`);
      if (deleted) user.holds.delete(key);
    }
  }

  function created(key: string, { id }: Resource, actor: Actor, by: Scope): void {
    owners.set(id, by);
    count('created');
    const kept = declaredAtTip(by).find((one) => one.key === key)?.branchKey;
    if (kept !== undefined && by.holds.get(kept)?.dropped === false)
      throw new Violation('default-name-lost', `${describe(actor, by)} created ${key} although its branch has ${kept}`);
  }

  function worked(actor: Actor | undefined, resources: Resources): void {
    const before = live;
    live = resources;
    const by = actor && scopeOfActor(actor);
    if (actor && !began.has(actor.run)) began.set(actor.run, changes.length);
    if (actor?.writing && by) release(actor, by);
    for (const key of new Set([...before.keys(), ...resources.keys()])) {
      const [was, is] = [before.get(key), resources.get(key)];
      if (was?.id === is?.id && was?.value === is?.value) continue;
      if (!actor || !by || ['read', 'move', 'forget'].includes(actor.does))
        throw new Violation(
          'provider-touched',
          `${key} was written by ${actor && by ? describe(actor, by) : 'no run'}`,
        );
      if (was) judge(key, was, is, actor, by);
      if (is && is.id !== was?.id) created(key, is, actor, by);
    }
  }

  /** The key that a declaration stands for: a pull request keeps the default name of its branch. */
  const keyOf = ({ key, branchKey }: Declared, scope: Scope): string =>
    branchKey !== undefined && live.has(branchKey) && (scope.holds.has(branchKey) || !live.has(key)) ? branchKey : key;

  function isSatisfied(declared: Declared, scope: Scope): boolean {
    const resource = live.get(keyOf(declared, scope));
    if (!resource || (declared.value ?? resource.value) !== resource.value) return false;
    const source = declared.from && live.get(keyOf(declared.from, scope));
    return !declared.from || (source !== undefined && resource.value.includes(source.value));
  }

  function green({ actor }: Result, scope: Scope, applied: readonly Declared[]): void {
    const meanwhile = changes.slice(began.get(actor.run)).filter((change) => change.actor.run !== actor.run);
    for (const declared of applied) {
      const key = keyOf(declared, scope);
      const resource = live.get(key);
      if (!resource || !isSatisfied(declared, scope)) {
        if (isExcused(key)) continue;
        const keys = [declared, declared.from].flatMap((one) => (one ? [one.key, one.branchKey] : []));
        if (meanwhile.some((change) => keys.includes(change.key) && isAllowed(change, scope, declared, false)))
          continue;
        const found = resource ? `has the value ${resource.value}` : 'does not exist';
        throw new Violation('green-without-resource', `${describe(actor, scope)} is green, but ${key} ${found}`);
      }
      const others = scopes.filter((other) => other !== scope && other.holds.has(key));
      const stranger = others.find(
        (other) => other.repository !== scope.repository && other.holds.get(key)?.declared.defaultName,
      );
      if (stranger && declared.defaultName)
        throw new Violation(
          'default-name-shared',
          `${nameOf(scope)} and ${nameOf(stranger)} share ${key} by its default name`,
        );
      if (others.length > 0) count('shared');
      const owner = owners.get(resource.id);
      if (owner && isProtected(scope) && !isProtected(owner)) owners.set(resource.id, scope);
      scope.holds.set(key, { plan: actor.plan, declared, dropped: false });
      if (declared.guarded) guards.set(key, scope);
      else guards.delete(key);
    }
    markDropped(scope);
  }

  /** A complete rollback is green for every line that it does not say stays. */
  function rolledBack(result: Result, scope: Scope): void {
    const { commit, report } = result;
    if (report.status === 'failed') for (const [key, guarding] of guards) if (guarding === scope) guards.delete(key);
    if (report.status !== 'complete') return;
    const lines = commit?.tree.find(({ path }) => path === report.plan.path)?.lines ?? [];
    const stays = ({ line }: Declared): boolean =>
      report.rollback?.stays.some((one) => one.line === line && one.reason !== 'added') === true;
    const declared = declaredBy(lines, placeOf(scope.repository, scope.branch, scope.environment));
    green(
      result,
      scope,
      declared.filter((one) => !stays(one)),
    );
  }

  function reported(result: Result): void {
    const { actor, commit, report } = result;
    const scope = scopeOfActor(actor);
    count(`${actor.does} ${report.status}`);
    const internal = [report.problem, ...report.lines.map(({ problem }) => problem)].find((problem) =>
      faultCodes.has(problem?.code),
    );
    if (internal) throw new Violation('internal-error', `${describe(actor, scope)} failed: ${internal.message}`);
    if (report.status === 'awaiting') requests.set(actor.run, result);
    if (actor.does === 'rollback' && !ending) rolledBack(result, scope);
    if (actor.does !== 'apply') return;
    const revoked = changes.find(
      (change) =>
        change.actor.run === actor.run &&
        change.deleted &&
        change.by.declarers.get(change.key)?.has(actor.recreates[0] ?? ''),
    );
    if (revoked && report.lines.some(({ problem }) => problem?.code === 'OUTPUT_UNAVAILABLE'))
      throw new Violation(
        'credential-lost',
        `${describe(actor, scope)} replaced ${revoked.key}, then could not write the lines that need it`,
      );
    const lines = commit?.tree.find(({ path }) => path === report.plan.path)?.lines ?? [];
    checkMigration(result, lines, scope);
    if (report.lines.some(({ notes }) => notes?.['rebuild'])) count('rebuilt');
    if (report.problem?.code === 'MIGRATIONS_CHANGED') count('migration refused');
    if (report.warnings.some(({ message }) => message.includes(skippedMigration))) count('migration skipped');
    const applied = declaredBy(lines, placeOf(scope.repository, scope.branch, scope.environment));
    // An existing resource that already matches its line is adopted without a question.
    for (const { key, value } of applied)
      if (value !== undefined && live.get(key)?.value === value) adopted.add(live.get(key)?.id ?? '');
    // A run that is not judged below may still have released a root without its guard.
    const isJudged = isLive(scope.branch) && actor.scope === scopeOf(scope.branch) && !ending;
    if (!isJudged || report.status !== 'complete')
      for (const [key, guarding] of guards) if (guarding === scope) guards.delete(key);
    // A dashboard request leaves other changes, even in its own lines, and is stale once its checkbox is.
    if (!isJudged || report.dashboardRequest) return;
    if (report.status === 'stale' && commit === scope.branch.tip)
      throw new Violation('tip-stale', `${describe(actor, scope)} calls the branch's tip stale`);
    const isCovered = ({ line }: Declared): boolean => !report.selection || report.lines.some(({ id }) => id === line);
    if (report.selection) count(`partial ${report.status}`);
    if (report.selection && report.drift.some(({ kind }) => kind === 'orphan'))
      throw new Violation('partial-orphans', `${describe(actor, scope)} is partial, but reports an orphan`);
    if (report.status === 'complete') green(result, scope, applied.filter(isCovered));
    if (report.status !== 'failed' || !scope.repository.continues) return;
    const finished = finishedLines(report, lines, describe(actor, scope));
    if (finished.size > 0) count('finished after a failure');
    green(
      result,
      scope,
      applied.filter(({ line }) => finished.has(line)),
    );
  }

  const leftovers = (): string[] =>
    [...live]
      .filter(([key, { id }]) => !foreign.has(id) && !spared.has(key.replace(/ \(\w+\)$/, '')))
      .map(([key]) => key);

  return {
    seen,
    worked,
    reported,
    leftovers,
    edited(resources) {
      live = resources;
      for (const { holds } of scopes) for (const key of holds.keys()) if (!resources.has(key)) holds.delete(key);
    },
    repositoriesChanged() {
      for (const repository of repositories)
        for (const branch of repository.branches)
          for (const environment of environmentsOf(repository, branch))
            markDropped(scopeAt(repository, branch, environment));
    },
    releaseAll() {
      ending = true;
      for (const { holds } of scopes) holds.clear();
    },
    finished() {
      const left = leftovers();
      if (left.length > 0)
        throw new Violation('left-behind', `all scopes were removed, but ${left.join(', ')} remained`);
      for (const [key, { value }] of initial)
        if (live.get(key)?.value !== value && !isStack(key) && !spared.has(key))
          throw new Violation(
            'foreign-touched',
            `all scopes were removed, but ${key} did not get its original value back`,
          );
    },
  };
}
