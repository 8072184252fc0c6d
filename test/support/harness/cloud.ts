/** The provider simulator on a manual clock. Reused by consecutive harnesses. */
import { generateKeyPairSync } from 'node:crypto';
import { vi } from 'vitest';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import { type ManualClock, manualClock } from '../ports/manual-clock.ts';
import { directFetch } from './direct-fetch.ts';

export interface ClockedCloud {
  readonly sim: Sim;
  /** Shared with the harness. `Date` follows it, so that GitHub tokens carry the same time. */
  readonly clock: ManualClock;
  /** A hanging request times out at once and advances the clock by its timeout. */
  readonly fetch: typeof fetch;
  /** Creates the timeout signal for `fetch`. */
  readonly deadline: (ms: number) => AbortSignal;
  /** PEM key of the GitHub App. */
  readonly privateKey: string;
  stop(): Promise<void>;
}

/** Later than every timestamp in the seed data. */
export const startTime = Date.UTC(2026, 1, 2, 8);

interface Pending {
  readonly url: URL;
  readonly method: string;
  readonly end: () => void;
}

/** How `fetch` reaches the simulator. `direct` is for the slow suite's long files: it never has two requests open at once. */
export type Transport = 'sockets' | 'direct';

/** Starts a cloud. Rejects when no port is free. */
export async function openCloud(transport: Transport = 'sockets'): Promise<ClockedCloud> {
  const clock = followedByDate(manualClock(startTime));
  const ends = new WeakMap<AbortSignal, () => void>();
  const pending = new Set<Pending>();

  function hung(method: string, path: string): void {
    const asked = [...pending].find((one) => one.method === method && one.url.pathname.endsWith(path));
    if (!asked) throw new Error(`the cloud left ${method} ${path} without an answer, and nobody waits for it`);
    asked.end();
  }

  function deadline(ms: number): AbortSignal {
    const controller = new AbortController();
    ends.set(controller.signal, () => {
      clock.advance(ms);
      controller.abort();
    });
    return controller.signal;
  }

  const send: typeof fetch = async (input, init = {}) => {
    const end = init.signal ? ends.get(init.signal) : undefined;
    const one: Pending = { url: new URL(String(input)), method: init.method ?? 'GET', end: end ?? (() => undefined) };
    pending.add(one);
    return (direct ?? fetch)(input, init).finally(() => pending.delete(one));
  };

  vi.useFakeTimers({ toFake: ['Date'], now: clock.now() });
  const sim = await startSim({ now: clock.now, hung });
  const direct = transport === 'direct' ? directFetch(sim) : undefined;
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2048,
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const stop = async () => {
    await sim.stop();
    vi.useRealTimers();
  };
  return { sim, clock, fetch: send, deadline, privateKey, stop };
}

function followedByDate(clock: ManualClock): ManualClock {
  const follow = <Given extends readonly unknown[], Out>(move: (...given: Given) => Out) =>
    ((...given) => {
      const out = move(...given);
      vi.setSystemTime(clock.now());
      return out;
    }) satisfies (...given: Given) => Out;
  return { ...clock, sleep: follow(clock.sleep), advance: follow(clock.advance), set: follow(clock.set) };
}
