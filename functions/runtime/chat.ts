import { codedError } from '../../shared/errors/error.ts';
import { type Environment, secretCacheKey, secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { secretText } from '../../shared/platform/secrets/secrets-manager.ts';
import { type SlackSecret, slackSecretOf } from '../../shared/platform/slack/secret.ts';
import type { Chat } from '../../shared/ports/chat.ts';
import type { WorkerPorts } from '../../shared/runtime/ports.ts';
import { lazyChat } from './lazy-chat.ts';

/** Per-process cache. Entries expire so that a rotated secret takes effect. A missing secret is not cached. */
const secrets = new Map<string, { readonly secret: SlackSecret; readonly until: number }>();
const SECRET_TTL_MS = 300_000;

/** Creates a Slack client that reads its secret on first use. Returns undefined if Slack is not configured. */
export function createChat(
  environment: Environment,
  ports: Pick<WorkerPorts, 'redactor' | 'timing'>,
): Chat | undefined {
  const secretId = environment['SLACK_SECRET_ID'];
  if (!secretId) return undefined;
  return lazyChat(environment, ports, secretId, () => loadSecret(environment, secretId));
}

async function loadSecret(environment: Environment, secretId: string): Promise<SlackSecret> {
  const cacheKey = secretCacheKey(environment, secretId);
  const cached = secrets.get(cacheKey);
  if (cached && cached.until > systemClock.now()) return cached.secret;
  const read = await secretText(secretsManager(environment), secretId);
  if (!read.found) throw codedError('SECRET_UNRESOLVED', `Slack is not set up: ${read.why}.`);
  const secret = slackSecretOf(secretId, read.value);
  secrets.set(cacheKey, { secret, until: systemClock.now() + SECRET_TTL_MS });
  return secret;
}
