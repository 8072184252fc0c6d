/** What GitHub and the policy say about a signed-in user. Every answer comes from their own token. */

import { sha256 } from '../../shared/json/sha256.ts';
import type { Policy } from '../../shared/model/config/policy.ts';
import { githubSend } from '../../shared/platform/github/client/send.ts';
import { type Collaboration, listCollaborations } from '../../shared/platform/github/client/signed-in-user.ts';
import { githubCodeHost } from '../../shared/platform/github/code-host.ts';
import type { CodeHost } from '../../shared/ports/code-host.ts';
import { summaryOf } from '../../shared/render/text/commit-text.ts';
import { everyRepository, hadListedName } from '../../shared/store/repositories/known-repository.ts';
import { loadPolicy } from '../../shared/store/repositories/load-policy.ts';
import { inBatches } from '../../shared/table/write.ts';
import type { DescribeCommits } from '../queries/commit-sources.ts';
import type { ConsoleUser, Visit } from '../web-app/buttons/user.ts';
import type { ProblemView } from '../web-app/model/views.ts';
import type { Session } from './cookies.ts';
import { longestMs } from './expiring.ts';
import type { ConsolePorts } from './ports.ts';

/** A user in one repository. */
export interface Access extends Collaboration, ConsoleUser {
  readonly ports: ConsolePorts;
  isOpen(pullRequest: number): Promise<boolean>;
  /** For the commits whose runs stopped before they stored a subject. */
  readonly describe: DescribeCommits;
  policy(maxAgeMs?: number): Promise<Policy>;
}

export const visitOf = (user: Access): Visit => ({ store: user.ports, repository: user.repository, user });

export interface Viewer {
  /** The served repositories in which the user has a role. `hasState` is false if Lockkeeper has had no event of one. */
  repositories(): Promise<(Access & { readonly hasState: boolean })[]>;
  /** @throws Refusal */
  accessTo(repository: string): Promise<Access>;
}

/** How old an answer may be. The list of repositories can take many requests. A newcomer need not wait for all of its time. */
const maxAgeMs = { repositories: longestMs, withoutRepository: 15_000, other: 60_000 } as const;

/** Each costs up to two requests to GitHub. */
const maxDescribed = 10;

const prefixOf = ({ token }: Session): string => `viewer ${sha256(token)} `;

export const forgetViewer = ({ memory }: ConsolePorts, session: Session): void => memory.forget(prefixOf(session));

export function viewerOf(ports: ConsolePorts, session: Session): Viewer {
  const { token, login } = session;
  const remember = <T>(key: string, load: () => Promise<T>, age: number = maxAgeMs.other): Promise<T> =>
    ports.memory.remember(`${prefixOf(session)}${key}`, age, load);
  const collaborations = (age: number): Promise<Collaboration[]> =>
    remember('repositories', () => listCollaborations(githubSend(ports.github), token), age);
  const isServed = async ({ repository }: Collaboration): Promise<boolean> =>
    ports.serves(repository) || hadListedName(ports.table, ports.serves, repository);
  const host = githubCodeHost({ ...ports.github, credentials: { token } });

  function accessOf(found: Collaboration): Access {
    const { repository, permission } = found;
    const inRepository = <T>(key: unknown[], load: () => Promise<T>): Promise<T> =>
      remember(JSON.stringify([repository.id, ...key]), load);
    const codeHost: CodeHost = {
      ...host,
      defaultTip: () => inRepository(['tip'], () => host.defaultTip(repository)),
      ancestry: (_, ...commits) => inRepository(['ancestry', commits], () => host.ancestry(repository, ...commits)),
      commits: (_, query) => inRepository(['commits', query], async () => host.commits?.(repository, query)),
      permission: async () => permission,
      isPerson: async () => true,
      inTeam: (_, team) => remember(`team ${team}`, () => host.inTeam(repository, team, login)),
      authorsOf: (_, commit) =>
        remember(`authors ${repository.id} ${commit}`, () => host.authorsOf(repository, commit), longestMs),
    };
    return {
      ...found,
      ports,
      person: { name: login, through: 'console' },
      codeHost,
      redactor: ports.redactor,
      async describe(commits) {
        const found = await inBatches([...new Set(commits)].slice(0, maxDescribed), async (commit) => {
          // A page does not fail for want of a subject.
          const load = async () => host.describeCommit?.(repository, commit).catch(() => undefined);
          const described = await remember(`commit ${repository.id} ${commit}`, load, longestMs);
          return described ? [[commit, summaryOf(described, ports.redactor.mask)] as const] : [];
        });
        return new Map(found.flat());
      },
      isOpen: (number) =>
        remember(
          `pull ${repository.id} ${number}`,
          async () => (await host.pullRequest(repository, number))?.open === true,
        ),
      policy: (age) =>
        remember(
          `policy ${repository.id}`,
          () => loadPolicy({ codeHost: host, timing: { ...ports.timing, leastLeaseTtl: 0 } }, repository),
          age,
        ),
    };
  }

  return {
    async repositories() {
      const [all, known] = await Promise.all([collaborations(maxAgeMs.other), everyRepository(ports.table)]);
      const ids = new Set(known.map(({ id }) => id));
      const served = await inBatches(all, async (one) => {
        const hasState = ids.has(one.repository.id);
        return (hasState ? await isServed(one) : ports.serves(one.repository)) ? [{ ...accessOf(one), hasState }] : [];
      });
      return served.flat();
    },
    async accessTo(id) {
      const find = async (age: number): Promise<Collaboration | undefined> =>
        (await collaborations(age)).find(({ repository }) => repository.id === id);
      const found = (await find(maxAgeMs.repositories)) ?? (await find(maxAgeMs.withoutRepository));
      if (!found || !(await isServed(found))) throw noSuchRepository();
      return accessOf(found);
    },
  };
}

/** A request that the console itself turns down. It has no error code, because no command can meet it. */
export class Refusal extends Error {
  readonly status: number;
  readonly view: ProblemView;

  constructor(status: number, message: string, hint?: string) {
    super(message);
    this.status = status;
    this.view = { code: '', message, hint, isRefusal: [401, 403, 404].includes(status), signIn: status === 401 };
  }
}

export const notSignedIn = (): Refusal => new Refusal(401, 'You are not signed in, or your session has ended.');

/** The same whether the repository is unknown, is not served or is closed to the user. */
const noSuchRepository = (): Refusal =>
  new Refusal(
    404,
    'This repository was not found, or you are not one of its collaborators.',
    'If its organization uses single sign-on, open the repository on GitHub once, then sign out here and sign in again.',
  );
