import { packedFiles } from '../../../shared/iac/checkout/tar-file.ts';
import type {
  CheckRun,
  CodeHost,
  Comment,
  Delivery,
  Permission,
  PullRequest,
  ReportedCheck,
  Repository,
} from '../../../shared/ports/code-host.ts';
import { type FakeIssues, fakeIssues } from './fake-issues.ts';

export interface FakeCodeHost {
  readonly host: CodeHost;
  readonly pulls: Map<number, PullRequest>;
  /** The merged pull request of a commit. */
  readonly merged: Map<string, number>;
  /** The webhook delivery log, newest first, and the redelivery requests. */
  readonly deliveries: Delivery[];
  readonly askedAgain: string[];
  /** Each pull request's last update, epoch ms. Default: 0. */
  readonly updated: Map<number, number>;
  /** Writes a file at a commit. */
  commit(sha: string, path: string, body: string): void;
  /** A linear history, oldest first, used by `ancestry`. */
  readonly history: string[];
  /** Each commit's merge base. Default: the commit itself. */
  readonly mergeBases: Map<string, string>;
  /** Commits at the tips of branches; a branch that is not here is gone. */
  readonly tips: Map<string, string>;
  readonly comments: Map<string, string>;
  readonly checks: Map<string, CheckRun>;
  /** What CI has reported, by commit. */
  readonly reported: Map<string, readonly ReportedCheck[]>;
  /** Permissions by lowercase login. */
  readonly people: Map<string, Permission>;
  /** Comments by id. Without `at`, a comment appears just written. */
  readonly written: Map<number, Omit<Comment, 'at'> & Partial<Pick<Comment, 'at'>>>;
  /** Lowercase logins of bots. */
  readonly bots: Set<string>;
  /** Members by lowercase `organization/slug`. Other teams are hidden. */
  readonly teams: Map<string, readonly string[]>;
  readonly issues: FakeIssues;
  /** Who wrote a commit, by its SHA. */
  readonly authors: Map<string, readonly string[]>;
  /** The repositories that the sweep finds. All have the same branches and pull requests. */
  readonly installed: Repository[];
  /** Overrides for the repository that webhooks describe. */
  repository: Partial<Repository>;
  /** Snapshots pull requests, tips, comments, checks, permissions and issues. Returns a reusable restore function. */
  keep(): () => void;
  /** Called before each request, so that tests can change state mid-run. */
  onAsk: ((question: keyof CodeHost) => void) | undefined;
}

