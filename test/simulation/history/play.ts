/** Plays a history on a host, then removes every scope. */

import type { PurposeName } from '../../../shared/model/run/purpose/purpose.ts';
import { type Random, randomOf } from '../interleaving/random.ts';
import { rowsOf, rowText } from './drift/dashboard.ts';
import { createDriftOracle, type DriftOracle } from './drift/oracle.ts';
import { createChecksOracle } from './gates/checks.ts';
import { createGateOracle } from './gates/oracle.ts';
import type { Host, OpenHost, Watcher } from './hosts/host.ts';
import type { History } from './model/generate.ts';
import type { Action, Choices, CiReport } from './model/move.ts';
import { abandon, performStep, type Step } from './model/moves.ts';
import { createRepository, type Repository, repositoryNames } from './model/repository.ts';
import { createOracle, type Oracle, type Rule, Violation } from './oracle.ts';
import { checkReplacements } from './replacements.ts';
import { createRollbackOracle } from './rollback-oracle.ts';
import { adviceIn } from './users/advice.ts';
import { branchOfResult, createInbox } from './users/inbox.ts';
import { createUsers } from './users/users.ts';

export interface Outcome {
  readonly violation?: { readonly rule: Rule; readonly message: string };
  /** Steps, commands, results and provider changes, in order. */
  readonly trace: readonly string[];
  readonly seen: Oracle['seen'];
  /** The step during which the last run of each purpose started. */
  readonly started: ReadonlyMap<PurposeName, Step | undefined>;
}

/** A stack that waited for another needs a second approval, and so on. */
const maxApprovalRounds = 6;

/** Enough for two soaks in each environment, a release's turn and both times that the window closes. */
const maxQuietRounds = 12;

const troubleTexts = {
  fails: 'an apply fails',
  slow: 'an apply is slow',
  unhealthy: 'a check fails',
  unreadable: 'a read fails',
};

