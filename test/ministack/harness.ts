/** Attaches the e2e harness to a deployment on a LocalStack-compatible endpoint. */

import { setTimeout } from 'node:timers/promises';
import { webhookAddress } from '../../functions/cli/backends/remote/webhook-address.ts';
import { attachHarness, type InstallationHarness, isPausedOrDone } from '../../functions/demo/harness/harness.ts';
import { until } from '../../functions/demo/harness/until.ts';
import type { Emulator } from '../../infra/local/emulator.ts';
import type { Sim } from '../../infra/simulator/sim.ts';
import { unsent } from '../../shared/reporting/publish/outbox/outbox.ts';
import type { Deployed } from './cdk.ts';
import type { Clients } from './clients.ts';
import { type Endpoint, variablesOf } from './endpoint.ts';
import { type DeployedFunction, invoke } from './functions.ts';
import { depthsOf, queueOutputs } from './queues.ts';

export interface DeployedParts {
  readonly endpoint: Endpoint;
  readonly clients: Clients;
  readonly deployed: Deployed;
  readonly functions: readonly DeployedFunction[];
  readonly sim: Sim;
}

export function deployedHarness(parts: DeployedParts): InstallationHarness {
  const harness = attachHarness(
    { emulator: emulatorOf(parts), sim: parts.sim, template: parts.deployed.template },
    parts.clients,
  );
  return {
    ...harness,
    webhookUrl: webhookAddress(harness.webhookUrl, parts.endpoint.url),
    async runOf(...query) {
      const run = await harness.runOf(...query);
      if (!isPausedOrDone(run)) return run;
      // The run has yet to release its lease, and the outbox may have deferred its comment or check.
      await harness.emulator.idle();
      const isSent = async () => (await harness.table.list({ index: 'due', partition: unsent })).length === 0;
      await until('the outbox to be empty', async () => (await isSent()) || undefined);
      return run;
    },
  };
}

/** Implements the emulator's interface for a deployment. Emulator-only operations throw. */
function emulatorOf({ endpoint, clients, deployed, functions }: DeployedParts): Emulator {
  const byEntry = (entry: string): DeployedFunction => {
    const found = functions.find((one) => one.entry === entry);
    if (!found) throw new Error(`there is no deployed function ${entry}`);
    return found;
  };
  const never = (): never => {
    throw new Error('only the local emulator supports this operation');
  };
  const services = ['DYNAMODB', 'S3', 'SQS', 'SECRETS_MANAGER', 'EVENTBRIDGE', 'SFN'];
  return {
    environment: {
      ...variablesOf(endpoint),
      ...Object.fromEntries(services.map((service) => [`AWS_ENDPOINT_URL_${service}`, endpoint.url])),
    },
    httpUrl: endpoint.url,
    outputs: deployed.outputs,
    functionEnvironment: (entry) => ({ ...byEntry(entry).environment }),
    invoke: (entry, event) => invoke(clients.lambda, byEntry(entry).name, event),
    fire: () => void invoke(clients.lambda, byEntry('schedule').name, {}).catch(() => undefined),
    queueDepths: () => depthsOf(clients.sqs, deployed.outputs),
    idle: async ({ withinMs = 300_000 } = {}) => {
      let busy: string[] = [];
      let emptyPolls = 0;
      const isEmpty = async (): Promise<true | undefined> => {
        const depths = await depthsOf(clients.sqs, deployed.outputs);
        busy = [queueOutputs.control, queueOutputs.lines].filter(
          (name) => (depths[name]?.visible ?? 0) + (depths[name]?.inFlight ?? 0) > 0,
        );
        // The queues are not read at the same instant, so one poll can miss work that passes from one to the other.
        emptyPolls = busy.length === 0 ? emptyPolls + 1 : 0;
        return emptyPolls >= 3 || undefined;
      };
      await until(() => `${busy.join(' and ')} to be empty`, isEmpty, withinMs);
    },
    // The endpoint does not count requests. Request budgets are tested on the local emulator.
    counts: async () => ({ functions: {}, pollers: {} }),
    // Nor does it report how it judged them.
    grants: never,
    judged: () => [],
    transitions: () => 0,
    resetCounts: async () => undefined,
    buildPids: () => [],
    pid: () => undefined,
    skipsWaits: false,
    // The clock is real, so nothing can be skipped. The pause limits how often waits poll the endpoint.
    nextDue: () => setTimeout(75, undefined),
    initialize: never,
    events: never,
    physical: never,
    stop: async () => undefined,
  };
}
