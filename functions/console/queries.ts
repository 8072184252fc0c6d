import { spellStatus } from '../../shared/advice/status.ts';
import { hasCode } from '../../shared/errors/error.ts';
import { hasPurpose } from '../../shared/model/run/purpose/purpose.ts';
import { githubSiteUrl } from '../../shared/platform/github/client/urls.ts';
import { policyOf } from '../../shared/policy/policy.ts';
import { hasWriteAccess } from '../../shared/ports/code-host.ts';
import { readStatus } from '../../shared/reporting/status/read-status.ts';
import { readIntactRun } from '../../shared/store/runs/run-store.ts';
import { inBatches } from '../../shared/table/write.ts';
import { listed } from '../../shared/text/quoted.ts';
import { readerOf } from '../queries/reader.ts';
import { required } from '../web-app/buttons/actions.ts';
import { refusalOf } from '../web-app/buttons/user.ts';
import type { HeldEnvironment, HostedQueries } from '../web-app/model/hosted.ts';
import type { OverviewView, Queries, RunView } from '../web-app/model/views.ts';
import { createQueries, type QuerySource } from '../web-app/routes.ts';
import { diffRefusal, requireDiffAccess, requireOutputAccess, requirePush } from './output-access.ts';
import { requireScanAccess, scanRefusal, withoutFindings } from './scan-access.ts';
import { type Access, visitOf } from './viewer.ts';

interface Rule<View> {
  /** Throws to refuse. Every collaborator gets this far. It must replace a prefix that it has judged, which could name another run a moment later. */
  allow(access: Access, query: URLSearchParams): void | Promise<void>;
  /** Fits the answer to the user. */
  show?(view: View, access: Access): View | Promise<View>;
}

/** `session` needs no repository, and a drift file is on the user's own machine. */
type RepositoryQuery = Exclude<keyof Queries, 'session' | 'drift-file'>;

const everyCollaborator = (): void => undefined;

const rules: { readonly [Name in RepositoryQuery]: Rule<Queries[Name]> } = {
  overview: { allow: everyCollaborator, show: overviewFor },
  history: { allow: everyCollaborator },
  run: { allow: everyCollaborator, show: runFor },
  runs: { allow: everyCollaborator },
  approval: { allow: everyCollaborator },
  // `diffRefusal` decides on its values.
  changes: { allow: everyCollaborator },
  scans: { allow: everyCollaborator },
  scopes: { allow: everyCollaborator },
  drift: { allow: (access) => requireScanAccess(access) },
  receipts: { allow: (access) => requirePush(access, 'Reading receipts') },
  'tool-output': {
    allow: async (access, query) =>
      query.set('run', await requireOutputAccess(access, required(query, 'run'), required(query, 'line'))),
  },
  'tool-diff': {
    allow: async (access, query) => query.set('digest', await requireDiffAccess(access, required(query, 'digest'))),
  },
};

type Query = (access: Access, query: URLSearchParams) => Promise<unknown>;

export const repositoryQueries: ReadonlyMap<string, Query> = new Map<string, Query>([
  ...(Object.keys(rules) as RepositoryQuery[]).map((name) => [name, guarded(name)] as const),
  ['holds' satisfies keyof HostedQueries, holdsView],
]);

function guarded<Name extends RepositoryQuery>(name: Name): Query {
  return async (access, query) => {
    const { allow, show = (view) => view }: Rule<Queries[Name]> = rules[name];
    await allow(access, query);
    return show(await queriesOf(access)[name](query, Buffer.alloc(0)), access);
  };
}

const queriesOf = (access: Access): ReturnType<typeof createQueries> =>
  createQueries(sourceOf(access), access.ports.summaries);

export function sourceOf(access: Access): QuerySource {
  const { ports, repository, policy, isOpen, describe } = access;
  return {
    read: (use) => use({ store: ports, repository }),
    user: async () => access,
    diffRefusal: (digest) => diffRefusal(access, digest),
    flags: ports.flags,
    isOpen,
    lookUp: describe,
    site: { host: 'github', url: `${githubSiteUrl(ports.github.baseUrl)}/${repository.owner}/${repository.name}` },
    // The runs that an invalid policy failed must still be readable.
    policy: () =>
      policy().catch((error: unknown) => (hasCode(error, 'POLICY_INVALID') ? policyOf() : Promise.reject(error))),
    plans: () =>
      policy().then(
        ({ plans }) => ({ listed: plans }),
        () => undefined,
      ),
  };
}

/** A comment shows no outputs. */
function overviewFor(view: OverviewView, { permission }: Access): OverviewView {
  if (hasWriteAccess(permission)) return view;
  const scopes = view.scopes.map(({ latest, ...scope }) => ({
    ...scope,
    ...(latest && { latest: { ...latest, outputLinks: [] } }),
  }));
  return { ...view, scopes };
}

async function runFor(view: RunView, access: Access): Promise<RunView> {
  const run = await readIntactRun(access.ports.table, view.run);
  const refusal = scanRefusal(access, run);
  if (refusal !== undefined) return withoutFindings(view, refusal);
  const showsOutputs = hasWriteAccess(access.permission) && run !== undefined && !hasPurpose(run, 'exec');
  return showsOutputs ? view : { ...view, lines: view.lines.map((line) => ({ ...line, outputs: [] })) };
}

/** The environments of the default branch with their holds. A hold on several plans is listed once, because one vote covers them all. */
async function holdsView(access: Access): Promise<HeldEnvironment[]> {
  const read = await readStatus(access.ports, access.repository.id, await access.policy());
  const all = read.map((status) => spellStatus(status, readerOf(access.ports.flags)));
  return inBatches([...Map.groupBy(all, ({ environment }) => environment)], async ([name, plans]) => {
    const held = plans.flatMap(({ plan, releaseHolds = [] }) => releaseHolds.map((one) => ({ ...one, plan })));
    const holds = [...Map.groupBy(held, ({ id }) => id)].map(([id, same]) => {
      const only = same.length < plans.length ? `Only for plan ${listed(same.map(({ plan }) => plan))}. ` : '';
      return { id, text: `${only}${same[0]?.text ?? ''}` };
    });
    const heldPlans = new Set(held.map(({ plan }) => plan)).size;
    const state = heldPlans === 0 ? 'not held' : heldPlans < plans.length ? 'partly held' : 'held';
    const refusal = await refusalOf(visitOf(access), { verb: 'hold', environment: name, reason: '' });
    return { name, state, holds, refusal: refusal?.message };
  });
}
