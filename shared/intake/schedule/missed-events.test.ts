import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness, mona, repository } from '../../../test/support/harness/harness.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import { decodeRun } from '../../model/run/run-codec.ts';
import { recordRepository } from '../../store/repositories/known-repository.ts';
import { isServed } from '../requests/is-served.ts';
import { recoverMissedEvents } from './missed-events.ts';

const lines = [{ id: 'a', things: { x: '1' } }];
const minute = 60_000;
const day = 24 * 60 * minute;
const runsOf = (harness: Harness): Run[] =>
  harness.memory
    .items()
    .filter((item) => item['item'] === 'run')
    .map(decodeRun);

/** Triggers the controller's poll for missed events. */
async function poll(harness: Harness): Promise<void> {
  harness.queues.deliver({
    queue: 'control',
    at: harness.clock.now(),
    message: { format: 3, look: 'lost', group: 'schedule' },
  });
  await harness.quiet();
}

/** Records a delivery attempt from `minutes` ago. */
const addDelivery = (harness: Harness, guid: string, status: number, minutes: number) => {
  const at = harness.clock.now() - minutes * minute;
  harness.code.deliveries.push({ id: `${guid}-${harness.code.deliveries.length}`, guid, at, status });
  harness.code.deliveries.sort((a, b) => b.at - a.at);
};

describe('deliveries that failed', () => {
  test.each([500, 502, 503, 401, 0])('with %i are redelivered', async (status) => {
    const harness = createHarness();
    addDelivery(harness, 'lost', status, 20);
    await poll(harness);
    expect(harness.code.askedAgain).toEqual(['lost-0']);
  });

  test.each([
    ['arrived', (harness: Harness) => addDelivery(harness, 'one', 202, 20)],
    [
      'arrived at a later attempt',
      (harness: Harness) => {
        addDelivery(harness, 'one', 502, 40);
        addDelivery(harness, 'one', 202, 20);
      },
    ],
    [
      'were rejected permanently',
      (harness: Harness) => {
        for (const status of [400, 403, 413]) addDelivery(harness, `no-${status}`, status, 20);
      },
    ],
    ['failed only just now', (harness: Harness) => addDelivery(harness, 'one', 502, 2)],
    [
      'are older than GitHub repeats them',
      (harness: Harness) => addDelivery(harness, 'one', 502, (3 * day) / minute + 1),
    ],
    [
      'failed as often as is tried',
      (harness: Harness) => {
        for (const minutes of [80, 60, 40, 20]) addDelivery(harness, 'one', 502, minutes);
      },
    ],
  ])('that %s are left alone', async (_, happened) => {
    const harness = createHarness();
    happened(harness);
    await poll(harness);
    expect(harness.code.askedAgain).toEqual([]);
  });

  test('are redelivered by their newest attempt, up to twenty per poll', async () => {
    const harness = createHarness();
    addDelivery(harness, 'twice', 502, 60);
    addDelivery(harness, 'twice', 502, 30);
    await poll(harness);
    expect(harness.code.askedAgain).toEqual(['twice-1']);
    for (let count = 0; count < 30; count += 1) addDelivery(harness, `many-${count}`, 502, 20);
    await poll(harness);
    expect(harness.code.askedAgain).toHaveLength(1 + 20);
  });
});

