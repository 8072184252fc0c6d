/** The harness with a log of provider writes, each with its run and the table's state at the time. */

import { AsyncLocalStorage } from 'node:async_hooks';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { ProviderHttp, ProviderRequest } from '../../../shared/http/request.ts';
import { entryCodec } from '../../../shared/model/ledger/codec.ts';
import type { Entry } from '../../../shared/model/ledger/entry.ts';
import type { Op, OpRegistry } from '../../../shared/model/op/op.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { Item } from '../../../shared/ports/table.ts';
import { createHarness, type Harness, type HarnessOptions } from '../../support/harness/harness.ts';
import { storedRun } from '../../support/harness/stored-run.ts';
import { exampleRegistry, things } from '../../support/ports/example-op.ts';
import type { Queued } from '../../support/ports/memory-queues.ts';

/** A write that reached the provider. */
export interface Sent {
  readonly method: 'POST' | 'PATCH' | 'DELETE';
  /** The resource's name and id. A create has an id only if it succeeded. */
  readonly name: string;
  readonly id: string | undefined;
  readonly value: string | undefined;
  /** The previous value. */
  readonly from: string | undefined;
  /** Whether it took effect. */
  readonly done: boolean;
  /** The run at the time of the write. */
  readonly run: Run;
  readonly line: string;
  readonly at: number;
  /** The scope's lease at the time of the write. */
  readonly lease: Item | undefined;
  /** The number of earlier table writes. */
  readonly after: number;
  /** The resource's ledger entry at the time of the write. */
  readonly entry: Entry | undefined;
}

export interface ObservedHarness {
  readonly harness: Harness;
  readonly sent: Sent[];
  /** Ids of the resources that Lockkeeper created. */
  readonly ours: Set<string>;
  /** Every message that was ever delivered. */
  readonly delivered: Queued[];
  deliver(message: Queued): Promise<void>;
  /** Attributes provider writes during `work` to this message's run. */
  working<T>(message: Queued, work: () => Promise<T>): Promise<T>;
}

export const scopeOfRun = (run: Pick<Run, 'repository' | 'plan' | 'environment' | 'scope'>): string =>
  [run.repository.id, run.plan.name, run.environment, run.scope].map(encodeURIComponent).join('#');

/** The example op with all live values treated as sensitive, since any may be a secret from an older plan. */
const sensitiveOp: Op<never> = {
  ...(things as unknown as Op<never>),
  outputs: { ...things.outputs, value: { available: 'immediate', sensitive: true, about: 'Its value.' } },
  diff: (...given) =>
    (things as unknown as Op<never>).diff(...given).map((change) => ({
      ...change,
      fields: change.fields.map((field) =>
        field.before.state === 'literal' ? { ...field, before: { state: 'sensitive' } } : field,
      ),
    })),
};
/** The trailing dash keeps one id from containing another, which would interfere with masking. */
const thingId = (count: number): string => `id-${count}-`;
export const withSensitiveOp = (ops: OpRegistry): OpRegistry => ({
  ...ops,
  find: (adapter, op) => (exampleRegistry.find(adapter, op) ? (sensitiveOp as unknown as Op) : ops.find(adapter, op)),
});
const registry = withSensitiveOp(exampleRegistry);

/** Adds the sent value to an error, as many providers do. */
const echoed = ({ problem }: LockkeeperError, value = ''): LockkeeperError =>
  new LockkeeperError({ ...problem, message: `${problem.message} It was sent ${value}.`, details: { sent: value } });

const nameOf = (entry: Entry): string => entry.key.slice('thing:'.length);

/** Everything the scope has in its ledger. */
export const entriesIn = (harness: Harness, scope?: string): Entry[] =>
  harness.memory
    .items((item) => item.sk.startsWith('LEDGER#') && (scope === undefined || item.pk === `SCOPE#${scope}`))
    .flatMap((item) => (item['entries'] as unknown[]).map(entryCodec.decode));

export function createObservedHarness(
  parts: HarnessOptions = {},
  mode: 'local' | 'installation' = 'installation',
): ObservedHarness {
  const working = new AsyncLocalStorage<Queued>();
  const sent: Sent[] = [];
  const ours = new Set<string>();
  const delivered: Queued[] = [];
  const watched: ProviderHttp = {
    send: (request) => (request.method === 'GET' ? harness.provider.http.send(request) : write(request)),
  };
  const harness: Harness = createHarness(mode, { provider: watched, registry, thingId, ...parts });

  async function write<T>(request: ProviderRequest<T>): Promise<T> {
    const { message } = working.getStore() as Queued & { message: { run: string; line?: string } };
    const run = storedRun(harness.memory.peek(`RUN#${message.run}`, 'META'));
    const scope = scopeOfRun(run);
    const body = request.body as { name?: string; value?: string; place?: string } | undefined;
    const id = request.path.split('/')[1];
    const name = body?.name ?? thingById(harness, id)?.name ?? '?';
    const before = thingById(harness, id) ?? harness.provider.find(name);
    const seen = {
      method: request.method as Sent['method'],
      name,
      value: body?.value,
      from: before?.value,
      run,
      line: message.line ?? '(settle)',
      at: harness.clock.now(),
      lease: harness.memory.peek(`SCOPE#${scope}`, 'LEASE'),
      after: harness.memory.writes.length,
      entry: entriesIn(harness, scope).find((entry) => nameOf(entry) === name),
    };
    try {
      return await harness.provider.http.send(request);
    } catch (error) {
      throw error instanceof LockkeeperError && error.code === 'PROVIDER_INVALID' ? echoed(error, body?.value) : error;
    } finally {
      const after = id === undefined ? harness.provider.find(name) : thingById(harness, id);
      const done =
        request.method === 'POST'
          ? before === undefined && after !== undefined
          : request.method === 'DELETE'
            ? after === undefined
            : before !== undefined;
      if (request.method === 'POST' && done && after) ours.add(after.id);
      sent.push({ ...seen, id: id ?? (done ? after?.id : undefined), done });
    }
  }

  return {
    harness,
    sent,
    ours,
    delivered,
    deliver(message) {
      delivered.push(message);
      return working.run(message, () => harness.deliver(message));
    },
    working: (message, work) => working.run(message, work),
  };
}

export const thingById = (harness: Harness, id: string | undefined) =>
  harness.provider.things().find((one) => one.id === id);
