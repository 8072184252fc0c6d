import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { type Environment, secretCacheKey, secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { readSecret } from '../../shared/platform/secrets/secrets-manager.ts';
import type { Redactor } from '../../shared/redact/redactor.ts';
import { createRecordPorts } from '../recording/ports.ts';
import { allowList } from '../runtime/allow-list.ts';
import { type Logging, lambdaHandler } from '../runtime/chain.ts';
import { requireVariable } from '../runtime/variable.ts';
import { type WebhookPorts, webhook } from './webhook.ts';

/** Two attempts fit within GitHub's ten-second webhook timeout. */
const WRITE_TIMEOUT_MS = 3_000;
/** Lambda reuses a process for hours. A rotated secret takes effect after this long at most. */
const SECRET_TTL_MS = 300_000;
/** A rejected signature often means a new secret: GitHub pings a new App's webhook before `setup` can store its secret. */
const TTL_AFTER_REJECTION_MS = 3_000;

const secrets = new Map<string, { readonly value: string; until: number }>();

/** The webhook secret, cached and registered with the invocation's redactor. */
async function loadSecret(environment: Environment, redactor: Redactor): Promise<string> {
  const id = requireVariable(environment, 'WEBHOOK_SECRET_ID');
  const cacheKey = secretCacheKey(environment, id);
  let secret = secrets.get(cacheKey);
  if (!secret || secret.until <= systemClock.now()) {
    secret = { value: await readSecret(secretsManager(environment), id), until: systemClock.now() + SECRET_TTL_MS };
    secrets.set(cacheKey, secret);
  }
  redactor.register(secret.value, id);
  return secret.value;
}

function createPorts(environment: Environment, { log, redactor }: Logging): WebhookPorts {
  return {
    secret: () => loadSecret(environment, redactor),
    allows: allowList(environment['REPOSITORIES'] ?? ''),
    ...createRecordPorts(environment, log, WRITE_TIMEOUT_MS),
  };
}

/** GitHub's webhooks, behind an HTTP API (payload format 2.0). */
export const handler = lambdaHandler(
  async (event: APIGatewayProxyEventV2, context) => {
    const response = await webhook(createPorts(process.env, context))(event, context);
    if (response.statusCode === 401)
      for (const secret of secrets.values())
        secret.until = Math.min(secret.until, systemClock.now() + TTL_AFTER_REJECTION_MS);
    return response;
  },
  { statusCode: 503 },
);