describe('an open pull request whose head has no run', () => {
  /** A known repository with a pull request that changed `minutes` ago without a webhook. */
  async function withMissedPullRequest(minutes: number, plan: readonly object[] | null = lines): Promise<Harness> {
    const harness = createHarness();
    await harness.happens({ format: 2, event: 'push', ...mona, push: { branch: 'elsewhere', sha: commitOf('zero') } });
    await harness.quiet();
    harness.pull(7, 'one', plan ?? []);
    if (!plan)
      harness.code.pulls.set(7, {
        number: 7,
        open: true,
        head: { sha: commitOf('planless'), branch: 'feat-7', fork: false },
      });
    harness.code.updated.set(7, harness.clock.now() - minutes * minute);
    return harness;
  }

  test('gets the run that its lost event should have started', async () => {
    const harness = await withMissedPullRequest(20);
    await poll(harness);
    expect(runsOf(harness)).toMatchObject([
      { pullRequest: 7, commit: commitOf('one'), outcome: 'complete', request: { triggeredBy: 'mona' } },
    ]);
    expect(harness.provider.names()).toEqual(['x=1']);
  });

  test('gets one run despite repeated polls (I10)', async () => {
    const harness = await withMissedPullRequest(20);
    await poll(harness);
    await poll(harness);
    expect(runsOf(harness)).toHaveLength(1);
  });

  test('is recorded only once if its commit has no plan file', async () => {
    const harness = await withMissedPullRequest(20, null);
    await poll(harness);
    let asked = 0;
    harness.code.onAsk = (question) => {
      if (question === 'file' || question === 'pullRequest') asked += 1;
    };
    const sent = harness.queues.sent.length;
    await poll(harness);
    expect([asked, harness.queues.sent.length - sent, runsOf(harness)]).toEqual([0, 0, []]);
  });

  test('is found by the sweep after a crash before queuing', async () => {
    const harness = await withMissedPullRequest(20);
    let sent = 0; // The first message is for the default branch.
    harness.queues.faults.fail(({ queue }) => queue === 'control' && ++sent === 2, new Error('the queue is away'));
    await poll(harness);
    expect(runsOf(harness)).toEqual([]);
    await harness.sweep();
    expect(runsOf(harness)).toMatchObject([{ outcome: 'complete' }]);
  });

  test.each([
    ['changed just now: its event is on its way', 5],
    ['has not changed for days: an installation does not release every old one', 4 * 24 * 60],
  ])('is left alone when it %s', async (_, minutes) => {
    const harness = await withMissedPullRequest(minutes);
    await poll(harness);
    expect(runsOf(harness)).toEqual([]);
  });

  test('is left alone when it comes from a fork, or its repository is not on the allow-list any more', async () => {
    const harness = await withMissedPullRequest(20);
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, head: { ...pull.head, fork: true } });
    await poll(harness);
    const other = await withMissedPullRequest(20);
    const world = { ...other.world(), serves: () => false };
    await recoverMissedEvents(world);
    await other.quiet();
    expect([runsOf(harness), runsOf(other)]).toEqual([[], []]);
  });

  test('costs no request per repository to rule out', async () => {
    const harness = await withMissedPullRequest(20);
    await poll(harness);
    const asked: string[] = [];
    harness.code.onAsk = (question) => void asked.push(question);
    await poll(harness);
    expect(asked).toEqual(['deliveries', 'inventory', 'inventory']);
  });
});

describe('a GitHub failure', () => {
  test('is logged and ends the poll without a retry', async () => {
    const harness = createHarness();
    await harness.happens({ format: 2, event: 'push', ...mona, push: { branch: 'elsewhere', sha: commitOf('zero') } });
    await harness.quiet();
    harness.code.onAsk = () => {
      throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub is away' });
    };
    await poll(harness);
    expect(harness.logged.filter(({ level }) => level === 'warn').map(({ message }) => message)).toEqual([
      'could not check failed deliveries',
      'could not check repositories',
    ]);
    expect(harness.logged.filter(({ level }) => level === 'thrown' || level === 'error')).toEqual([]);
    expect(harness.queues.waiting()).toEqual([]);
  });

  test('in one repository does not affect the others', async () => {
    const harness = createHarness();
    harness.code.installed.unshift({ ...repository, id: '7100', name: 'gone' });
    harness.pull(7, 'one', lines);
    harness.code.updated.set(7, harness.clock.now() - 20 * minute);
    Object.assign(harness.code.host.inventory ?? {}, {
      async pusher({ id }: typeof repository) {
        if (id === '7100') throw new LockkeeperError({ code: 'CODE_HOST', message: 'not installed' });
        return 'mona';
      },
    });
    await poll(harness);
    expect(runsOf(harness)).toMatchObject([{ repository: { id: '7101' }, outcome: 'complete' }]);
  });
});

