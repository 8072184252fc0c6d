import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { controlMessage } from '../../events/control/control-message.ts';
import type { StateMachine } from '../../shared/ports/state-machine.ts';
import { testGuarantee, type Unkept } from './guarantees.ts';

export interface StateMachineUnderTest {
  readonly machine: StateMachine;
  /** The same flow with approval check and replan limited to `workSeconds`. */
  readonly impatient: StateMachine;
  readonly workSeconds: number;
  /** Takes the next message that a state has sent; waits for it, within a bound. */
  sent(): Promise<unknown>;
  /** The group id of the last received message. */
  group(): string | undefined;
  /** Drains the remaining messages. */
  left(): Promise<unknown[]>;
  /** Waits until the execution has ended and its messages are available. */
  ended(name: string): Promise<void>;
  /** Performs the next matching request but drops its response. */
  loseNext(method: 'start' | 'succeed'): void;
  /** Advances a simulated clock, if there is one. */
  pass(seconds: number): void;
  stop(): Promise<void>;
}

/** Guarantees that some implementations lack. */
export type MachinePromise =
  | 'task messages are grouped by repository'
  | 'only an undecided approval request times out, which notifies the controller and invalidates its token'
  | 'an approval request without a timeout ends the execution'
  | 'only one of two concurrent token completions succeeds';