/** @param ending `stop` leaves the scopes as they are after the last step. */
export async function playHistory(
  history: History,
  open: OpenHost,
  ending: 'remove' | 'stop' = 'remove',
): Promise<Outcome> {
  const { released, gated, steps } = history;
  const repositories = repositoryNames
    .filter((name) => steps.some((step) => step.repository === name))
    .map((name) => createRepository(name, history));
  const trace: string[] = [];
  const inbox = createInbox();
  const { latest } = inbox;
  const started = new Map<PurposeName, Step | undefined>();
  let current: Step | undefined;
  let violation: Violation | undefined;

  /** The product would catch an error that is thrown into it, so the first violation is kept for later. */
  function judged(check: () => void): void {
    try {
      if (!violation) check();
    } catch (error) {
      if (!(error instanceof Violation)) throw error;
      violation = error;
      trace.push(`  VIOLATION ${error.message}`);
    }
  }

  const watcher: Watcher = {
    worked(actor, resources) {
      const traced = trace.length;
      for (const key of violation ? [] : new Set([...live.keys(), ...resources.keys()])) {
        const [was, is] = [live.get(key), resources.get(key)];
        if (was?.id !== is?.id || was?.value !== is?.value)
          trace.push(`    ${was ? (is ? (was.id === is.id ? '~' : '±') : '-') : '+'} ${key}`);
      }
      judged(() => rollbacks.worked(actor, live, resources));
      live = resources;
      judged(() => checks?.worked(actor, trace.length > traced));
      judged(() => drift?.worked(actor, resources));
      judged(() => oracle.worked(actor, resources));
      judged(() => gates?.worked(actor, resources));
    },
    reported(result) {
      const { actor, report } = result;
      const where = `${actor.repository.name} ${actor.environment} ${actor.scope} plan ${actor.plan}`;
      const problems = [report.problem, ...report.lines.map(({ problem }) => problem)].flatMap((one) =>
        one ? [`${one.code}: ${one.message}`] : [],
      );
      const when = gated ? `${report.finishedAt.slice(11, 16)} ${report.commit.slice(0, 7)} ${actor.purpose} ` : '';
      if (!violation)
        trace.push(`  ${when}${where}: ${actor.does} ${report.status} ${[...new Set(problems)].join(' ')}`);
      inbox.add(result);
      judged(() => oracle.reported(result));
      judged(() => rollbacks.reported(result));
      judged(() => gates?.reported(result));
      judged(() => drift?.reported(result));
    },
    scanned(scan) {
      if (!drift || violation) return;
      const findings = scan.records.filter(({ status }) => status !== 'in-sync' && status !== 'undeclared');
      trace.push(
        `  scan of ${scan.environment}: ${findings.map(({ member, address, status }) => `${member} ${address} ${status}`).join(', ') || 'clean'}`,
      );
      judged(() => drift.scanned(scan));
    },
    shown(body) {
      if (!drift || violation) return;
      const rows = rowsOf(body);
      trace.push(`    dashboard: ${rows.map(rowText).join('; ')}`);
      judged(() => drift.shown(rows));
    },
    struck(trouble, actor) {
      trace.push(`    ${troubleTexts[trouble]}`);
      oracle.seen[`trouble ${trouble}`] = (oracle.seen[`trouble ${trouble}`] ?? 0) + 1;
      if (trouble === 'unhealthy' && actor) gates?.unhealthy(actor);
    },
    started(purpose) {
      started.set(purpose, current);
    },
    refused: ({ code, message }) =>
      judged(() => {
        trace.push(`  refused with ${code}: ${message}`);
        if (code === 'INTERNAL') throw new Violation('internal-error', message);
        if (code === 'USAGE' && users.isAdvised())
          throw new Violation('advice-fails', `a suggested command does not run: ${message}`);
      }),
  };
  const host: Host = await open(repositories, watcher);
  let live = host.resources();
  const oracle = createOracle(repositories, live, (key) => drift?.excuses(key) === true);
  const drift: DriftOracle | undefined =
    repositories[0]?.scans && createDriftOracle(repositories[0], live, oracle.seen);
  const gates =
    gated && host.now && repositories[0] ? createGateOracle(repositories[0], live, host.now, oracle.seen) : undefined;
  const checks = repositories[0]?.gates.checks ? createChecksOracle(repositories[0], oracle.seen) : undefined;
  const rollbacks = createRollbackOracle(oracle.seen);
  const users = createUsers(host, inbox, {
    seen: oracle.seen,
    note(text) {
      if (violation) throw violation;
      trace.push(`  ${text}`);
    },
    did(act) {
      rollbacks.did(act);
      return gates?.did(act);
    },
    edited() {
      live = host.resources();
      oracle.edited(live);
      gates?.edited(live);
      drift?.edited(live);
    },
    accepted: (environment, line) => drift?.accepted(environment, line),
  });
  const { perform } = users;

  async function performAll(repository: Repository, actions: readonly Action[], step?: Choices): Promise<void> {
    oracle.repositoriesChanged();
    for (const action of actions) {
      const act = async (): Promise<void> => ('ci' in action ? reportCi(action) : perform(repository, action, step));
      await ('lost' in action && host.losing ? host.losing(act) : act());
    }
  }

  function reportCi(report: CiReport): void {
    trace.push(`  CI on ${host.channels?.shaOf(report.commit).slice(0, 7)}: ${report.ci}`);
    checks?.reported(report);
    host.reportCi?.(report);
  }

  /** Delivers everything that is due. With gates, somebody then reads `status`. */
  async function settle(random?: Random): Promise<void> {
    await host.work(Number.POSITIVE_INFINITY, random);
    const statuses = repositories[0]?.gated && (await host.channels?.status());
    judged(() => rollbacks.settled(statuses || []));
    judged(() => drift?.settled());
    if (!statuses) return;
    inbox.read(statuses);
    judged(() => gates?.settled(statuses));
  }

  async function deliver(count: Step['deliver'], random?: Random): Promise<void> {
    if (count === undefined && host.converge) {
      await host.work(Number.POSITIVE_INFINITY, random);
      judged(() => checkReplacements([...latest.values()], oracle.seen));
      await host.converge(random);
    }
    if (count === undefined) checks?.remaining('unfinished').forEach(reportCi);
    await (typeof count === 'number' ? host.work(count, random) : settle(random));
    for (let round = 0; count === undefined && inbox.requests.size > 0 && round < maxApprovalRounds; round += 1) {
      await users.approveAll();
      await settle(random);
    }
    if (violation) throw violation;
  }

  async function playStep(step: Step): Promise<void> {
    const repository = repositories.find(({ name }) => name === step.repository) as Repository;
    trace.push(JSON.stringify(step));
    current = step;
    const act = (): Promise<void> => performAll(repository, performStep(repository, step), step);
    host.trouble?.(step.trouble);
    await (step.lost && host.losing ? host.losing(act) : act());
    await deliver(step.deliver, step.order === undefined ? undefined : randomOf(step.order));
    host.trouble?.(undefined);
  }

  async function destroyReleases(): Promise<void> {
    for (const repository of repositories)
      for (const environment of released)
        for (const { path: plan } of repository.main.tip.tree) {
          await perform(repository, { command: ['destroy'], branch: repository.main, environment, plan });
          await deliver(undefined);
        }
  }

  /** Ways to remove the scopes, the most ordinary first. The next is tried only while something is left. */
  const removals: readonly (() => Promise<void>)[] = [
    destroyReleases,
    async function cleanUp() {
      await host.night();
      await deliver(undefined);
    },
    // A removal is refused while a line still declares the resource and has not recorded it.
    async function emptyPlans() {
      for (const { name } of repositories)
        await playStep({ move: 'push', repository: name, branch: 'main', edits: [{ edit: 'clear' }] });
      await destroyReleases();
    },
    async function destroyFormerPlans() {
      for (const result of [...latest.values()]) {
        const { repository, environment, plan } = result.actor;
        if (repository.main.tip.tree.some(({ name }) => name === plan)) continue;
        await perform(repository, { command: ['destroy'], branch: branchOfResult(result), environment, plan });
        await deliver(undefined);
      }
    },
    // A plan can take resources over and leave the policy before it has had a result of its own.
    async function followWarnings() {
      for (const advice of [...inbox.leftBehind.values()].flatMap(adviceIn)) {
        await users.follow(advice);
        await deliver(undefined);
      }
      await destroyReleases();
    },
    // One root with `prevent_destroy` stops a protected destroy of all lines.
    async function forgetGuardedRoots() {
      for (const result of [...latest.values()]) {
        const { repository, environment, plan } = result.actor;
        const guarded = result.report.lines
          .filter(({ problem }) => problem?.code === 'TOOL_FAILED')
          .map(({ id }) => ['forget', id]);
        for (const words of result.actor.does === 'destroy' && guarded.length > 0 ? [...guarded, ['destroy']] : []) {
          await perform(repository, { command: words, branch: branchOfResult(result), environment, plan });
          await deliver(undefined);
        }
      }
    },
  ];

  /** Waits for production to reach the tip. */
  async function catchUp(behind: () => string[]): Promise<void> {
    checks?.remaining('all').forEach(reportCi);
    for (let round = 0; round < maxQuietRounds && (round < released.length || behind().length > 0); round += 1) {
      await host.pass?.(40);
      await deliver(undefined);
    }
    if (behind().length > 0) throw new Violation('not-converged', `${behind().join(', ')} never took the tip`);
  }

  /** Takes the gates out of the policy, since they deny removals. */
  async function liftGates(repository: Repository): Promise<void> {
    trace.push('lifting the gates');
    await users.tidyUp(repository);
    await deliver(undefined);
    repository.gated = false;
    await playStep({ move: 'push', repository: repository.name, branch: 'main' });
  }

  async function removeAllScopes(): Promise<void> {
    await deliver(undefined);
    if (gates) await catchUp(gates.behind);
    if (history.keepsScopes) return;
    if (gates) await liftGates(repositories[0] as Repository);
    trace.push('removing all scopes');
    for (const repository of repositories) await performAll(repository, repository.branches.slice(1).flatMap(abandon));
    await deliver(undefined);
    oracle.releaseAll();
    for (const [index, removal] of removals.entries()) {
      if (oracle.leftovers().length === 0 && live.get('variable LEGACY preview *')?.value === 'one') break;
      oracle.seen[`removal ${index + 1}`] = 1;
      await removal();
    }
    oracle.finished();
  }

  /** Deletes the repository, and has its resources destroyed or forgotten. Stacks and apps cannot be destroyed without their source. */
  async function retire(step: Step): Promise<void> {
    const repository = repositories[0] as Repository;
    const forgets = (step.pick ?? 0) % 2 === 1;
    trace.push(JSON.stringify(step));
    current = step;
    await deliver(undefined);
    await users.tidyUp(repository);
    await deliver(undefined);
    repository.gated &&= false;
    oracle.releaseAll();
    await users.retire(repository, forgets);
    await host.work(Number.POSITIVE_INFINITY, undefined);
    if (violation) throw violation;
    const left = forgets ? [] : oracle.leftovers();
    if (left.length > 0 && !left.some((key) => /^(root|app) /.test(key)))
      throw new Violation('left-behind', `the repository was retired, but ${left.join(', ')} remained`);
  }

  try {
    const last = steps.find(({ move }) => move === 'retire');
    for (const step of last ? steps.slice(0, steps.indexOf(last)) : steps) await playStep(step);
    if (last) await retire(last);
    else if (ending === 'remove') await removeAllScopes();
    return { trace, seen: oracle.seen, started };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { violation: { rule: error.rule, message: error.message }, trace, seen: oracle.seen, started };
  } finally {
    await host.close();
  }
}
