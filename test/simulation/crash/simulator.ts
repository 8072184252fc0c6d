/** The crash simulator: the real handlers on the in-memory harness, with every port call held at a gate. Fully deterministic. */

import type { APIGatewayProxyEventV2, APIGatewayProxyStructuredResultV2, SQSBatchResponse } from 'aws-lambda';
import type { Requeue } from '../../../functions/runtime/queue-job.ts';
import { deliveryHeaders } from '../../../infra/simulator/github/deliver.ts';
import { type Press, type Pressed, pressed, signed } from '../../../infra/simulator/slack/press.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { deployedTiming } from '../../support/harness/cloud-harness.ts';
import { handlersOf, webhookSecret } from '../../support/harness/handlers.ts';
import type { Harness, HarnessOptions } from '../../support/harness/harness.ts';
import { recordOf } from '../../support/harness/poller.ts';
import { decisionIn, eventOf, signingSecret } from '../../support/harness/slack.ts';
import { type ReceivedMessage, retryOrDeadLetter } from '../../support/ports/redelivery.ts';
import { countedKeys } from '../../support/ports/test-keys.ts';
import { createObservedHarness } from '../property/observed-harness.ts';
import { always } from '../property/oracles/always.ts';
import type { Observations } from '../property/state.ts';
import { type Call, type Fault, isWriteToProvider, nameOf, openGate } from './gate.ts';
import type { Hook } from './hooks.ts';
import { isIdle } from './idle.ts';
import { unexpectedErrors } from './unexpected-errors.ts';
import { type Worker, workerOf } from './worker.ts';

/** A custom `provider` is not observed; the caller must check its writes. */
export interface SimulatorOptions extends Omit<HarnessOptions, 'fates' | 'skewed'> {
  /** Default: `deployed`. */
  readonly mode?: 'local' | 'installation';
}

export interface Simulator extends Observations {
  readonly harness: Harness;
  /** Every call in order, with any injected fault. */
  readonly trace: { readonly call: Call; readonly fault: Fault | undefined; readonly what: string }[];
  /** Chooses a fault for calls that the test does not step through manually. */
  fate: (call: Call, number: number) => Fault | undefined;
  /** Matching messages are delayed until nothing else can run. */
  hold: ((mail: ReceivedMessage) => boolean) | undefined;
  /** Writes protected only by a deadline, in addition to provider writes. */
  guardedByTime: (call: Call) => boolean;
  /** Runs while a function is stalled by the `overtaken` fault. */
  meanwhile: (() => Promise<void>) | undefined;
  /** Resources deleted by hand. Their entries may remain if no plan declares them. */
  readonly removed: Set<string>;
  /** Duration of each delivery in ms. Default: 0. */
  pace: number;
  /** How far the clock of the next function is off, ms. */
  skew: () => number;
  /** Starts a webhook. Unless it gets a 202, it is redelivered with the same id once the system is idle. */
  send(hook: Hook): Promise<Worker>;
  /** Sends a webhook and runs its handler to completion. */
  hook(hook: Hook): Promise<void>;
  /** Captures a button's payload from the newest card, so that it can be clicked after the card has changed. */
  button(press: Press): Pressed;
  /** Clicks a button on the newest card, or a captured one. Failed clicks are retried. */
  click(press: Press | Pressed): Promise<void>;
  /** Sends an arbitrary Slack payload. */
  interact(payload: object, what?: string): Promise<void>;
  /** Starts the next matching message's worker, paused before its first call. @throws Error if none matches. */
  take(match?: (mail: ReceivedMessage) => boolean): Promise<Worker>;
  /** Starts a random due message. */
  takeAny(below: (count: number) => number): Promise<Worker>;
  /** The schedule fires: `tick` every few minutes, `night` once a day. */
  schedule(which?: 'tick' | 'night'): Promise<Worker>;
  /** Puts a copy of a message into its queue. */
  redeliver(mail: ReceivedMessage, seconds?: number): void;
  /** Delivers all messages and resumes stalled workers until nothing is left. */
  quiet(): Promise<void>;
  /** Drains the queues and runs the schedule repeatedly, as an installation would over a few hours. */
  runUntilIdle(): Promise<void>;
  /** Each violation starts with its invariant (`I9: …`), or `thrown: …` for an unexpected error. */
  violations(): string[];
  /** How many second applies, destroys and redeliveries the final checks covered. */
  readonly ends: { I3: number; I8: number; I10: number };
  /** Every message that was ever delivered. */
  readonly delivered: ReceivedMessage[];
  /** Resends every webhook and click, and returns the count. */
  resend(): Promise<number>;
}

