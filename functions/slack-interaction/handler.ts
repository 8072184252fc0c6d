import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { type Environment, secretCacheKey, secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { secretText } from '../../shared/platform/secrets/secrets-manager.ts';
import { slackSecretOf } from '../../shared/platform/slack/secret.ts';
import type { Redactor } from '../../shared/redact/redactor.ts';
import { createRecordPorts } from '../recording/ports.ts';
import { type Logging, lambdaHandler } from '../runtime/chain.ts';
import { requireVariable } from '../runtime/variable.ts';
import { handleInteraction, type InteractionPorts } from './interaction.ts';

/** Slack waits three seconds for a response. */
const WRITE_TIMEOUT_MS = 1_000;
/** A rotated secret takes effect within minutes. A missing secret is cached too, so unsigned requests cannot flood Secrets Manager. */
const SECRET_TTL_MS = { there: 300_000, absent: 60_000 } as const;

const secrets = new Map<
  string,
  { readonly value: ReturnType<typeof slackSecretOf> | undefined; readonly until: number }
>();

/** The signing secret, cached and registered with the invocation's redactor. */
async function loadSigningSecret(environment: Environment, redactor: Redactor): Promise<string | undefined> {
  const id = requireVariable(environment, 'SLACK_SECRET_ID');
  const cacheKey = secretCacheKey(environment, id);
  let secret = secrets.get(cacheKey);
  if (!secret || secret.until <= systemClock.now()) {
    const read = await secretText(secretsManager(environment), id);
    secret = {
      value: read.found ? slackSecretOf(id, read.value) : undefined,
      until: systemClock.now() + SECRET_TTL_MS[read.found ? 'there' : 'absent'],
    };
    secrets.set(cacheKey, secret);
  }
  if (!secret.value) return undefined;
  redactor.register(secret.value.botToken, id);
  redactor.register(secret.value.signingSecret, id);
  return secret.value.signingSecret;
}

const createPorts = (environment: Environment, { log, redactor }: Logging): InteractionPorts => ({
  signingSecret: () => loadSigningSecret(environment, redactor),
  ...createRecordPorts(environment, log, WRITE_TIMEOUT_MS),
});

/** Clicks on Slack's cards, behind an HTTP API (payload format 2.0). */
export const handler = lambdaHandler(
  (event: APIGatewayProxyEventV2, context) => handleInteraction(createPorts(process.env, context), event),
  {
    statusCode: 503,
  },
);