export function fakeCodeHost(now: () => number = () => 0): FakeCodeHost {
  const issues = fakeIssues(now);
  const files = new Map<string, string>();
  const commentKeys: string[] = [];
  const commentId = (key: string): number => commentKeys.indexOf(key) + 1 || commentKeys.push(key);
  const fake: FakeCodeHost = {
    pulls: new Map(),
    tips: new Map(),
    mergeBases: new Map(),
    merged: new Map(),
    deliveries: [],
    askedAgain: [],
    updated: new Map(),
    commit: (sha, path, body) => void files.set(`${sha}:${path}`, body),
    history: [],
    comments: new Map(),
    checks: new Map(),
    reported: new Map(),
    people: new Map(),
    bots: new Set(),
    written: new Map(),
    teams: new Map(),
    authors: new Map(),
    issues,
    repository: {},
    installed: [{ id: '7101', owner: 'acme', name: 'storefront', defaultBranch: 'main' }],
    keep() {
      const parts = [
        backOf(fake.pulls, fake.tips, fake.comments, fake.checks, fake.reported, fake.people),
        issues.keep(),
      ];
      return () => {
        for (const back of parts) back();
      };
    },
    onAsk: undefined,
    host: {
      issues: issues.issues,
      repository: async (repository) => ({ ...repository, ...fake.repository }),
      async file(_repository, path, commit) {
        fake.onAsk?.('file');
        const body = files.get(`${commit}:${path}`);
        return body === undefined ? undefined : Buffer.from(body);
      },
      async archive(_repository, commit) {
        fake.onAsk?.('archive');
        const own = [...files].filter(([name]) => name.startsWith(`${commit}:`));
        return packedFiles(
          own.map(([name, body]) => ({ path: name.slice(commit.length + 1), body: Buffer.from(body) })),
        );
      },
      async pullRequest(_repository, number) {
        fake.onAsk?.('pullRequest');
        return fake.pulls.get(number);
      },
      async pullRequestsAt(_repository, commit) {
        fake.onAsk?.('pullRequestsAt');
        return [...fake.pulls.values()].filter((one) => one.open && one.head.sha === commit);
      },
      async mergedPullRequest(_repository, commit) {
        fake.onAsk?.('mergedPullRequest');
        return fake.merged.get(commit);
      },
      async branchTip(_repository, branch) {
        fake.onAsk?.('branchTip');
        return fake.tips.get(branch);
      },
      async defaultTip({ defaultBranch }) {
        fake.onAsk?.('defaultTip');
        return fake.tips.get(fake.repository.defaultBranch ?? defaultBranch);
      },
      async comment(_repository, id) {
        fake.onAsk?.('comment');
        const found = fake.written.get(id);
        return found && { at: '9999-12-31T23:59:59Z', ...found };
      },
      async mergeBase(_repository, commit) {
        fake.onAsk?.('mergeBase');
        return fake.mergeBases.get(commit) ?? commit;
      },
      async ancestry(_repository, commit, base) {
        const [at, from] = [fake.history.indexOf(commit), fake.history.indexOf(base)];
        if (commit === base) return 'same';
        if (at < 0 || from < 0) return 'diverged';
        return at < from ? 'behind' : 'ahead';
      },
      async permission(_repository, login) {
        fake.onAsk?.('permission');
        return fake.people.get(login.toLowerCase()) ?? 'none';
      },
      async isPerson(_repository, login) {
        fake.onAsk?.('isPerson');
        return !fake.bots.has(login.toLowerCase());
      },
      async inTeam(_repository, team, login) {
        fake.onAsk?.('inTeam');
        return fake.teams.get(team.toLowerCase())?.some((one) => one.toLowerCase() === login.toLowerCase()) ?? 'hidden';
      },
      async authorsOf(_repository, commit) {
        fake.onAsk?.('authorsOf');
        return fake.authors.get(commit) ?? [];
      },
      async commitChecks(_repository, commit) {
        fake.onAsk?.('commitChecks');
        return fake.reported.get(commit) ?? [];
      },
      openSuites: async () => [],
      inventory: {
        async repositories() {
          fake.onAsk?.('inventory');
          return fake.installed.map((one) => ({ node: one.id, repository: { ...one, ...fake.repository } }));
        },
        async states(repositories) {
          fake.onAsk?.('inventory');
          const pulls = [...fake.pulls.values()]
            .filter(({ open }) => open)
            .map((one) => ({ ...one, updatedAt: fake.updated.get(one.number) ?? 0 }));
          return repositories.map(({ repository }) => ({
            repository,
            tip: fake.tips.get(repository.defaultBranch) ?? '0'.repeat(40),
            pushedAt: 0,
            pulls,
          }));
        },
        pullRequests: async () => [...fake.pulls.values()].filter(({ open }) => open),
        pusher: async () => 'mona',
      },
      deliveries: {
        async *since(moment) {
          fake.onAsk?.('deliveries');
          yield* fake.deliveries.filter(({ at }) => at >= moment);
        },
        redeliver: async (id) => void fake.askedAgain.push(id),
      },
      channels: {
        async upsertComment(_repository, pull, marker, body) {
          fake.onAsk?.('channels');
          fake.comments.set(`${pull} ${marker}`, body);
          return commentId(`${pull} ${marker}`);
        },
        async ownComments(_repository, pull) {
          fake.onAsk?.('channels');
          return [...fake.comments]
            .filter(([key]) => key.startsWith(`${pull} `))
            .map(([key, body]) => ({ id: commentId(key), body }));
        },
        async deleteComment(_repository, id) {
          fake.onAsk?.('channels');
          fake.comments.delete(commentKeys[id - 1] ?? '');
        },
        async upsertCheck(_repository, check) {
          fake.onAsk?.('channels');
          const name = `${check.commit} ${check.name}`;
          fake.checks.set(name, check);
          return [...fake.checks.keys()].indexOf(name) + 1;
        },
        repositoryUrl: ({ owner, name }) => `https://github.example/${owner}/${name}`,
        checkUrl: ({ owner, name }, id) => `https://github.example/${owner}/${name}/runs/${id}`,
      },
    },
  };
  return fake;
}

function backOf(...maps: readonly Map<unknown, unknown>[]): () => void {
  const kept = maps.map((map) => [map, [...map]] as const);
  return () => {
    for (const [map, entries] of kept) {
      map.clear();
      for (const [key, value] of entries) map.set(key, value);
    }
  };
}
