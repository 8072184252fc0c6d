/**
 * One GitLab project's merge requests, notes, commit statuses and pipelines, on loopback. As at GitLab, a job token may only read
 * the first two, only its author may change a note, quick actions are run and removed, and hidden notes leave a page short.
 * A commit's statuses and pipelines leave out child pipelines, and retried jobs unless `all` asks for them.
 */
import { createServer, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { type Listening, listenOnLoopback } from '../../../shared/platform/loopback.ts';

interface Note {
  readonly id: number;
  readonly mergeRequest: number;
  readonly author: { readonly id: number };
  body: string;
  readonly system: boolean;
  readonly hidden?: boolean;
}

/** A job, a trigger job or an external status. */
export interface GitlabStatus {
  id: number;
  allow_failure?: boolean;
  sha: string;
  name: string;
  status: string;
  ref?: string;
  pipeline_id?: number;
  /** Makes it a trigger job, with the id of the pipeline that it has started. */
  downstream?: number | null;
}

interface GitlabPipeline {
  id: number;
  sha: string;
  status: string;
  ref: string;
  source: string;
  project_id: number;
}

export interface FakeGitlab extends Listening {
  readonly notes: Note[];
  readonly mergeRequests: Map<number, { state: string; sha: string; source_branch: string }>;
  /** That of the access token's user. */
  readonly membership: { access_level: number };
  readonly quickActions: string[];
  /** Listed one to a page. */
  readonly statuses: GitlabStatus[];
  readonly pipelines: GitlabPipeline[];
  /** Requests whose path ends with one of these get a 403. */
  readonly forbidden: string[];
  /** The next request with this method takes effect, but its connection is dropped. */
  loseNext(method: string): void;
}

export const gitlabTokens = { access: 'glpat-canary-access-3c9d1e', job: 'glcbt-canary-job-7a41f0' } as const;
export const gitlabBot = { id: 900 } as const;

type Answer = readonly [status: number, body?: unknown, headers?: Record<string, string>];

export async function startFakeGitlab(): Promise<FakeGitlab> {
  const state: Omit<FakeGitlab, keyof Listening | 'loseNext'> = {
    membership: { access_level: 20 },
    statuses: [],
    pipelines: [],
    forbidden: [],
    notes: [],
    mergeRequests: new Map(),
    quickActions: [],
  };
  let [lost, lastId] = ['', 5_000];

  async function bodyOf(request: IncomingMessage): Promise<string> {
    const { body } = (await json(request)) as { body: string };
    const runAction = (row: string): string => (state.quickActions.push(row) ? '' : row);
    return body
      .replaceAll('\r', '')
      .replace(/^\/\w+.*$/gm, runAction)
      .trimEnd();
  }

  function page(mergeRequest: number, query: URLSearchParams): Answer {
    const all = state.notes.filter((note) => note.mergeRequest === mergeRequest);
    if (query.get('sort') !== 'asc') all.reverse();
    const [size, number] = [Math.min(100, Number(query.get('per_page') ?? 20)), Number(query.get('page') ?? 1)];
    const shown = all.slice((number - 1) * size, number * size).filter(({ hidden }) => !hidden);
    return [200, shown, { 'x-next-page': all.length > number * size ? String(number + 1) : '' }];
  }

  /** Undefined for a path that is not about CI. */
  function ciList(path: string, query: URLSearchParams): readonly unknown[] | undefined {
    const pipelineOf = (id: unknown): GitlabPipeline | undefined => state.pipelines.find((one) => one.id === id);
    const isChild = (id: unknown): boolean => pipelineOf(id)?.source === 'parent_pipeline';
    const isRetried = ({ id, sha, name, pipeline_id: pipeline }: GitlabStatus): boolean =>
      state.statuses.some((one) => one.id > id && one.sha === sha && one.name === name && one.pipeline_id === pipeline);
    const listed = state.statuses.filter((one) => query.get('all') === 'true' || !isRetried(one));
    if (path === 'pipelines')
      return state.pipelines.filter((one) => one.project_id === 7 && one.sha === query.get('sha') && !isChild(one.id));
    const sha = /^repository\/commits\/(\w+)\/statuses$/.exec(path)?.[1];
    if (sha) return listed.filter((one) => one.sha === sha && !isChild(one.pipeline_id));
    const [, id, kind] = /^pipelines\/(\d+)\/(jobs|bridges)$/.exec(path) ?? [];
    if (pipelineOf(Number(id))?.project_id !== 7) return undefined;
    return listed
      .filter((one) => one.pipeline_id === Number(id) && 'downstream' in one === (kind === 'bridges'))
      .map(({ id, name, status, downstream }) => ({ id, name, status, downstream_pipeline: pipelineOf(downstream) }));
  }

  async function answer(request: IncomingMessage): Promise<Answer> {
    const { method, headers } = request;
    const { pathname, searchParams } = new URL(String(request.url), 'http://localhost');
    const [, iid, ofNotes, id] =
      /^\/api\/v4\/projects\/7\/merge_requests\/(\d+)(\/notes)?(?:\/(\d+))?$/.exec(pathname) ?? [];
    const readsAsJob = headers['job-token'] === gitlabTokens.job && method === 'GET' && iid;
    if (headers['private-token'] !== gitlabTokens.access && !readsAsJob) return [401, { message: '401 Unauthorized' }];
    if (pathname === '/api/v4/user') return [200, gitlabBot];
    if (pathname === `/api/v4/projects/7/members/all/${gitlabBot.id}`) return [200, state.membership];
    if (state.forbidden.some((end) => pathname.endsWith(end))) return [403, { message: '403 Forbidden' }];
    const all = ciList(pathname.replace('/api/v4/projects/7/', ''), searchParams);
    const number = Number(searchParams.get('page') ?? 1);
    if (all) return [200, all.slice(number - 1, number), { 'x-next-page': all.length > number ? `${number + 1}` : '' }];
    const mergeRequest = state.mergeRequests.get(Number(iid));
    if (!mergeRequest) return [404, { message: '404 Not found' }];
    if (!ofNotes) return [200, { ...mergeRequest, target_branch: 'main', source_project_id: 7, target_project_id: 7 }];
    if (method === 'GET') return page(Number(iid), searchParams);
    if (method === 'POST') {
      const body = await bodyOf(request);
      state.notes.push({ id: ++lastId, mergeRequest: Number(iid), author: gitlabBot, body, system: false });
      return [201, state.notes.at(-1)];
    }
    const note = state.notes.find((one) => one.id === Number(id));
    if (!note) return [404, { message: '404 Not found' }];
    if (note.author.id !== gitlabBot.id || note.system) return [403, { message: '403 Forbidden' }];
    if (method === 'PUT') return [200, Object.assign(note, { body: await bodyOf(request) })];
    state.notes.splice(state.notes.indexOf(note), 1);
    return [204];
  }

  const server = createServer(async (request, response) => {
    const [status, body, headers] = await answer(request);
    if (request.method === lost) {
      lost = '';
      response.destroy();
    } else response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(body));
  });
  const loseNext = (method: string): void => {
    lost = method;
  };
  return { ...(await listenOnLoopback(server)), ...state, loseNext };
}
