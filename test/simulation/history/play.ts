/** Plays a history on a host, then removes every scope. */

import { suggestionsIn } from '../../scenarios/advice/suggestions.ts';
import { type Random, randomOf } from '../interleaving/random.ts';
import { createGateOracle } from './gate-oracle.ts';
import type { Host, OpenHost, Result, Watcher } from './hosts/host.ts';
import type { History } from './model/generate.ts';
import { type Action, abandon, performStep, type Step } from './model/moves.ts';
import {
  type Branch,
  branchOf,
  createRepository,
  isLive,
  type Repository,
  repositoryNames,
  scopeOf,
} from './model/repository.ts';
import { createOracle, type Oracle, type Rule, Violation } from './oracle.ts';

export interface Outcome {
  readonly violation?: { readonly rule: Rule; readonly message: string };
  /** Steps, commands, results and provider changes, in order. */
  readonly trace: readonly string[];
  readonly seen: Oracle['seen'];
}

/** A stack that waited for another needs a second approval, and so on. */
const maxApprovalRounds = 6;

/** Enough for two soaks, a release's turn and both times that the window closes. */
const maxQuietRounds = 9;

/** `accept` and `absorb` are left out, because they change what a scope declares. */
const followed = new Set(['adopt', 'apply', 'destroy', 'forget', 'move', 'prune', 'reconcile', 'recreate', 'retry']);

/** The suggested commands that change something and have no `<placeholder>`. */
const commandsIn = (text: string): string[][] =>
  suggestionsIn(text).flatMap(({ command, argv }) =>
    followed.has(argv[0] ?? '') && /^lockkeeper [^<]*$/.test(command) ? [[...argv]] : [],
  );

/** A run that only waits for its window must get through without another approval. */
const needsDecision = ({ status, ruling, approvalRequest }: Result['report']): boolean =>
  status === 'awaiting' &&
  ruling?.verdict !== 'allow' &&
  !approvalRequest?.notes?.some((note) => note.includes('approved the same changes'));

const flagOf = (words: readonly string[], flag: string): string | undefined =>
  words.includes(flag) ? words[words.indexOf(flag) + 1] : undefined;

