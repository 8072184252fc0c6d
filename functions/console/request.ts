import { timingSafeEqual } from 'node:crypto';
import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2 } from 'aws-lambda';
import { failedRequest } from '../../shared/errors/details.ts';
import { problemOf, usageError } from '../../shared/errors/error.ts';
import { isTransientProblem } from '../../shared/intake/requests/transient.ts';
import { sha256Bytes } from '../../shared/json/sha256.ts';
import { githubSend } from '../../shared/platform/github/client/send.ts';
import { readUser } from '../../shared/platform/github/client/signed-in-user.ts';
import { readerOf } from '../queries/reader.ts';
import { actionOf, isActionName, required } from '../web-app/buttons/actions.ts';
import type { SessionView } from '../web-app/model/views.ts';
import { errorStatus, maskedJson } from '../web-app/responses.ts';
import { sessionView } from '../web-app/routes.ts';
import { problemView } from '../web-app/views/display.ts';
import { cookiesOf, type Session, sessionCookie } from './cookies.ts';
import type { ConsolePorts } from './ports.ts';
import { repositoryQueries } from './queries.ts';
import { type Reply, redirect, toResult } from './reply.ts';
import { repositoriesView } from './repositories.ts';
import { endSession, finishSignIn, type SignInContext, signedOut, startSignIn } from './sign-in.ts';
import { submit } from './submit.ts';
import { forgetViewer, notSignedIn, Refusal, viewerOf, visitOf } from './viewer.ts';

/** Payload format 2.0. */
export interface ConsoleEvent
  extends Pick<
    APIGatewayProxyEventV2,
    'rawPath' | 'rawQueryString' | 'cookies' | 'headers' | 'body' | 'isBase64Encoded'
  > {
  readonly requestContext: { readonly http: { readonly method: string; readonly sourceIp: string } };
}

interface ApiCall {
  readonly session: Session;
  readonly repository: string | undefined;
  readonly name: string;
  readonly query: URLSearchParams;
}

const apiPath = /^(?:\/r\/(?<repository>\d{1,20}))?\/api\/(?<name>[a-z-]{1,40})$/;
/** Shorter than any key that the table or the bucket would refuse. */
const maxParameterBytes = 300;

const signInSteps = new Map([
  ['GET /auth/sign-in', startSignIn],
  ['GET /auth/callback', finishSignIn],
]);

const noSuchRoute = (): Refusal =>
  new Refusal(404, 'The console has no such route.', 'Check that the link is complete.');

export async function handleRequest(
  ports: ConsolePorts,
  event: ConsoleEvent,
): Promise<APIGatewayProxyStructuredResultV2> {
  const reply = await route(ports, event).catch((error: unknown) => failure(ports, error));
  return toResult(reply, event.headers['accept-encoding']);
}

async function route(ports: ConsolePorts, event: ConsoleEvent): Promise<Reply> {
  const { rawPath: path, requestContext } = event;
  const { method, sourceIp } = requestContext.http;
  const query = new URLSearchParams(event.rawQueryString);
  const step = signInSteps.get(`${method} ${path}`);
  const { repository, name } = apiPath.exec(path)?.groups ?? {};
  if (step) {
    await throttle(ports, 'sign-in', sourceIp);
    const context = await signInContext(ports, event);
    return context ? step(context, query) : signedOut(ports, 'not-set-up');
  }
  if (name === undefined) return asset(ports, method, path);
  const context = await signInContext(ports, event);
  const session = await context?.cookies.read(sessionCookie);
  if (!context || !session) throw notSignedIn();
  ports.redactor.register(session.token, 'user access token');
  if ([...query.values()].some((value) => encodeURIComponent(value).length > maxParameterBytes))
    throw usageError('A part of the address is too long.', 'Check that the link is complete.');
  const call = { session, repository, name, query };
  if (method === 'POST') return act(context, call, event);
  if (method !== 'GET') throw noSuchRoute();
  await throttle(ports, 'read', session.id);
  return maskedJson(200, await read(ports, call), ports.redactor);
}

/** The app's files hold no data, so they need no session. Each repository has the same page. */
async function asset(ports: ConsolePorts, method: string, path: string): Promise<Reply> {
  if (method === 'GET' && /^\/r\/\d{1,20}$/.test(path)) return redirect(`${ports.url}${path.slice(1)}/`, []);
  const name = /^(\/r\/\d{1,20})?\/$/.test(path) ? 'index.html' : path.slice(1);
  const file = method === 'GET' && (await ports.assets()).get(name);
  if (!file) throw noSuchRoute();
  return { status: 200, ...file };
}

