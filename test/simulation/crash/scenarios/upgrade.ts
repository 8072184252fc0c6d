/** Lockkeeper itself is updated in the middle of a run: for a while functions of two versions work on the same items and messages. */
import type { ReceivedMessage } from '../../../support/ports/redelivery.ts';
import { fixtureOptions, loadStores, queueAgain, readFixture } from '../../../upgrade/restore.ts';
import type { Write } from '../../property/oracles/table-writes.ts';
import { type CrashScenario, togglePullRequest } from '../scenario.ts';
import type { Simulator } from '../simulator.ts';
import { isComplete } from './releases.ts';

const where = { pull: 7, commit: 'one', things: ['first', 'second', 'third'] };
const fixture = readFixture('line');

/** A format that only a later version knows. */
const later = 99;

const strays = new WeakMap<Simulator, string[]>();

/** A worker claims its line before reading anything (P1). That write is harmless because it expires. */
const isClaim = ({ key, change }: Write): boolean =>
  key.sk.startsWith('LINE#') && 'set' in change && change.set?.['until'] !== undefined && !('result' in change.set);

/** The run that the older version began. */
const own = String((JSON.parse(fixture.messages[0]?.body ?? '{}') as { run?: string }).run);

/** Checks that a function retries data in a newer format without writing anything. */
async function requeues(simulator: Simulator, what: string, work: () => Promise<void>): Promise<void> {
  const { memory } = simulator.harness;
  const before = memory.writes.length;
  await work();
  const written = memory.writes.slice(before).filter((write) => write.key.pk === `RUN#${own}` && !isClaim(write));
  strays
    .get(simulator)
    ?.push(...written.map(({ key: { pk, sk } }) => `I10: of ${what} of a later version ${pk} ${sk} was written`));
}

/** Delivers each of the run's messages once, then restores the queue. */
async function deliverEach(simulator: Simulator, as: (mail: ReceivedMessage) => ReceivedMessage): Promise<void> {
  const { queues, clock } = simulator.harness;
  const isOwn = ({ message }: ReceivedMessage): boolean => 'run' in message && message.run === own;
  const mails = queues.waiting() as readonly ReceivedMessage[];
  const asBefore = queues.keep();
  while (queues.takeAt(0));
  for (const mail of mails) queues.deliver(as(mail));
  for (const _each of mails) await (await simulator.take((mail) => isOwn(mail) && mail.at <= clock.now())).run();
  const left = queues.waiting() as readonly ReceivedMessage[];
  asBefore();
  for (const other of left.filter((mail) => !isOwn(mail)))
    queues.deliver(other, Math.max(0, (other.at - clock.now()) / 1000));
  const count = left.filter(isOwn).length;
  if (count !== mails.length)
    strays.get(simulator)?.push(`I10: ${count} messages are left of ${mails.length} that nobody here can read`);
  // Exclude unreadable messages from the final replay.
  for (const mail of simulator.delivered.splice(0))
    if (mail.message.format !== (later as number)) simulator.delivered.push(mail);
}

/** Gives this version a run item and messages written by a newer one. */
async function meetsLater(simulator: Simulator): Promise<void> {
  const { harness } = simulator;
  await requeues(simulator, 'messages', () =>
    deliverEach(
      simulator,
      (mail) => ({ ...mail, message: { ...mail.message, format: later } }) as unknown as ReceivedMessage,
    ),
  );
  const key = { pk: `RUN#${own}`, sk: 'META' };
  const saysFormat = (format: number) => harness.memory.table.write(key, { set: { format } }, { is: 'always' });
  await saysFormat(later);
  await requeues(simulator, 'a run', () => deliverEach(simulator, (mail) => mail));
  await saysFormat(1);
}

export const upgrade: CrashScenario = {
  name: 'upgrade',
  about: 'A run from an older version continues, and messages from a newer version are left for that version.',
  world: () => fixtureOptions,
  overtake: (simulator) => togglePullRequest(simulator, where),
  async before(simulator) {
    strays.set(simulator, []);
    await loadStores(simulator.harness, fixture);
    for (const { id } of fixture.things) simulator.ours.add(id);
    queueAgain(simulator.harness, fixture);
  },
  async play(simulator) {
    await meetsLater(simulator);
    await simulator.runUntilIdle();
  },
  after: isComplete,
  closed: (simulator) => strays.get(simulator) ?? [],
  where,
};