export async function playHistory(history: History, open: OpenHost): Promise<Outcome> {
  const { released, previews, continues, gated, steps } = history;
  const repositories = repositoryNames
    .filter((name) => steps.some((step) => step.repository === name))
    .map((name) => createRepository(name, released, previews, continues, gated));
  const trace: string[] = [];
  /** The latest result of each plan in each scope, oldest first, and the open approval requests by run. */
  const latest = new Map<string, Result>();
  const requests = new Map<string, Result>();
  /** The latest merge preview that can be approved, of each pull request and plan. */
  const reviews = new Map<string, Result>();
  let violation: Violation | undefined;
  let advised = false;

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
      for (const key of violation ? [] : new Set([...live.keys(), ...resources.keys()])) {
        const [was, is] = [live.get(key), resources.get(key)];
        if (was?.id !== is?.id || was?.value !== is?.value)
          trace.push(`    ${was ? (is ? (was.id === is.id ? '~' : '±') : '-') : '+'} ${key}`);
      }
      live = resources;
      judged(() => oracle.worked(actor, resources));
      judged(() => gates?.worked(actor, resources));
    },
    reported(result) {
      const { actor, report } = result;
      const where = `${actor.repository.name} ${actor.environment} ${actor.scope} plan ${actor.plan}`;
      const problems = [report.problem, ...report.lines.map(({ problem }) => problem)].flatMap((one) =>
        one ? [`${one.code}: ${one.message}`] : [],
      );
      const when = gated ? `${report.finishedAt.slice(11, 16)} ${report.commit.slice(0, 7)} ` : '';
      if (!violation)
        trace.push(`  ${when}${where}: ${actor.does} ${report.status} ${[...new Set(problems)].join(' ')}`);
      if (report.review && 'pullRequest' in report.review)
        reviews.set(`${report.review.pullRequest} ${actor.plan}`, result);
      if (needsDecision(report)) requests.set(actor.run, result);
      else requests.delete(actor.run);
      if (report.status !== 'superseded') {
        latest.delete(where);
        latest.set(where, result);
      }
      judged(() => oracle.reported(result));
      judged(() => gates?.reported(result));
    },
    struck(trouble) {
      trace.push(`    an apply ${trouble === 'slow' ? 'is slow' : 'fails'}`);
      oracle.seen[`trouble ${trouble}`] = (oracle.seen[`trouble ${trouble}`] ?? 0) + 1;
    },
    refused: ({ code, message }) =>
      judged(() => {
        trace.push(`  refused with ${code}: ${message}`);
        if (code === 'INTERNAL') throw new Violation('internal-error', message);
        if (code === 'USAGE' && advised)
          throw new Violation('advice-fails', `a suggested command does not run: ${message}`);
      }),
  };
  const host: Host = await open(repositories, watcher);
  let live = host.resources();
  const oracle = createOracle(repositories, live);
  const gates = gated && host.now && repositories[0] && createGateOracle(repositories[0], live, host.now, oracle.seen);

  async function command(
    repository: Repository,
    branch: Branch,
    words: readonly string[],
    user: 'kim' | 'robin' = 'kim',
  ): Promise<void> {
    if (violation) throw violation;
    trace.push(`  ${repository.name} $ lockkeeper ${words.join(' ')}`);
    await host.command(repository, branch, words, user);
  }

  const branchOfResult = ({ actor }: Result): Branch => branchOf(actor.repository, actor.scope) as Branch;

  async function decide(request: Result | undefined, verdict: 'approve' | 'reject'): Promise<void> {
    if (!request) return;
    requests.delete(request.actor.run);
    if (verdict === 'approve') gates?.approved(request);
    await command(
      request.actor.repository,
      branchOfResult(request),
      [verdict, request.report.approvalRequest?.digest.slice(0, 12) ?? ''],
      'robin',
    );
  }

  /** Nobody follows the advice of a preview that is gone, unless its removal failed. */
  const isCurrent = (result: Result): boolean =>
    isLive(branchOfResult(result))
      ? result.actor.scope === scopeOf(branchOfResult(result)) && result.actor.does !== 'close'
      : result.actor.does !== 'apply';

  const suggestionsOf = (results: readonly Result[]): { result: Result; words: string[] }[] =>
    results.filter(isCurrent).flatMap((result) => commandsIn(result.text()).map((words) => ({ result, words })));

  async function follow({ result, words }: { result: Result; words: string[] }): Promise<void> {
    const { repository } = result.actor;
    const [pr, name] = [flagOf(words, '--pr'), flagOf(words, '--branch')];
    const branch =
      repository.branches.find((one) => (pr === undefined ? one.name === name : one.pullRequest === Number(pr))) ??
      branchOfResult(result);
    oracle.seen[`advice ${words[0]}`] = (oracle.seen[`advice ${words[0]}`] ?? 0) + 1;
    advised = true;
    await command(repository, branch, words);
    advised = false;
  }

  async function perform(repository: Repository, action: Action, pick = 0): Promise<void> {
    const choose = <T>(all: readonly T[]): T | undefined => all[pick % all.length];
    if ('event' in action) return host.publish(repository, action);
    if ('command' in action) {
      const { branch, environment, plan } = action;
      const where = branch.pullRequest === undefined ? ['--branch', branch.name] : ['--pr', String(branch.pullRequest)];
      return command(repository, branch, [...action.command, '--env', environment, ...where, '--plan', plan]);
    }
    if ('minutes' in action) return host.pass?.(action.minutes);
    if ('review' in action) {
      for (const [where, preview] of reviews)
        if (where.startsWith(`${action.review.pullRequest} `)) await decide(preview, 'approve');
      return;
    }
    if (action.player === 'night') return host.night();
    if (action.player === 'idle') return host.idle?.();
    if (action.player === 'redeliver') return host.redeliver(pick);
    if (action.player === 'approve' || action.player === 'reject')
      return decide(choose([...requests.values()]), action.player);
    if (action.player === 'undo') {
      const result = choose(
        [...latest.values()].filter(({ actor, report }) => actor.does === 'apply' && report.status === 'complete'),
      );
      return result && command(result.actor.repository, branchOfResult(result), ['undo', result.report.run]);
    }
    const suggestion = choose(suggestionsOf([...latest.values()].reverse()));
    return suggestion && follow(suggestion);
  }

  async function performAll(repository: Repository, actions: readonly Action[], pick?: number): Promise<void> {
    oracle.repositoriesChanged();
    for (const action of actions) await perform(repository, action, pick);
  }

  async function deliver(count: Step['deliver'], random?: Random): Promise<void> {
    await host.work(typeof count === 'number' ? count : Number.POSITIVE_INFINITY, random);
    if (count === undefined) await host.converge?.(random);
    for (let round = 0; count === undefined && requests.size > 0 && round < maxApprovalRounds; round += 1) {
      for (const request of [...requests.values()]) await decide(request, 'approve');
      await host.work(Number.POSITIVE_INFINITY, random);
    }
    if (violation) throw violation;
  }

  async function playStep(step: Step): Promise<void> {
    const repository = repositories.find(({ name }) => name === step.repository) as Repository;
    trace.push(JSON.stringify(step));
    const act = (): Promise<void> => performAll(repository, performStep(repository, step), step.pick);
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

  /** Waits for production to reach the tip, then takes the gates out of the policy, since they deny removals. */
  async function liftGates(repository: Repository, behind: () => string[]): Promise<void> {
    for (let round = 0; round < maxQuietRounds && (round < 2 || behind().length > 0); round += 1) {
      await host.pass?.(40);
      await deliver(undefined);
    }
    if (behind().length > 0) throw new Violation('not-converged', `${behind().join(', ')} never took the tip`);
    trace.push('lifting the gates');
    repository.gated = false;
    await playStep({ move: 'push', repository: repository.name, branch: 'main' });
  }

  async function removeAllScopes(): Promise<void> {
    await deliver(undefined);
    if (gates) await liftGates(repositories[0] as Repository, gates.behind);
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

  try {
    for (const step of steps) await playStep(step);
    await removeAllScopes();
    return { trace, seen: oracle.seen };
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    return { violation: { rule: error.rule, message: error.message }, trace, seen: oracle.seen };
  } finally {
    await host.close();
  }
}