/** What every implementation of the StateMachine port must do with the approval flow behind it (P7). */
export function stateMachineContract(
  name: string,
  start: () => Promise<StateMachineUnderTest>,
  unkept: Unkept<MachinePromise> = {},
): void {
  describe(`the state machine on ${name}`, () => {
    let under: StateMachineUnderTest;
    let count = 0;
    const stamp = Date.now().toString(36);

    beforeAll(async () => {
      under = await start();
    });
    afterAll(() => under?.stop());

    /** A unique run with its execution name and input. */
    function fresh(expiresSeconds = 3600) {
      const run = `run-${stamp}-${++count}`;
      return { run, name: `${run}-1`, input: (enter: string) => ({ enter, run, group: '4711', expiresSeconds }) };
    }

    /** Receives the next message and checks its run, execution and step. */
    async function woken(
      { run, name }: ReturnType<typeof fresh>,
      step: string,
    ): Promise<{ token: string; entered: string }> {
      const message = controlMessage.parse(await under.sent());
      expect(message).toEqual({
        format: 2,
        run,
        group: '4711',
        step,
        token: expect.any(String),
        entered: expect.any(String),
        execution: name,
      });
      const { token = '', entered = '' } = message as { token?: string; entered?: string };
      return { token, entered };
    }

    /** Asserts that the execution ended without further messages. */
    async function over({ name }: ReturnType<typeof fresh>): Promise<void> {
      await under.ended(name);
      expect(await under.left()).toEqual([]);
    }

    const finish = async (one: ReturnType<typeof fresh>, token: string): Promise<void> => {
      expect(await under.machine.succeed(token, { next: 'done' })).toBe('done');
      await over(one);
    };

    test('completes after approval, replanning and a second approval', async () => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      const steps = ['ask', 'guard', 'replan', 'ask', 'guard', 'done'];
      for (const [index, step] of steps.slice(0, -1).entries()) {
        const { token } = await woken(one, step);
        expect(await under.machine.succeed(token, { next: steps[index + 1], expiresSeconds: 3600 })).toBe('done');
      }
      await over(one);
    });

    test.each(['guard', 'replan'])('an execution may enter at %s', async (enter) => {
      const one = fresh();
      await under.machine.start(one.name, one.input(enter));
      await finish(one, (await woken(one, enter)).token);
    });

    test('an unknown entry step ends the execution and uses up its name', async () => {
      const one = fresh();
      expect(await under.machine.start(one.name, one.input('sideways'))).toBe('started');
      await over(one);
      expect(await under.machine.start(one.name, one.input('ask'))).toBe('exists');
      expect(await under.left()).toEqual([]);
    });

    test('a name starts one execution, whatever the input is the second time', async () => {
      const one = fresh();
      expect(await under.machine.start(one.name, one.input('ask'))).toBe('started');
      const { token } = await woken(one, 'ask');
      expect(await under.machine.start(one.name, one.input('guard'))).toBe('exists');
      await finish(one, token);
    });

    test('one of 10 concurrent starts with the same name succeeds', async () => {
      const one = fresh();
      const answers = await Promise.all(
        Array.from({ length: 10 }, () => under.machine.start(one.name, one.input('ask'))),
      );
      expect(answers).toContain('started');
      await finish(one, (await woken(one, 'ask')).token);
    });

    test('completing a token again returns gone and has no effect', async () => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      const { token } = await woken(one, 'ask');
      expect(await under.machine.succeed(token, { next: 'guard' })).toBe('done');
      const next = await woken(one, 'guard');
      expect(await under.machine.succeed(token, { next: 'done' })).toBe('gone');
      await finish(one, next.token);
    });

    const completedTwiceAtOnce = async (): Promise<string[]> => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      const { token } = await woken(one, 'ask');
      const answers = await Promise.all([
        under.machine.succeed(token, { next: 'guard' }),
        under.machine.succeed(token, { next: 'guard' }),
      ]);
      await finish(one, (await woken(one, 'guard')).token);
      return answers.sort();
    };
    testGuarantee(unkept, 'only one of two concurrent token completions succeeds', {
      kept: async () => expect(await completedTwiceAtOnce()).toEqual(['done', 'gone']),
      instead: async () => expect(await completedTwiceAtOnce()).toContain('done'),
    });

    const groupOfQuestion = async (): Promise<string | undefined> => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      const { token } = await woken(one, 'ask');
      const group = under.group();
      await finish(one, token);
      return group;
    };
    testGuarantee(unkept, 'task messages are grouped by repository', {
      kept: async () => expect(await groupOfQuestion()).toBe('4711'),
      instead: async () => expect(await groupOfQuestion()).toBeUndefined(),
    });

    test('an unknown token is gone', async () => {
      expect(await under.machine.succeed('no token at all', { next: 'done' })).toBe('gone');
    });

    test('an execution that has ended keeps its name', async () => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      await finish(one, (await woken(one, 'ask')).token);
      expect(await under.machine.start(one.name, one.input('ask'))).toBe('exists');
      expect(await under.left()).toEqual([]);
    });

    describe('a lost response', () => {
      const heard = (asked: Promise<unknown>): Promise<unknown> => asked.catch((error: { code: string }) => error.code);

      test('to a start leaves exactly one execution', async () => {
        const one = fresh();
        under.loseNext('start');
        expect(['started', 'exists', 'STORE_UNREACHABLE']).toContain(
          await heard(under.machine.start(one.name, one.input('ask'))),
        );
        const { token } = await woken(one, 'ask');
        expect(await under.machine.start(one.name, one.input('guard'))).toBe('exists');
        await finish(one, token);
      });

      test('to a token completion advances the state once', async () => {
        const one = fresh();
        await under.machine.start(one.name, one.input('ask'));
        const { token } = await woken(one, 'ask');
        under.loseNext('succeed');
        expect(['done', 'gone', 'STORE_UNREACHABLE']).toContain(
          await heard(under.machine.succeed(token, { next: 'guard' })),
        );
        const next = await woken(one, 'guard');
        expect(await under.machine.succeed(token, { next: 'replan' })).toBe('gone');
        await finish(one, next.token);
      });
    });

    test('states entered later compare as later', async () => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      const first = await woken(one, 'ask');
      await under.machine.succeed(first.token, { next: 'ask', expiresSeconds: 60 });
      const second = await woken(one, 'ask');
      expect(second.entered >= first.entered).toBe(true);
      await finish(one, second.token);
    });

    test('a result with an unknown step ends the execution without a message', async () => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      expect(await under.machine.succeed((await woken(one, 'ask')).token, { next: 'sideways' })).toBe('done');
      await over(one);
    });

    const askedWithoutTime = async () => {
      const one = fresh();
      await under.machine.start(one.name, one.input('ask'));
      expect(await under.machine.succeed((await woken(one, 'ask')).token, { next: 'ask' })).toBe('done');
      return one;
    };
    testGuarantee(unkept, 'an approval request without a timeout ends the execution', {
      kept: async () => over(await askedWithoutTime()),
      async instead() {
        const one = await askedWithoutTime();
        await finish(one, (await woken(one, 'ask')).token);
      },
    });

    test.each(['guard', 'replan'])(
      'a %s timeout ends the execution silently and invalidates its token',
      async (step) => {
        const one = fresh();
        await under.impatient.start(one.name, one.input(step));
        const { token } = await woken(one, step);
        under.pass(under.workSeconds);
        await over(one);
        expect(await under.impatient.succeed(token, { next: 'done' })).toBe('gone');
      },
    );

    /** A remote clock cannot be driven. If the request expires before the test has answered it, the next one gets twice the time. */
    async function answeredInTime() {
      for (let seconds = 1; ; seconds *= 2) {
        const answered = fresh(seconds);
        await under.machine.start(answered.name, answered.input('ask'));
        if ((await under.machine.succeed((await woken(answered, 'ask')).token, { next: 'guard' })) === 'done')
          return { answered, seconds };
        expect(await under.sent()).toMatchObject({ run: answered.run, step: 'expired' });
        await over(answered);
      }
    }

    /** Starts two requests with equal timeouts and completes the first. The second's expiry proves that the first's time has passed. */
    async function askedFor() {
      const { answered, seconds } = await answeredInTime();
      const unanswered = fresh(seconds);
      const guard = await woken(answered, 'guard');
      await under.machine.start(unanswered.name, unanswered.input('ask'));
      const question = await woken(unanswered, 'ask');
      return { answered, guard, unanswered, question, seconds };
    }
    testGuarantee(
      unkept,
      'only an undecided approval request times out, which notifies the controller and invalidates its token',
      {
        async kept() {
          const { answered, guard, unanswered, question, seconds } = await askedFor();
          under.pass(seconds);
          expect(await under.sent()).toEqual({ format: 2, run: unanswered.run, group: '4711', step: 'expired' });
          expect(await under.machine.succeed(question.token, { next: 'guard' })).toBe('gone');
          await over(unanswered);
          await finish(answered, guard.token);
        },
        async instead() {
          const { answered, guard, unanswered, question } = await askedFor();
          // A later approval check with the same timeout shows when the request should have expired.
          const witness = fresh();
          await under.impatient.start(witness.name, witness.input('guard'));
          await woken(witness, 'guard');
          await over(witness);
          await finish(unanswered, question.token);
          await finish(answered, guard.token);
        },
      },
    );
  });
}