describe('a busy organisation', () => {
  test('has its failed deliveries found behind thousands of others, ignored events aside', async () => {
    const harness = createHarness();
    const at = harness.clock.now() - 6 * minute;
    for (let count = 0; count < 3000; count += 1)
      harness.code.deliveries.push({
        id: `${count}`,
        guid: `${count}`,
        at,
        status: count % 2 ? 502 : 204,
        event: 'check_run',
        action: 'completed',
      });
    addDelivery(harness, 'lost', 502, 14);
    await poll(harness);
    expect(harness.code.askedAgain).toEqual(['lost-3000']);
  });

  test.each([
    ['status', undefined, 0],
    ['check_suite', 'completed', 0],
    ['issues', 'opened', 0],
    ['merge_group', 'destroyed', 0],
    ['deployment_status', 'created', 19],
    ['push', undefined, 19],
  ])('has a lost command redelivered first, behind many lost %s events', async (event, action, others) => {
    const harness = createHarness();
    const at = harness.clock.now() - 6 * minute;
    for (let count = 0; count < 50; count += 1)
      harness.code.deliveries.push({
        id: `${count}`,
        guid: `${count}`,
        at,
        status: 503,
        event,
        ...(action && { action }),
      });
    const command = { id: 'command', guid: 'command', event: 'issue_comment', action: 'created' };
    harness.code.deliveries.push({ ...command, at: at - minute, status: 503 });
    await poll(harness);
    expect(harness.code.askedAgain[0]).toBe('command');
    expect(harness.code.askedAgain).toHaveLength(1 + others);
  });

  test('has its deliveries read back only to the previous sweep, or to an event that is still lost', async () => {
    const harness = createHarness();
    addDelivery(harness, 'lost', 502, 100);
    await poll(harness);
    addDelivery(harness, 'lost', 202, 0);
    await poll(harness);
    addDelivery(harness, 'already-passed', 502, 90);
    await poll(harness);
    expect(harness.code.askedAgain).toEqual(['lost-0']);
  });

  test('has every repository compared, in several messages if time runs out', async () => {
    const harness = createHarness();
    for (let id = 1; id < 45; id += 1)
      harness.code.installed.push({ ...repository, id: `${id}`, name: `service-${id}` });
    harness.code.onAsk = (question) => void (question === 'inventory' && harness.clock.advance(minute));
    await poll(harness);
    expect(
      harness.logged
        .filter(({ message }) => message === 'checked for missed events')
        .map(({ fields }) => fields?.['untold']),
    ).toEqual([20, 20, 5]);
  });
});

describe('a name on the allow-list', () => {
  const servesName = (harness: Harness) => ({
    ...harness.world(),
    serves: ({ owner, name }: typeof repository) => `${owner}/${name}` === 'acme/storefront',
  });
  const [moved, newcomer] = [
    { ...repository, owner: 'globex', name: 'shop' },
    { ...repository, id: '9' },
  ];

  test('follows its repository through a transfer, and does not admit the next one with that name', async () => {
    const harness = createHarness();
    await recordRepository(harness.world(), repository);
    harness.code.installed.splice(0, 1, moved, newcomer);
    const others = [newcomer, { ...moved, id: '10' }];
    expect(await Promise.all([moved, ...others].map((one) => isServed(servesName(harness), one)))).toEqual([
      true,
      false,
      false,
    ]);
  });

  test('passes to a repository that replaces a deleted one', async () => {
    const harness = createHarness();
    await recordRepository(harness.world(), repository);
    harness.code.installed.splice(0, 1, newcomer);
    expect(await isServed(servesName(harness), newcomer)).toBe(true);
  });
});
