/** A repository with a dashboard and one release. Built once and restored for each interleaving. */

import type { ProviderRequest } from '../../../shared/http/request.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { RequestedApproval } from '../../../shared/model/run/run-approval.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { recordDecision } from '../../../shared/store/approvals/decision.ts';
import { commitOf, createHarness, type Harness, planOf, planPath, repository } from '../../support/harness/harness.ts';

/** Who may request a run. `open`: any writer. `protected`: an approver. `two`: two approvers. `both`: one open and one protected environment. */
export type Kind = 'open' | 'protected' | 'two' | 'both';
export const kinds: readonly Kind[] = ['open', 'protected', 'both', 'two'];

const environmentsOf: Readonly<Record<Kind, readonly string[]>> = {
  open: ['staging'],
  protected: ['production'],
  two: ['production'],
  both: ['staging', 'production'],
};

/** Maximum clock skew, and a lease long enough for it. */
const skewed = { leaseTtl: 300_000, skew: 30_000 } as const;

/** A write that reached the provider. */
export interface Sent {
  readonly run: string;
  readonly line: string;
  readonly method: string;
  readonly name: string;
  readonly from: string | undefined;
  readonly value: string | undefined;
}

export interface DashboardFixture {
  readonly kind: Kind;
  readonly environments: readonly string[];
  readonly harness: Harness;
  readonly sent: Sent[];
  /** The number of writes made during setup. */
  sentBefore: number;
  /** The line job that is delivered now. */
  working: { readonly run: string; readonly line: string } | undefined;
  /** How far the clock of the next function is off, ms. */
  offBy: () => number;
  /** Resource values in the current plan. */
  readonly wanted: Map<string, string>;
  /** Restores the state after setup. */
  back(): void;
}

/** Mona, kim and lee approve in production; sam reads; alex wrote the first commit, and may push. */
export const people = ['mona', 'kim', 'lee', 'alex', 'sam'] as const;

export async function createDashboardFixture(kind: Kind, clocks: 'exact' | 'skewed'): Promise<DashboardFixture> {
  const environments = environmentsOf[kind];
  const sent: Sent[] = [];
  const harness = createHarness('installation', {
    ...(clocks === 'skewed' ? { timing: skewed, skewed: () => house.offBy() } : {}),
    provider: {
      async send<T>(request: ProviderRequest<T>): Promise<T> {
        const { method, path, body } = request;
        const given = body as { name?: string; value?: string } | undefined;
        const before = harness.provider
          .things()
          .find(({ id, name }) => (method === 'POST' ? name === given?.name : id === path.split('/')[1]));
        const answer = await harness.provider.http.send(request);
        if (method !== 'GET')
          sent.push({
            run: house.working?.run ?? '',
            line: house.working?.line ?? '',
            method,
            name: given?.name ?? before?.name ?? path,
            from: before?.value,
            value: given?.value,
          });
        return answer;
      },
    },
  });
  const wanted = new Map([
    ['x', '1'],
    ['y', '2'],
  ]);
  const house: DashboardFixture = {
    kind,
    environments,
    harness,
    sent,
    sentBefore: 0,
    working: undefined,
    offBy: () => 0,
    wanted,
    back: () => undefined,
  };
  harness.code.people
    .set('mona', 'write')
    .set('kim', 'write')
    .set('lee', 'write')
    .set('alex', 'write')
    .set('sam', 'read');
  harness.code.bots.add('helper[bot]');
  commitAs(house, 'c0');
  harness.code.authors.set(commitOf('c0'), ['alex']);
  await harness.push('c0');
  await harness.quiet();
  await approvePending(harness);
  const start = harness.provider.names().join();
  if (start !== 'x=1,y=2') throw new Error(`unexpected resources after setup: ${start}`);
  const again = [harness.keep(), keepIssues(harness)];
  const [written, history] = [sent.length, harness.code.history.length];
  house.sentBefore = written;
  house.back = () => {
    for (const back of again) back();
    sent.length = written;
    harness.code.history.length = history;
    harness.code.issues.onCall = undefined;
    harness.code.onAsk = undefined;
    harness.memory.faults.clear();
    house.working = undefined;
    house.offBy = () => 0;
    wanted.set('x', '1').set('y', '2');
  };
  return house;
}

/** Commits the current plan to the default branch without sending a webhook. */
export function commitAs({ harness, kind, environments, wanted }: DashboardFixture, commit: string): void {
  const sha = commitOf(commit);
  const [x, y] = [wanted.get('x'), wanted.get('y')];
  const apart = kind === 'both' ? [{ environments: ['staging'] }, { environments: ['production'] }] : [{}, {}];
  const lines = [
    { id: 'a', ...apart[0], things: { x } },
    { id: 'b', ...apart[1], things: { y } },
  ];
  harness.code.history.push(sha);
  harness.code.commit(sha, planPath, planOf(lines, { environments: [...environments] }));
  harness.code.commit(sha, 'lockkeeper.yaml', policyOf(kind, environments));
  harness.code.tips.set(repository.defaultBranch, sha);
}

export function policyOf(kind: Kind, environments: readonly string[]): string {
  const drift = { enabled: true, schedule: '1h' };
  const all = {
    staging: { drift },
    production: {
      ...(kind === 'two' ? { required: 2 } : {}),
      approvers: [{ github: 'mona' }, { github: 'kim' }, { github: 'lee' }, { github: 'alex' }],
      drift,
    },
  };
  return JSON.stringify({
    version: 1,
    events: { push: environments },
    environments: Object.fromEntries(Object.entries(all).filter(([name]) => environments.includes(name))),
    dashboard: { enabled: true },
  });
}

/** Kim and lee approve every pending request. */
async function approvePending(harness: Harness): Promise<void> {
  for (const run of runsOf(harness).filter(({ phase }) => phase === 'awaiting'))
    for (const name of ['kim', 'lee']) await approve(harness, run, name);
  await harness.quiet();
}

export async function approve(harness: Harness, run: Run, name: string): Promise<void> {
  const { q, digest } = run.approval.request as RequestedApproval;
  const at = new Date(harness.clock.now()).toISOString();
  const writer = { table: harness.memory.table, ids: harness.world().ids };
  await recordDecision(
    writer,
    { q, digest, run: run.id },
    { verdict: 'approve', person: { name, through: 'github' }, at },
  );
  await harness.queues.queues.control({ format: 1, run: run.id, group: repository.id });
}

export const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);

function keepIssues({ code: { issues } }: Harness): () => void {
  const kept = issues.kept.map((one) => [one, [...one.edits], one.open, one.title, one.gone] as const);
  return () => {
    issues.kept.length = kept.length;
    for (const [one, edits, open, title, gone] of kept) {
      one.edits.splice(0, one.edits.length, ...edits);
      Object.assign(one, { open, title, gone });
    }
  };
}
