import type { StateMachine } from '../../../shared/ports/state-machine.ts';
import { keepLogs } from './keep-logs.ts';

type Step = 'ask' | 'guard' | 'replan';

/** Sends a state's control message. It has a task token unless the approval request expired. */
export type SendState = (message: {
  readonly step: Step | 'expired';
  readonly run: string;
  readonly group: string;
  readonly token?: string;
  readonly entered?: string;
  readonly execution?: string;
}) => void;

export interface MemoryStateMachine {
  readonly machine: StateMachine;
  /** Executions that have not ended, by name, and the state each waits in. */
  readonly open: ReadonlyMap<string, string>;
  /** Pending task tokens and their expiry, epoch ms. */
  waiting(): readonly { readonly token: string; readonly name: string; readonly until: number }[];
  /** Every name ever started, in order. */
  readonly started: readonly string[];
  /** Fires due timeouts. An approval timeout notifies the controller; the others end the execution. */
  expire(): void;
  /** Aborts all executions. Their names stay used. */
  forget(): void;
  /** Takes a snapshot and returns a reusable restore function. */
  keep(): () => void;
  /** Simulates an emulator restart, which loses executions and frees their names. */
  restart(): void;
}

interface Waiting {
  readonly name: string;
  readonly step: Step;
  readonly until: number;
  readonly run: string;
  readonly group: string;
}

const day = 86_400;
const steps: ReadonlySet<unknown> = new Set(['ask', 'guard', 'replan']);

/** The approval flow in memory: states that wait for a token, and a choice after each. */
export function memoryStateMachine(send: SendState, now: () => number): MemoryStateMachine {
  const open = new Map<string, string>();
  const used = new Set<string>();
  const tokens = new Map<string, Waiting>();
  const started: string[] = [];
  let count = 0;

  /** Enters the next state. An unknown state ends the execution. */
  function enter(
    name: string,
    about: Pick<Waiting, 'run' | 'group'>,
    to: unknown,
    input: Readonly<Record<string, unknown>>,
  ): void {
    open.delete(name);
    const seconds = to === 'ask' ? input['expiresSeconds'] : day;
    if (!steps.has(to) || !Number.isInteger(seconds) || Number(seconds) < 1) return;
    const step = to as Step;
    const { run, group } = about;
    const token = `token-${++count}`;
    open.set(name, step);
    tokens.set(token, { name, step, run, group, until: now() + Number(seconds) * 1000 });
    send({
      step,
      token,
      entered: `${new Date(now()).toISOString()}#${String(count).padStart(6, '0')}`,
      execution: name,
      run,
      group,
    });
  }

  /** Takes a token whose state still waits. */
  function take(token: string): Waiting | undefined {
    const waiting = tokens.get(token);
    if (!waiting || waiting.until <= now()) return undefined;
    tokens.delete(token);
    return waiting;
  }

  const machine: StateMachine = {
    async start(name, input) {
      if (used.has(name)) return 'exists';
      used.add(name);
      started.push(name);
      enter(name, { run: String(input['run']), group: String(input['group']) }, input['enter'], input);
      return 'started';
    },
    async succeed(token, output) {
      const waiting = take(token);
      if (!waiting) return 'gone';
      enter(waiting.name, waiting, output['next'], output);
      return 'done';
    },
  };
  return {
    machine,
    open,
    waiting: () => [...tokens].map(([token, { name, until }]) => ({ token, name, until })),
    started,
    expire() {
      for (const [token, { name, step, run, group, until }] of [...tokens]) {
        if (until > now()) continue;
        tokens.delete(token);
        open.delete(name);
        if (step === 'ask') send({ step: 'expired', run, group });
      }
    },
    forget() {
      open.clear();
      tokens.clear();
    },
    keep() {
      const kept = { open: [...open], used: [...used], tokens: [...tokens], count };
      const logs = keepLogs(started);
      return () => {
        open.clear();
        used.clear();
        tokens.clear();
        for (const [name, step] of kept.open) open.set(name, step);
        for (const name of kept.used) used.add(name);
        for (const [token, waiting] of kept.tokens) tokens.set(token, waiting);
        logs();
        count = kept.count;
      };
    },
    restart() {
      open.clear();
      used.clear();
      tokens.clear();
    },
  };
}
