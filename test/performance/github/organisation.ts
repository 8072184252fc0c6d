/** The real handlers and GitHub client against the GitHub simulator, with many repositories and a simulated clock. */

import { generateKeyPairSync } from 'node:crypto';
import type { APIGatewayProxyEventV2 } from 'aws-lambda';
import { deliveryHeaders } from '../../../infra/simulator/github/deliver.ts';
import type { Repository } from '../../../infra/simulator/github/state.ts';
import type { Webhook } from '../../../infra/simulator/github/webhook.ts';
import { demoSeed } from '../../../infra/simulator/registry/state.ts';
import { demo } from '../../../infra/simulator/seed.ts';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { githubCodeHost } from '../../../shared/platform/github/code-host.ts';
import { handlersOf, webhookSecret } from '../../support/harness/handlers.ts';
import { createHarness, type Harness } from '../../support/harness/harness.ts';
import { createPoller } from '../../support/harness/poller.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import { manualClock } from '../../support/ports/manual-clock.ts';

export interface Organisation {
  readonly sim: Sim;
  readonly harness: Harness;
  /** The `owner/name` of each repository. */
  readonly names: readonly string[];
  send(hook: Webhook): Promise<void>;
  /** Delivers the messages that are due by `moment` (epoch ms), and sets the clock to it. */
  until(moment: number): Promise<void>;
  schedule(which: 'tick' | 'night'): Promise<void>;
  runs(): Run[];
}

export interface OrganisationOptions {
  /** The files on each repository's default branch. */
  readonly repositories: readonly Readonly<Record<string, string>>[];
  /** Gives every invocation a new GitHub client, as in a process that has just started. */
  readonly cold?: boolean;
}

const timing = { leaseTtl: 900_000, skew: 30_000, functionTimeout: 100_000, storeTimeout: 5_000, httpTimeout: 30_000 };

const { privateKey } = generateKeyPairSync('rsa', {
  modulusLength: 2048,
  privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  publicKeyEncoding: { type: 'spki', format: 'pem' },
});

export const planWith = (key: string, value: string): string =>
  JSON.stringify({ version: 1, changes: [{ id: 'one', adapter: 'example', op: 'things', things: { [key]: value } }] });

export async function withOrganisation<T>(
  { repositories, cold }: OrganisationOptions,
  work: (organisation: Organisation) => Promise<T>,
): Promise<T> {
  const clock = manualClock(Date.UTC(2026, 1, 2, 8));
  const state = demoSeed();
  const [template] = state.github.repositories.splice(0) as [Repository];
  for (const [at, files] of repositories.entries()) {
    const repository = { ...structuredClone(template), id: template.id + at, name: `service-${at}` };
    Object.assign(repository.commits[demo.mainCommit]?.files ?? {}, files);
    state.github.repositories.push(repository);
  }
  const sim = await startSim({ state, now: clock.now });
  const connect = () =>
    githubCodeHost({ baseUrl: sim.urls.github, credentials: { appId: state.github.app.id, privateKey }, clock });
  const warm = connect();
  const overridePorts = () => ({ codeHost: cold ? connect() : warm });
  const harness: Harness = createHarness('installation', {
    clock,
    timing,
    overridePorts,
    deliver: (mail) => poller.deliver(mail),
  });
  const handlers = handlersOf(harness, { allows: () => true });
  const poller = createPoller(harness.queues, clock, handlers.jobs, 600);
  let deliveries = 0;
  const organisation: Organisation = {
    sim,
    harness,
    names: state.github.repositories.map(({ owner, name }) => `${owner}/${name}`),
    async send({ event, payload }) {
      const body = JSON.stringify(payload);
      const headers = deliveryHeaders(event, body, webhookSecret, `delivery-${++deliveries}`);
      await handlers.webhook({ headers, body, isBase64Encoded: false } as unknown as APIGatewayProxyEventV2);
    },
    async until(moment) {
      for (let next = harness.queues.nextAt(); next !== undefined && next <= moment; next = harness.queues.nextAt()) {
        clock.set(Math.max(clock.now(), next));
        const mail = harness.queues.take();
        if (mail) await poller.deliver(mail);
      }
      clock.set(Math.max(clock.now(), moment));
    },
    schedule: async (which) => void (await handlers.schedule(which, clock.now())),
    runs() {
      const made = harness.memory.writes.filter(
        ({ applied, change }) => applied && 'put' in change && change.put['item'] === 'run',
      );
      return made.map(({ key }) => storedRun(harness.memory.peek(key.pk, key.sk)));
    },
  };
  // The library that signs the App's requests reads Date.now.
  const realNow = Date.now;
  Date.now = clock.now;
  try {
    return await work(organisation);
  } finally {
    Date.now = realNow;
    await sim.stop();
  }
}

/** Requests that the App signs itself. They do not count against the installation's limits. */
export const isAppRequest = ({ path }: { readonly path: string }): boolean =>
  path.startsWith('/app/') || path.endsWith('/installation');