/** The SQS visibility timeout in seconds, as in the template. */
const hidden = (6 * deployedTiming.functionTimeout) / 1000;

/** Turns a livelock into an I11 violation. */
const maxDeliveries = 500;
const mostSweeps = 12;

export function openSimulator({ mode = 'installation', ...parts }: SimulatorOptions = {}): Simulator {
  const gate = openGate();
  const house = createObservedHarness(
    { timing: deployedTiming, keys: countedKeys(), ...parts, fates: gate.fates, skewed: () => simulator.skew() },
    mode,
  );
  const { harness } = house;
  const { clock, queues } = harness;
  const handlers = handlersOf(harness);
  const stalled: Worker[] = [];
  /** Events to redeliver because they got no successful response. */
  const unanswered: (() => Promise<Worker>)[] = [];
  const resends: (() => Promise<Worker>)[] = [];
  let deliveries = 0;
  let hooks = 0;
  let records = 0;

  /** Starts a function and waits for its first call or its end. */
  async function start(
    what: string,
    work: () => Promise<unknown>,
    { ended, died }: { ended: (answer: unknown) => void; died: () => void },
  ): Promise<Worker> {
    const before = gate.count();
    let over = false;
    let dead = false;
    const end = (answer: unknown): void => {
      over = true;
      if (!dead) ended(answer);
    };
    void work().then(end, end);
    while (!over && gate.count() === before) await new Promise((resolve) => setImmediate(resolve));
    const visitor =
      gate.count() === before ? { number: -1, stalled: [], let: () => undefined, die: () => undefined } : gate.newest();
    const worker = workerOf(what, visitor, () => over, {
      fate: (call) => simulator.fate(call, simulator.trace.length),
      hasLeft: (call) => isWriteToProvider(call) || simulator.guardedByTime(call),
      saw: (call, fault) => void simulator.trace.push({ call, fault, what }),
      died() {
        dead = true;
        died();
      },
      async paused(how) {
        stalled.push(worker);
        // The sender times out and redelivers the message or event.
        died();
        if (how !== 'overtaken') return;
        const own = /"run":"(\w+)"/.exec(what)?.[1];
        simulator.hold = ({ message }) => 'run' in message && message.run === own;
        await simulator.meanwhile?.();
      },
    });
    while (!over && visitor.stalled.length === 0) await new Promise((resolve) => setImmediate(resolve));
    return worker;
  }

  async function work(mail: ReceivedMessage): Promise<Worker> {
    deliveries += 1;
    clock.advance(simulator.pace);
    simulator.delivered.push(mail);
    const received = (mail.received ?? 0) + 1;
    const takenAt = clock.now();
    let away: number | undefined;
    const requeue: Requeue = async (_record, seconds) => {
      away = seconds;
    };
    const record = recordOf(mail, received, `m-${++records}`);
    let settled = false;
    return start(
      `${mail.dead ? 'dead letter' : mail.queue} ${JSON.stringify(mail.message)}`,
      () => house.working(mail, () => handlers.message(mail, record, requeue)),
      {
        ended(answer) {
          if (settled) return;
          settled = true;
          const failed =
            answer instanceof Error || ((answer as SQSBatchResponse | undefined)?.batchItemFailures ?? []).length > 0;
          if (!failed) return;
          clock.advance(1); // Even an immediate retry takes time.
          retryOrDeadLetter(queues, mail, received, away ?? hidden);
        },
        died() {
          if (settled) return;
          settled = true;
          retryOrDeadLetter(queues, mail, received, hidden - (clock.now() - takenAt) / 1000);
        },
      },
    );
  }

  /** Sends an external event, and redelivers it until it succeeds. */
  async function event(
    what: string,
    request: () => APIGatewayProxyEventV2,
    handle: (event: APIGatewayProxyEventV2) => Promise<APIGatewayProxyStructuredResultV2>,
  ) {
    let settled = false;
    const again = (): void => {
      if (!settled) unanswered.push(() => event(what, request, handle));
      settled = true;
    };
    const sent = request();
    resends.push(() => event(what, () => sent, handle));
    return start(what, () => handle(sent), {
      ended(answer) {
        const status = (answer as { statusCode?: number }).statusCode ?? 500;
        if (status >= 500) again();
        settled = true;
      },
      died: again,
    });
  }

  /** A failed scheduled event is not retried; the next one takes its place. */
  const scheduled = (which: 'tick' | 'night' = 'tick'): Promise<Worker> =>
    start(`schedule ${which}`, () => handlers.schedule(which), { ended: () => undefined, died: () => undefined });

  const isAtRest = (): boolean =>
    queues.nextAt() === undefined && stalled.length === 0 && unanswered.length === 0 && isIdle(harness);

  const simulator: Simulator = {
    ...house,
    plan: { length: 30 } as unknown as readonly unknown[],
    answers: [],
    moved: new Set(),
    removed: new Set(),
    ambiguous: new Set(),
    trace: [],
    delivered: [],
    ends: { I3: 0, I8: 0, I10: 0 },
    get deliveries() {
      return deliveries;
    },
    fate: () => undefined,
    hold: undefined,
    meanwhile: undefined,
    pace: 0,
    guardedByTime: () => false,
    skew: () => 0,
    async send({ event: name, payload }) {
      const id = `delivery-${++hooks}`;
      const body = JSON.stringify(payload);
      const headers = deliveryHeaders(name, body, webhookSecret, id);
      return event(
        `webhook ${name} ${id}`,
        () => ({ headers, body, isBase64Encoded: false }) as unknown as APIGatewayProxyEventV2,
        handlers.webhook,
      );
    },
    async hook(hook) {
      await (await simulator.send(hook)).run();
    },
    button: (press) => pressed(harness.slack.state, press),
    async click(press) {
      const payload = 'actions' in press ? press : simulator.button(press);
      const answer = decisionIn(payload);
      const item = harness.memory.peek(`RUN#${answer.run}`, 'META');
      const run = item && decodeRun(item);
      const inTime = run?.phase === 'awaiting' && run.approval.request?.q === answer.q;
      simulator.answers.push({ ...answer, inTime, at: clock.now() });
      await simulator.interact(payload, `click ${answer.verdict}`);
    },
    async interact(payload, what = 'click') {
      const worker = await event(what, () => eventOf(signed(payload, signingSecret, clock.now())), handlers.click);
      await worker.run();
    },
    async resend() {
      const sent = resends.slice();
      for (const again of sent) await (await again()).run();
      return sent.length;
    },
    async take(match = () => true) {
      const fitting = (queues.waiting() as readonly ReceivedMessage[]).filter(match);
      if (fitting.length === 0) throw new Error(`no message fits, of ${JSON.stringify(queues.waiting())}`);
      const first = fitting.reduce((one, other) => (other.at < one.at ? other : one));
      if (first.at > clock.now()) clock.set(first.at);
      const ready = queues.waiting().filter((one) => one.at <= clock.now());
      return work(queues.takeAt(ready.indexOf(first)) as ReceivedMessage);
    },
    async takeAny(below) {
      const ready = queues.waiting().filter(({ at }) => at <= clock.now()).length;
      return work(queues.takeAt(below(ready)) as ReceivedMessage);
    },
    schedule: scheduled,
    redeliver: (mail, seconds = 0) => queues.deliver(mail, seconds),
    async quiet() {
      for (let count = 0; ; count += 1) {
        if (count > maxDeliveries)
          throw new Error(
            `I11: the queues are not empty after ${maxDeliveries} deliveries: ${JSON.stringify(queues.waiting().slice(0, 3))}`,
          );
        if (queues.waiting().some((mail) => !simulator.hold?.(mail)))
          await (await simulator.take((mail) => !simulator.hold?.(mail))).run();
        else if (stalled.length > 0) {
          // Expire every lease, even with maximum clock skew.
          clock.advance(deployedTiming.leaseTtl + 3 * deployedTiming.skew);
          await stalled.shift()?.run();
        } else if (simulator.hold) simulator.hold = undefined;
        else if (unanswered.length > 0) await (await unanswered.shift()?.())?.run();
        else return;
      }
    },
    async runUntilIdle() {
      await simulator.quiet();
      for (let times = 0; times < mostSweeps && (times === 0 || !isAtRest()); times += 1) {
        clock.advance(15 * 60_000);
        harness.states.expire();
        await (await scheduled('tick')).run();
        await simulator.quiet();
      }
    },
    violations: () => [...unexpectedErrors(harness), ...always.flatMap((oracle) => oracle(simulator))],
  };
  return simulator;
}

export const stepText = ({ call, fault, what }: Simulator['trace'][number], number: number): string =>
  `${String(number).padStart(4, '0')} function ${call.worker} (${what.slice(0, 60)}) ${nameOf(call)} ${call.about.slice(0, 120)}${fault ? `  <- ${fault}` : ''}`;
