import { createServer, type IncomingMessage, type Server } from 'node:http';
import { text } from 'node:stream/consumers';
import { ZodError, z } from 'zod';
import type { Control } from './control.ts';
import type { WebhookKind } from './github/webhook.ts';
import { NotFoundError } from './kit/edit.ts';
import { objectOf, ok, type SimResponse } from './kit/message.ts';
import { type EditName, edits } from './registry/edits.ts';
import { type Provider, providers } from './registry/providers.ts';
import type { SettingsInput } from './registry/settings.ts';
import type { SimState } from './registry/state.ts';
import { parseState } from './state-file.ts';
import type { LoggedRequest, LoggedWrite, LogQuery } from './wire/log.ts';
import type { RuleInput } from './wire/rule.ts';
import type { ActiveRule } from './wire/rulebook.ts';
import { respond } from './wire/server.ts';

/** What the simulator offers both in its process and through the control endpoint. */
export interface SimAccess {
  /** Base URL of each provider, as its `*_API_URL` variable takes it. */
  readonly urls: Readonly<Record<Provider, string>>;
  readonly control: Control;
  /** A copy of everything the cloud holds. */
  state(): SimState;
  /** Write requests in arrival order. */
  writes(query?: LogQuery): LoggedWrite[];
  /** Every request with its body, in the order of arrival. */
  requests(query?: LogQuery): LoggedRequest[];
}

type Controlled = SimAccess & { rules(): readonly ActiveRule[] };

/** The help text returned by `GET /_control`. */
const commands = {
  'GET /_control': 'this list',
  'GET /_control/state': 'the full state, in the format that `reset` accepts',
  'GET /_control/writes?provider=&since=': 'write requests',
  'GET /_control/requests?provider=&since=': 'all requests with their bodies',
  'GET /_control/rules': 'active fault rules',
  'POST /_control/rules':
    'adds a rule: {provider, on, times, skip} and one of latencyMs, hold, hang, kill, drop, reset, nonsense, fail',
  'DELETE /_control/rules': 'removes all rules',
  'POST /_control/release': 'resumes held requests',
  'POST /_control/settings': 'sets {<provider>: {…}}: pageSize, operationMs, builds, outcome, …',
  'POST /_control/edit': `simulates a user action: {edit, …}, where edit is one of ${Object.keys(edits).join(', ')}`,
  'POST /_control/webhook':
    'sends a signed webhook, which an edit does not: {kind, …}, such as {kind: issue_comment.created, number, sender, body}',
  'POST /_control/redeliver': 'sends a webhook once more: {id}, or the last one',
  'POST /_control/reset': 'replaces the state with {state}, or with the demo seed',
} as const;

/** The control endpoint. It has no authentication, because it listens only on 127.0.0.1. */
export function controlServer(sim: Controlled): Server {
  return createServer((message, response) => void answerTo(sim, message).then((answer) => respond(response, answer)));
}

async function answerTo(sim: Controlled, message: IncomingMessage): Promise<SimResponse> {
  const url = new URL(message.url ?? '/', 'http://sim');
  try {
    const body = await text(message);
    return ok(await command(sim, `${message.method} ${url.pathname}`, url.searchParams, JSON.parse(body || '{}')));
  } catch (error) {
    return { status: 400, body: { error: explain(error), commands } };
  }
}

function command(sim: Controlled, name: string, query: URLSearchParams, body: unknown): unknown {
  const { control } = sim;
  switch (name) {
    case 'GET /_control':
      return { urls: sim.urls, commands };
    case 'GET /_control/state':
      return sim.state();
    case 'GET /_control/writes':
      return sim.writes(logQuery(query));
    case 'GET /_control/requests':
      return sim.requests(logQuery(query));
    case 'GET /_control/rules':
      return sim.rules();
    case 'POST /_control/rules':
      return { id: control.rule(body as RuleInput) };
    case 'DELETE /_control/rules':
      control.clear();
      return {};
    case 'POST /_control/release':
      return { released: control.release() };
    case 'POST /_control/settings':
      control.set(body as SettingsInput);
      return {};
    case 'POST /_control/edit':
      return doEdit(sim, body);
    case 'POST /_control/webhook':
      return sendWebhook(sim, body);
    case 'POST /_control/redeliver':
      return redeliver(sim, body);
    case 'POST /_control/reset': {
      const { state } = z.strictObject({ state: z.unknown().optional() }).parse(body);
      control.reset(state === undefined ? undefined : parseState(state));
      return {};
    }
    default:
      throw new NotFoundError(`there is no ${name}`);
  }
}

async function sendWebhook({ control }: Controlled, body: unknown): Promise<unknown> {
  const { kind, ...input } = z.looseObject({ kind: z.string() }).parse(body);
  const delivery = await control.deliverNext(control.webhook(kind as WebhookKind, input as never));
  if (!delivery) throw new NotFoundError('no webhook has been sent yet, so there is no address');
  return delivery;
}

async function redeliver({ control }: Controlled, body: unknown): Promise<unknown> {
  const { id } = z.strictObject({ id: z.string().optional() }).parse(body);
  const delivery = await control.redeliver(id);
  if (delivery === undefined)
    throw new NotFoundError(id === undefined ? 'no webhook was delivered yet' : `no webhook was delivered under ${id}`);
  return delivery;
}

function doEdit(sim: Controlled, body: unknown): unknown {
  const { edit: name, ...input } = objectOf(body) ?? {};
  if (typeof name !== 'string' || !Object.hasOwn(edits, name))
    throw new NotFoundError(`there is no edit ${String(name)}; there is: ${Object.keys(edits).join(', ')}`);
  return sim.control.edit(name as EditName, input as never);
}

function logQuery(query: URLSearchParams): LogQuery {
  const provider = query.get('provider');
  const since = query.get('since');
  if (provider !== null && !providers.includes(provider as Provider))
    throw new NotFoundError(`there is no provider ${provider}; there is: ${providers.join(', ')}`);
  return {
    provider: provider === null ? undefined : (provider as Provider),
    since: since === null ? undefined : Number(since),
  };
}

function explain(error: unknown): string {
  if (error instanceof ZodError) return z.prettifyError(error);
  return error instanceof Error ? error.message : String(error);
}
