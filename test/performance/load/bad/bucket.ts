/** Feeds corrupt receipts, reports and plans to each of their readers. */

import type { LocatedScope } from '../../../../functions/cli/checkout/release.ts';
import { latestReceipt, receiptOfRun } from '../../../../functions/cli/commands/inspection/receipt.ts';
import type { View } from '../../../../functions/queries/reader.ts';
import { LockkeeperError } from '../../../../shared/errors/error.ts';
import { painter } from '../../../../shared/render/terminal/paint.ts';
import { scopeKey, scopePath } from '../../../../shared/table/keys.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { runsOf } from '../../../simulation/property/state.ts';
import { answer, runAwaitingApproval } from '../../../support/harness/approvals.ts';
import { createHarness, type Harness, repository } from '../../../support/harness/harness.ts';
import { canaryIn, stackSecrets } from './canaries.ts';
import { codesOf } from './codes-of.ts';
import { damagedText, damagedValue } from './damage.ts';
import type { EntryPoint, InputResult } from './entry-point.ts';

const chain = [
  { id: 'a', things: { a: { secret: 'env://DATABASE_URL' } } },
  { id: 'b', things: { b: { from: 'a.id' } } },
];
const address = { repository: repository.id, plan: 'main', environment: 'preview', scope: 'pr-7' };
const place = { ...address, key: scopeKey(address), path: scopePath(address) } as unknown as LocatedScope;
const at = { commit: 'two', pullRequest: 7, scope: 'pr-7', branch: 'feat-7' };

/** A scope with two receipts, and an open approval request in production. */
async function settled(): Promise<Harness> {
  const harness = createHarness();
  for (const [name, value] of Object.entries(stackSecrets)) harness.secrets.set(name, value);
  await harness.release(7, 'one', chain);
  harness.clock.advance(1000);
  await harness.release(7, 'two', [...chain, { id: 'c', things: { c: '1' } }]);
  harness.clock.advance(1000);
  await runAwaitingApproval(harness, [{ id: 'p', things: { p: '1' } }], 'asked');
  return harness;
}

let kept: Promise<{ readonly harness: Harness; readonly back: () => void }> | undefined;
async function scene(): Promise<Harness> {
  kept ??= settled().then((harness) => ({ harness, back: harness.keep() }));
  const { harness, back } = await kept;
  back();
  return harness;
}

const flags: View['flags'] = { sim: false, stateDir: '.lockkeeper', local: false };
const screen = { paint: painter(false), colour: false, width: 100 };

type Reader = (harness: Harness, random: Random) => Promise<string | undefined>;

/** Completes a run that reads the object. */
const run =
  (begin: (harness: Harness) => Promise<string>): Reader =>
  async (harness) => {
    const id = await begin(harness);
    await harness.quiet();
    return id;
  };

const readers: Readonly<Record<string, Reader>> = {
  'the next release': run((harness) => {
    harness.pull(7, 'three', [...chain, { id: 'c', things: { c: '3' } }]);
    return harness.event('synchronize', 7, 'three');
  }),
  'a destroy': run((harness) => {
    const pull = harness.code.pulls.get(7);
    if (pull) harness.code.pulls.set(7, { ...pull, open: false });
    return harness.event('closed', 7, 'two');
  }),
  'recover shows': run((harness) => harness.command({ ...at, intent: 'recover', options: { busy: 'fail' } })),
  'recover does': run((harness) =>
    harness.command({ ...at, intent: 'recover', options: { busy: 'fail', confirmed: true } }),
  ),
  'a decision': async (harness) => {
    const asking = runsOf(harness).find(({ phase }) => phase === 'awaiting');
    return asking && (await answer(harness, asking)).id;
  },
  'lockkeeper run receipt': async (harness) => {
    (await latestReceipt(storeOf(harness), place, flags)).text(screen);
    return undefined;
  },
  'lockkeeper run receipt <run>': async (harness, random) => {
    const { id } = random.one(runsOf(harness).filter(({ progress }) => progress.report));
    (await receiptOfRun({ store: storeOf(harness), repository, run: id, flags } as View)).text(screen);
    return undefined;
  },
};

const storeOf = (harness: Harness): View['store'] => ({ ...harness.world(), objects: harness.bucket.objects });

/** Codes that indicate a bug or crash rather than detected corruption. */
const unclear = new Set(['INTERNAL', 'INTERRUPTED']);

async function read(harness: Harness, name: string, random: Random): Promise<InputResult> {
  const said = harness.logged.length;
  try {
    const id = await readers[name]?.(harness, random);
    const raw = harness.logged
      .slice(said)
      .find(({ level, message }) => level === 'thrown' && !message.startsWith('LockkeeperError'));
    if (raw) return { answer: 'thrown', wrong: raw.message };
    if (!id) return { answer: 'read' };
    const ended = await harness.run(id);
    const codes = codesOf(harness, ended);
    const how = `${ended.outcome ?? ended.phase}${codes.length > 0 ? ` ${codes}` : ''}`;
    if (codes.some((code) => unclear.has(code)))
      return { answer: how, wrong: JSON.stringify(ended.progress.problem ?? codes) };
    if (ended.outcome === 'failed' && codes.length === 0)
      return { answer: how, wrong: 'a run failed, and there is no code that says why' };
    return { answer: how };
  } catch (error) {
    if (error instanceof LockkeeperError && !unclear.has(error.code)) return { answer: error.code };
    return {
      answer: 'thrown',
      wrong: error instanceof Error ? (error.stack ?? error.message).slice(0, 500) : String(error),
    };
  }
}

export const objects: EntryPoint = {
  name: 'stored object',
  count: 500,
  async send(random) {
    const harness = await scene();
    const latest = harness.bucket.keys().filter((key) => key.endsWith('/latest.json'));
    const key = random.chance(0.6) ? random.one(latest) : random.one(harness.bucket.keys());
    const good = harness.bucket.bodies(key).at(-1) as string;
    const bad = random.chance(0.2)
      ? damagedText(good, random).toString()
      : (JSON.stringify(damagedValue(JSON.parse(good), random)) ?? '');
    harness.bucket.plant(key, bad);
    const [name, said] = [random.one(Object.keys(readers)), harness.logged.length];
    const { answer: came, wrong } = await read(harness, name, random);
    const what = `${name}: ${came}`;
    if (wrong) return { answer: what, wrong: `${key}, ${name}: ${wrong}` };
    const leaked = canaryIn([harness.logged.slice(said), [...harness.code.checks], [...harness.code.comments]]);
    if (leaked) return { answer: what, wrong: leaked };
    if (name !== 'a destroy' && !harness.provider.find('a'))
      return { answer: what, wrong: `${key}, ${name}: damaged, and a thing that is managed was deleted` };
    return { answer: what };
  },
};
