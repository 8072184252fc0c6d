/** Feeds corrupt receipts to their readers, and corrupt scope items to the next run. */

import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { parseReceipt } from '../../../../shared/store/receipts/codec.ts';
import { findChainFault } from '../../../../shared/store/receipts/verify-chain.ts';
import { findReadableReceipt } from '../../../../shared/workflows/recover/recover.ts';
import { createHarness, type Harness, repository } from '../../../support/harness/harness.ts';
import { canaryIn, stackSecrets } from './canaries.ts';
import { damagedText, damagedValue } from './damage.ts';
import type { EntryPoint, InputResult } from './entry-point.ts';

const chain = [
  { id: 'a', things: { a: { secret: 'env://DATABASE_URL' } } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];

/** A scope with two receipts. */
async function released(): Promise<Harness> {
  const harness = createHarness();
  for (const [name, value] of Object.entries(stackSecrets)) harness.secrets.set(name, value);
  await harness.release(7, 'one', chain);
  harness.clock.advance(1000);
  await harness.release(7, 'two', [...chain, { id: 'c', things: { c: '2' } }]);
  return harness;
}

let kept: Promise<{ readonly harness: Harness; readonly back: () => void }> | undefined;
const scope = async () => {
  kept ??= released().then((harness) => ({ harness, back: harness.keep() }));
  const { harness, back } = await kept;
  back();
  return harness;
};

/** Only coded errors are acceptable. */
async function clear(work: () => unknown): Promise<InputResult> {
  try {
    await work();
    return { answer: 'read' };
  } catch (error) {
    return error instanceof LockkeeperError
      ? { answer: error.code }
      : { answer: 'thrown', wrong: String(error instanceof Error ? error.stack : error).slice(0, 400) };
  }
}

export const receipts: EntryPoint = {
  name: 'receipt',
  count: 500,
  async send(random) {
    const harness = await scope();
    const key = harness.bucket.keys().find((one) => one.endsWith('/latest.json')) as string;
    const bodies = harness.bucket.bodies(key);
    const good = bodies.at(-1) as string;
    const bad = random.chance(0.3)
      ? damagedText(good, random).toString()
      : (JSON.stringify(damagedValue(JSON.parse(good), random)) ?? '');
    const read = await clear(() => parseReceipt(bad));
    if (read.wrong) return read;
    const result = await clear(() => findChainFault([bad, ...bodies]));
    if (result.wrong) return result;
    const objects = { ...harness.bucket.objects, get: async () => ({ body: bad, etag: 'e', version: 'v' }) };
    const at = { repository: repository.id, plan: 'main', environment: 'preview', scope: 'pr-7' };
    const found = await clear(() => findReadableReceipt({ ...harness.world(), objects }, at));
    return found.wrong ? found : read;
  },
};

export const items: EntryPoint = {
  name: 'stored item',
  count: 400,
  async send(random) {
    const harness = await scope();
    const all = harness.memory
      .items()
      .filter(
        ({ sk, pk }) =>
          (pk.startsWith('SCOPE#') && !sk.startsWith('SURFACE')) || (pk.startsWith('RUN#') && sk === 'META'),
      );
    const { pk, sk, ...attributes } = random.one(all);
    const bad = damagedValue(attributes, random);
    if (typeof bad !== 'object' || bad === null || Array.isArray(bad))
      return { answer: 'no item: the table would not hold it' };
    await harness.memory.table.write({ pk, sk }, { put: bad as Record<string, unknown> }, { is: 'always' });
    const sent = harness.provider.writes.length;
    harness.pull(7, 'three', [...chain, { id: 'c', things: { c: '3' } }]);
    const said = harness.logged.length;
    try {
      await harness.event('synchronize', 7, 'three');
      await harness.quiet();
    } catch (error) {
      return { answer: 'thrown', wrong: `${pk} ${sk}: ${String(error).slice(0, 300)}` };
    }
    const raw = harness.logged
      .slice(said)
      .find(({ level, message }) => level === 'thrown' && !/^(LockkeeperError|ResponseLost|Again)/.test(message));
    if (raw)
      return {
        answer: 'thrown',
        wrong: `${pk} ${sk} ${JSON.stringify(bad).slice(0, 160)}: ${raw.message.slice(0, 200)}`,
      };
    const leaked = canaryIn([harness.logged.slice(said), [...harness.code.checks], [...harness.code.comments]]);
    if (leaked) return { answer: 'told', wrong: `${pk} ${sk}: ${leaked}` };
    const gone = harness.provider.find('a') === undefined;
    if (gone) return { answer: 'lost', wrong: `${pk} ${sk}: the resource of a corrupt item was deleted` };
    return { answer: harness.provider.writes.length > sent ? 'went on' : 'stopped' };
  },
};
