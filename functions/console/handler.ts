import { z } from 'zod';
import { tryParseJson } from '../../shared/json/json-value.ts';
import { type Environment, secretCacheKey, secretsManager } from '../../shared/platform/aws/aws-clients.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { GITHUB_API_URL } from '../../shared/platform/github/code-host.ts';
import { readSecret } from '../../shared/platform/secrets/secrets-manager.ts';
import { allowList } from '../runtime/allow-list.ts';
import { type Logging, lambdaHandler } from '../runtime/chain.ts';
import { createBasePorts, createObjects } from '../runtime/ports.ts';
import { requireVariable } from '../runtime/variable.ts';
import { createSummaryCache } from '../web-app/views/summary-cache.ts';
import { loadAssets } from './assets.ts';
import { createExpiring } from './expiring.ts';
import type { ConsolePorts } from './ports.ts';
import { toResult } from './reply.ts';
import { type ConsoleEvent, handleRequest } from './request.ts';

/** A new client secret or session key takes effect within this time. */
const secretAgeMs = 60_000;

const consoleSecret = z.object({
  clientId: z.string().min(1),
  clientSecret: z.string().min(1),
  sessionKey: z.string().regex(/^[0-9a-f]{64}$/),
});

/** By installation, because the local emulator runs several in one process. */
const kept = new Map<string, Pick<ConsolePorts, 'memory' | 'summaries'>>();

function createPorts(environment: Environment, logging: Logging): ConsolePorts {
  const { redactor } = logging;
  const id = requireVariable(environment, 'CONSOLE_SECRET_ID');
  const key = secretCacheKey(environment, id);
  const state = kept.get(key) ?? { memory: createExpiring(systemClock), summaries: createSummaryCache() };
  kept.set(key, state);
  return {
    ...createBasePorts(environment, logging),
    ...state,
    objects: createObjects(environment),
    url: requireVariable(environment, 'CONSOLE_URL'),
    flags: {
      reader: { channel: 'console', hasConsole: true },
      installation: requireVariable(environment, 'STACK_NAME'),
      sim: false,
      local: false,
      stateDir: '.lockkeeper',
    },
    serves: allowList(environment['REPOSITORIES'] ?? ''),
    github: {
      baseUrl: environment['GITHUB_API_URL'] || GITHUB_API_URL,
      clock: systemClock,
      redact: redactor.mask,
      timeoutMs: 5_000,
    },
    assets: loadAssets,
    async secrets() {
      const text = await state.memory.remember('secret', secretAgeMs, () =>
        readSecret(secretsManager(environment), id),
      );
      const { data } = consoleSecret.safeParse(tryParseJson(text));
      for (const value of data ? [data.clientSecret, data.sessionKey] : []) redactor.register(value, id);
      return data && { ...data, sessionKey: Buffer.from(data.sessionKey, 'hex') };
    },
  };
}

/** The web console, behind an HTTP API of its own. */
export const handler = lambdaHandler(
  (event: ConsoleEvent, context) => handleRequest(createPorts(process.env, context), event),
  toResult({ status: 503 }),
);