async function signInContext(ports: ConsolePorts, { cookies = [] }: ConsoleEvent): Promise<SignInContext | undefined> {
  const secrets = await ports.secrets();
  if (!secrets) return undefined;
  return {
    ports,
    secrets,
    cookies: cookiesOf(cookies, { key: secrets.sessionKey, url: ports.url, now: ports.clock.now() }),
  };
}

async function read(ports: ConsolePorts, { session, repository, name, query }: ApiCall): Promise<unknown> {
  const viewer = viewerOf(ports, session);
  if (name === 'session') {
    const { login, csrf } = session;
    const local = sessionView(ports);
    // A user without access must still be able to sign out. The page's own query explains the refusal.
    const access = repository === undefined ? undefined : await viewer.accessTo(repository).catch(unlessRefused);
    const shown = access && `${access.repository.owner}/${access.repository.name}`;
    return { ...local, now: ports.clock.now(), user: { login, csrf }, repository: shown } satisfies SessionView;
  }
  if (name === 'repositories' && repository === undefined) return repositoriesView(viewer);
  const handler = repositoryQueries.get(name);
  if (!handler || repository === undefined) throw noSuchRoute();
  return handler(await viewer.accessTo(repository), query);
}

function unlessRefused(error: unknown): undefined {
  if (!(error instanceof Refusal)) throw error;
}

async function act(context: SignInContext, call: ApiCall, event: ConsoleEvent): Promise<Reply> {
  const { ports, cookies } = context;
  const { session, repository, name, query } = call;
  assertFromOwnPage(ports, session, event);
  if (name === 'sign-out') {
    await endSession(context, session);
    return { ...maskedJson(200, {}, ports.redactor), cookies: [cookies.clear(sessionCookie)] };
  }
  if (!isActionName(name) || repository === undefined) throw noSuchRoute();
  await throttle(ports, 'action', session.id);
  // An action relies on nothing that is remembered, not even the login: it may have passed to another account.
  forgetViewer(ports, session);
  const { login } = await readUser(githubSend(ports.github), session.token);
  const access = await viewerOf(ports, { ...session, login }).accessTo(repository);
  const reason = Buffer.from(event.body ?? '', event.isBase64Encoded ? 'base64' : 'utf8').toString('utf8');
  const action = await actionOf(name, visitOf(access), query, reason);
  return maskedJson(200, await submit(access, action, required(query, 'click')), ports.redactor);
}

function assertFromOwnPage({ url }: ConsolePorts, { csrf }: Session, { headers }: ConsoleEvent): void {
  const hasToken = timingSafeEqual(sha256Bytes(headers['x-csrf-token'] ?? ''), sha256Bytes(csrf));
  if (!hasToken || headers['origin'] !== new URL(url).origin)
    throw new Refusal(403, 'This request did not come from the current session’s page.', 'Reload the page.');
}

/** What AWS says names the account's resources, so only the log gets it. */
function failure(ports: ConsolePorts, error: unknown): Reply {
  const { redactor, flags, log } = ports;
  if (error instanceof Refusal) return maskedJson(error.status, error.view, redactor);
  const problem = problemOf(error);
  if (problem.code === 'PROVIDER_AUTH' && failedRequest(error).status === 401) return failure(ports, notSignedIn());
  if (!isTransientProblem(problem) && !['AWS_ACCESS', 'SECRET_UNRESOLVED'].includes(problem.code))
    return maskedJson(errorStatus(problem), problemView(problem, readerOf(flags)), redactor);
  log.error('console request failed', { code: problem.code, error });
  const isGitHub = /^(CODE_HOST|PROVIDER_)/.test(problem.code);
  const message = isGitHub ? `GitHub did not confirm your access. ${problem.message}` : 'The console met an error.';
  const hint = isGitHub
    ? 'Try again shortly.'
    : 'Try again. If it lasts, an operator finds the cause in the console’s log.';
  return maskedJson(503, { code: problem.code, message, hint }, redactor);
}

/** Requests per minute. A page that follows a run makes about two a second. */
export const perMinute = { read: 600, action: 20, 'sign-in': 60 } as const;

/**
 * Keeps one caller from using up the API's throttle, the control queue or their own GitHub rate limit. Each process counts for itself.
 * @throws Refusal
 */
async function throttle(
  { memory }: Pick<ConsolePorts, 'memory'>,
  kind: keyof typeof perMinute,
  caller: string | number,
): Promise<void> {
  const minute = await memory.remember(`throttle ${kind} ${caller}`, 60_000, async () => ({ requests: 0 }));
  if (++minute.requests > perMinute[kind]) throw new Refusal(429, 'Too many requests.', 'Try again in a minute.');
}
