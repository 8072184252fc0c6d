import { LockkeeperError } from '../../shared/errors/error.ts';
import { type Environment, secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { secretText } from '../../shared/platform/secrets/secrets-manager.ts';
import { SLACK_API_URL, slackChat } from '../../shared/platform/slack/chat.ts';
import { type SlackSecret, slackSecretOf } from '../../shared/platform/slack/secret.ts';
import type { Chat } from '../../shared/ports/chat.ts';
import type { WorkerPorts } from '../../shared/runtime/ports.ts';

/** Per-process cache. Entries expire so that a rotated secret takes effect. A missing secret is not cached. */
const secrets = new Map<string, { readonly secret: SlackSecret; readonly until: number }>();
const SECRET_TTL_MS = 300_000;

/** Creates a Slack client that reads its secret on first use. Returns undefined if Slack is not configured. */
export function createChat(environment: Environment, { redactor, timing }: Pick<WorkerPorts, 'redactor' | 'timing'>): Chat | undefined {
  const secretId = environment['SLACK_SECRET_ID'];
  if (!secretId) return undefined;
  let connected: Promise<Chat> | undefined;
  const chat = (): Promise<Chat> => {
    connected ??= connect(environment, secretId, { redactor, timing });
    return connected;
  };
  return {
    team: async () => (await chat()).team(),
    post: async (...args) => (await chat()).post(...args),
    update: async (...args) => (await chat()).update(...args),
    postEphemeral: async (...args) => (await chat()).postEphemeral(...args),
    find: async (...args) => (await chat()).find(...args),
  };
}

/** Short enough that a slow Slack request leaves time for the rest of the control step. */
const timeoutOf = ({ functionTimeout }: WorkerPorts['timing']): number => Math.min(8_000, functionTimeout / 4);

async function connect(environment: Environment, secretId: string, { redactor, timing }: Pick<WorkerPorts, 'redactor' | 'timing'>): Promise<Chat> {
  const { botToken, signingSecret } = await loadSecret(environment, secretId);
  redactor.register(botToken, secretId);
  redactor.register(signingSecret, secretId);
  const baseUrl = environment['SLACK_API_URL'] || SLACK_API_URL;
  return slackChat({ baseUrl, botToken, clock: systemClock, redact: redactor.mask, timeoutMs: timeoutOf(timing) });
}

async function loadSecret(environment: Environment, secretId: string): Promise<SlackSecret> {
  const cacheKey = JSON.stringify([secretId, environment['AWS_ENDPOINT_URL_SECRETS_MANAGER']]);
  const cached = secrets.get(cacheKey);
  if (cached && cached.until > systemClock.now()) return cached.secret;
  const read = await secretText(secretsManager(environment), secretId);
  if (!read.found) throw new LockkeeperError({ code: 'SECRET_UNRESOLVED', message: `Slack is not set up: ${read.why}.` });
  const secret = slackSecretOf(secretId, read.value);
  secrets.set(cacheKey, { secret, until: systemClock.now() + SECRET_TTL_MS });
  return secret;
}
