/** Chooses between a branch's scope and those of its pull requests, for a local command that names none. */
import { say } from '../../../shared/advice/sentences.ts';
import { storedPlans } from '../../../shared/intake/requests/stored-plans.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { latestRuns } from '../../../shared/store/runs/latest-runs.ts';
import type { State } from '../../queries/reader.ts';
import { inCi } from '../checkout/git/ci-variables.ts';
import { branchPullRequests } from '../checkout/pull-requests/listed-pull-requests.ts';
import { type ResolvedScope, resolveScope } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import { type Selector, worksFromLedger } from '../model/input.ts';
import type { Backend } from './backend.ts';

/** `release`: plans or applies, which takes over the branch's resources. `existing`: acts on what was applied. */
type Purpose = 'release' | 'existing';

/** A local backend that gives each selector the pull request that `gh` finds. */
export function withFoundPullRequests(backend: Backend, context: Context): Backend {
  const found = new Map<string, Promise<Pick<Selector, 'pr'>>>();
  /** All steps of a command get one answer, even after the first has emptied a scope. */
  async function select<S extends Selector>(selector: S, purpose: Purpose): Promise<S> {
    if (namesScope(selector, context)) return selector;
    const key = `${purpose} ${selector.env}`;
    found.set(key, found.get(key) ?? findPullRequest(selector, purpose, backend, context));
    return { ...selector, ...(await found.get(key)) };
  }
  return {
    ...backend,
    readScope: async (selector, use) => backend.readScope(await select(selector, 'existing'), use),
    plansInScope: async (selector) => backend.plansInScope(await select(selector, 'existing')),
    scan: async (request) => backend.scan(await select(request, 'existing')),
    async run(request) {
      const isExisting = worksFromLedger(request.intent) || request.lineCommand || request.options.exec;
      return backend.run(await select(request, isExisting ? 'existing' : 'release'));
    },
  };
}

/** An empty `LOCKKEEPER_CTX_PR` says that there is no pull request. */
export const namesScope = ({ pr, noPullRequest, branch }: Selector, { environment }: Context): boolean =>
  (pr ?? noPullRequest ?? branch ?? environment['LOCKKEEPER_CTX_PR']) !== undefined ||
  Boolean(environment['LOCKKEEPER_CTX_BRANCH']) ||
  inCi(environment);

/** Asks `gh`, and notes its choice and any resources that it leaves out. */
export async function findPullRequest(
  selector: Selector,
  purpose: Purpose,
  backend: Pick<Backend, 'read'>,
  { cwd, environment, reporter, reader }: Context,
): Promise<Pick<Selector, 'pr'>> {
  // The command itself reports a scope that cannot be determined.
  const place = await resolveScope(selector, environment, cwd).catch(() => undefined);
  if (place?.branch === undefined || place.scope === mainScope || place.pullRequest !== undefined) return {};
  const pulls = await branchPullRequests(place, environment);
  const held = await backend.read((state) =>
    scopesInUse(
      state,
      place,
      pulls.map(({ number }) => number),
    ),
  );
  const open = pulls.filter((pull) => pull.open).map(({ number }) => number);
  const closed = pulls.filter((pull) => !pull.open).map(({ number }) => number);
  // A branch can have one open pull request for each base. The oldest stays the same when another is opened.
  const current = open.find((number) => held.has(number)) ?? open.at(-1);
  const holders = [current, 'branch' as const, ...closed].filter((one) => one !== undefined && held.has(one));
  const chosen = (purpose === 'existing' ? holders[0] : undefined) ?? current ?? 'branch';

  if (chosen !== 'branch')
    reporter.note(
      `Using pull request #${chosen}, which gh found for this branch. To select another scope, pass --pr or --branch.`,
    );
  for (const other of held) {
    // The apply takes these over.
    if (other === chosen || (other === 'branch' && purpose === 'release')) continue;
    const [text, owner] =
      other === 'branch'
        ? ['The branch has resources too.', { branch: place.branch }]
        : [`Pull request #${other} has resources. To select them, pass --pr ${other}.`, { pullRequest: other }];
    const scope = { environment: place.environment, ...owner };
    reporter.note(say(reader, text, { verb: 'destroy', scope, to: 'delete them' }));
  }
  return chosen === 'branch' ? {} : { pr: chosen };
}

/** The scopes of the branch and its pull requests that have resources or open runs, even if `gh` names none. */
async function scopesInUse(
  { store, repository: { id } }: State,
  { environment, scope, branch }: ResolvedScope,
  numbers: readonly number[],
): Promise<ReadonlySet<number | 'branch'>> {
  const ran = (await latestRuns(store, id)).flatMap((run) => (run.branch === branch ? (run.pullRequest ?? []) : []));
  const owners = [...new Set(['branch' as const, ...numbers, ...ran])];
  const plans = await Promise.all(
    owners.map((one) =>
      storedPlans(store, { repository: id, environment, scope: one === 'branch' ? scope : `pr-${one}` }),
    ),
  );
  return new Set(owners.filter((_owner, index) => plans[index]?.some(({ active }) => active)));
}
