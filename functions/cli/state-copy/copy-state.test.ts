import { beforeEach, describe, expect, it } from 'vitest';
import { startSim } from '../../../infra/simulator/sim.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { Hold } from '../../../shared/model/approval/hold.ts';
import { policyOf } from '../../../shared/policy/policy.ts';
import { always, type Item } from '../../../shared/ports/table.ts';
import { listHolds, setHold, updateHold } from '../../../shared/store/holds/holds.ts';
import { readMoveMark } from '../../../shared/store/moves/move-mark.ts';
import { assertStateIsHere } from '../../../shared/store/moves/state-elsewhere.ts';
import { readChain, verifyChain } from '../../../shared/store/receipts/verify-chain.ts';
import { createRun } from '../../../shared/store/runs/create-run.ts';
import { readKnownEdits, updateKnownEdits } from '../../../shared/store/scans/known-edits.ts';
import { holdKey } from '../../../shared/table/keys.ts';
import { planOf } from '../backends/local/project.fixture.ts';
import { keysIn } from '../backends/state-key.ts';
import type { Context } from '../model/context.ts';
import { abortCopy } from './abort-copy.ts';
import { keysOfPart } from './carry-keys.ts';
import type { CopyEnd, Part } from './copy-end.ts';
import { markOf } from './marks.ts';
import {
  emptyPlace,
  killAt,
  loseResponses,
  type MemoryPart,
  type MemoryPlace,
  move,
  openWire,
  snapshotOf,
  type Wire,
} from './places.fixture.ts';
import { openTeam } from './team.fixture.ts';

let context: Context;
let sourceOf: (wire?: Wire) => Promise<MemoryPlace>;

/** Made once. Production owns `shared`, which pull request 3 uses. Pull request 3 has two receipts. */
beforeEach(async () => {
  if (sourceOf !== undefined) return;
  const sim = await startSim();
  const team = openTeam(
    { 'release.plan.yaml': planOf('shared') },
    { CLERK_API_URL: sim.urls.clerk, CLERK_SECRET_KEY: 'canary-clerk' },
  );
  const asked = await team.run('apply --env production');
  await team.run(`approve ${asked.report?.approvalRequest?.digest}`);
  team.write({ 'release.plan.yaml': planOf('shared', 'own') });
  await team.apply('--pr 3');
  await team.apply('--pr 3');
  await sim.stop();
  context = team.context();
  sourceOf = await snapshotOf(context);
  team.remove();
});

const isOpen = async ({ parts, repository }: CopyEnd): Promise<boolean[]> =>
  Promise.all(parts.map(async ({ store }) => (await readMoveMark(store.table, repository.id)) === undefined));
const itemsOf = async (part: MemoryPart, prefix: string): Promise<Item[]> =>
  (await part.items()).filter(({ pk }) => pk.startsWith(prefix));
const put = ({ store }: Part, { pk, sk, ...content }: Item): Promise<unknown> =>
  store.table.write({ pk, sk }, { put: content }, always);
const previewPath = (id: string): string => `${id}/main/preview/pr-3`;

/** What a store holds, without what differs between two equal copies. */
const contentsOf = (place: MemoryPlace): Promise<unknown> =>
  Promise.all(
    place.parts.map(async (part) => ({
      items: (await part.items()).map(({ writeId: _writeId, ...item }) => item),
      objects: part.database.sql('SELECT key, etag FROM objects ORDER BY key, id'),
      keys: keysIn(part.secrets).length,
    })),
  );

describe('an interrupted copy', () => {
  /** Calls `afterKill` once for each write of a copy to a store with two sides. Returns how many there were. */
  async function atEveryWrite(afterKill: (source: MemoryPlace, target: MemoryPlace) => Promise<void>): Promise<number> {
    for (let at = 0; ; at += 1) {
      const wire = openWire();
      const [source, target] = [await sourceOf(wire), emptyPlace('7', context, 2, wire)];
      killAt(wire, at, true);
      const isFinished = await move(source, target, context).then(
        () => true,
        (error: Error) => (error.message === 'killed' ? false : Promise.reject(error)),
      );
      if (isFinished) return at;
      Object.assign(wire, openWire());
      await afterKill(source, target);
    }
  }

  async function finished(wire?: Wire): Promise<MemoryPlace> {
    const target = emptyPlace('7', context, 2, wire);
    await move(await sourceOf(wire), target, context);
    return target;
  }

  it('never leaves two stores that manage a resource, and ends the same when repeated [SEC-423]', async () => {
    const expected = await contentsOf(await finished());
    const writes = await atEveryWrite(async (source, target) => {
      const holds = await Promise.all(target.parts.map(async (part) => (await itemsOf(part, 'SCOPE#')).length > 0));
      const manages = (await isOpen(target)).some((open, side) => open && holds[side]);
      const step = (await readMoveMark(source.parts[0].store.table, source.repository.id))?.step;
      expect(!manages || step === 'moved').toBe(true);
      await move(source, target, context);
      expect(await contentsOf(target)).toEqual(expected);
      expect(await isOpen(source)).toEqual([false]);
    });
    expect(writes).toBeGreaterThan(30);
  });

  it('can be aborted until the source has moved, and made again', async () => {
    const expected = await contentsOf(await finished());
    const before = await contentsOf(await sourceOf());
    let aborted = 0;
    await atEveryWrite(async (source, target) => {
      if ((await readMoveMark(source.parts[0].store.table, source.repository.id))?.step === 'moved')
        return void (await expect(abortCopy(source, target)).rejects.toMatchObject({ code: 'STATE_MOVED' }));
      aborted += 1;
      await abortCopy(source, target);
      expect(await contentsOf(source)).toEqual(before);
      if ((await itemsOf(target.parts[0], 'SCOPE#')).length > 0) expect(await isOpen(target)).toEqual([false, false]);
      await move(source, target, context);
      expect(await contentsOf(target)).toEqual(expected);
    });
    expect(aborted).toBeGreaterThan(25);
  });

  it('lets an installation run a repository whose policy still names the database, once it has ended', async () => {
    const wire = openWire();
    const source = { ...(await sourceOf()), kind: 'postgres' } as const;
    const target = { ...emptyPlace('7', context, 1, wire), kind: 'installation' } as const;
    const policy = policyOf({ version: 1, state: { store: 'postgres', id: 'shop' } });
    const check = () => assertStateIsHere({ mode: 'installation', table: target.parts[0].store.table }, '7', policy);
    wire.send = async (_kind, write) =>
      (await markOf(source))?.step === 'moved' ? Promise.reject(new Error('killed')) : write();
    await expect(move(source, target, context)).rejects.toThrow('killed');
    await expect(check()).rejects.toMatchObject({ code: 'STATE_REQUIRED' });
    loseResponses(wire);
    await move(source, target, context);
    await expect(check()).resolves.toBeUndefined();
  });

  it('survives the loss of every response', async () => {
    const wire = openWire();
    loseResponses(wire);
    expect(await contentsOf(await finished(wire))).toEqual(await contentsOf(await finished()));
  });

  it('goes to no other target, and can be aborted without its own', async () => {
    const wire = openWire();
    const [source, target] = [await sourceOf(wire), emptyPlace('7', context, 1, wire)];
    killAt(wire, 8, false);
    await expect(move(source, target, context)).rejects.toThrow('killed');
    Object.assign(wire, openWire());
    const other = emptyPlace('8', context);
    await expect(move(source, other, context)).rejects.toThrow(/is being copied from store \w+ to store 7/);
    await expect(abortCopy(source, other)).rejects.toMatchObject({ code: 'USAGE' });
    await abortCopy(source, undefined);
    await move(source, other, context);
    await expect(move(source, target, context)).rejects.toThrow(/moved from store \w+ to store 8/);
    expect([await isOpen(source), await isOpen(target), await isOpen(other)]).toEqual([[false], [false], [true]]);
  });

  it('gives way to a run that starts between the first check and the mark [MUT-423]', async () => {
    const wire = openWire();
    const [source, target] = [await sourceOf(), emptyPlace('7', context, 1, wire)];
    const place = {
      environment: 'preview',
      scope: 'pr-9',
      commit: 'c',
      branch: 'b',
      plan: { name: 'main', path: 'p' },
    };
    const run = {
      ...place,
      repository: source.repository,
      purpose: { name: 'apply' },
      options: { busy: 'wait' },
    } as const;
    wire.send = async (_kind, write) => createRun(source.parts[0].store, 'late', run).then(write);
    await expect(move(source, target, context)).rejects.toMatchObject({ code: 'RUN_NOT_OVER' });
    expect([await isOpen(source), await target.parts[0].items()]).toEqual([[true], []]);
  });
});

describe('receipts', () => {
  it('keep their bytes under the new id', async () => {
    const [source, target] = [await sourceOf(), emptyPlace('7', context)];
    await move(source, target, context);
    const chain = await readChain(source.parts[0].store.objects, previewPath(source.repository.id));
    expect(await readChain(target.parts[0].store.objects, previewPath('7'))).toEqual(chain);
    expect(chain).toHaveLength(2);
  });

  it('follow those of the target’s own runs', async () => {
    const [source, target] = [await sourceOf(), emptyPlace('7', context)];
    const { objects } = target.parts[0].store;
    const own = JSON.stringify({ format: 1, run: 'theirs', fence: 1, ledger: [], history: [], previous: null });
    await objects.put(`receipts/${previewPath('7')}/latest.json`, own, { ifAbsent: true });
    await move(source, target, context);
    const chain = await verifyChain(objects, previewPath('7'));
    expect([chain?.links, chain?.broken]).toEqual([3, undefined]);
    await move(target, source, context);
    const back = await verifyChain(source.parts[0].store.objects, previewPath(source.repository.id));
    expect([back?.links, back?.broken]).toEqual([2, undefined]);
  });

  it('stay broken if they were tampered with [SEC-424]', async () => {
    const [source, target] = [await sourceOf(), emptyPlace('7', context)];
    const { database, store } = source.parts[0];
    const [, oldest = ''] = await readChain(store.objects, previewPath(source.repository.id));
    const edited = Buffer.from(oldest.replace('"complete"', '"failed"'));
    await database.commit(() =>
      database.sql('UPDATE objects SET body = ? WHERE body = ?', edited, Buffer.from(oldest)),
    );
    await move(source, target, context);
    const chain = await verifyChain(target.parts[0].store.objects, previewPath('7'));
    expect(chain).toMatchObject({ broken: expect.stringMatching(/does not match/) });
  });
});

describe('ownership', () => {
  const holders = async (part: MemoryPart): Promise<string[]> =>
    (await itemsOf(part, 'CLAIM#'))
      .map((claim) => [claim, ...((claim['users'] as Item[]) ?? [])].map(({ scope }) => scope).join(' < '))
      .sort();
  const [production, preview] = ['#main#production#main', '#main#preview#pr-3'];

  it('survives two sides, and one again', async () => {
    const [sides, single] = [emptyPlace('7', context, 2), emptyPlace('8', context)];
    await move(await sourceOf(), sides, context);
    expect(await Promise.all(sides.parts.map(holders))).toEqual([
      [`7${production}`],
      [`7${preview}`, `7${production} < 7${preview}`],
    ]);
    await move(sides, single, context);
    expect(await holders(single.parts[0])).toEqual([`8${preview}`, `8${production} < 8${preview}`]);
  });

  it('is refused while another repository of the target manages a resource, and changes nothing [MUT-424]', async () => {
    const [source, target] = [await sourceOf(), emptyPlace('7', context)];
    await move(await sourceOf(), { ...target, repository: { ...target.repository, id: '6' } }, context);
    const before = await contentsOf(target);
    await expect(move(source, target, context)).rejects.toThrow(/is already managed by line own of 6 \/ main/);
    expect([await contentsOf(target), await isOpen(source)]).toEqual([before, [true]]);
  });

  it('is refused if the target has resources in the same scope', async () => {
    const target = emptyPlace('7', context);
    await move(await sourceOf(), target, context);
    await expect(move(await sourceOf(), target, context)).rejects.toThrow(/pr-3 \(preview\) already has resources/);
  });

  it('is refused if the target is a backup of the source', async () => {
    await expect(move(await sourceOf(), await sourceOf(), context)).rejects.toThrow(/one is a backup of the other/);
  });

  it('is refused while a repository that stays behind uses a resource', async () => {
    const source = await sourceOf();
    const [part] = source.parts;
    const [line] = (await itemsOf(part, 'SCOPE#')).filter(({ sk }) => sk === 'LEDGER#own');
    const [claim] = (await itemsOf(part, 'CLAIM#')).filter((one) => one['line'] === 'own');
    await put(part, { ...(line as Item), pk: `SCOPE#6${preview}` });
    await put(part, { ...(claim as Item), users: [{ scope: `6${preview}`, line: 'own' }] });
    await expect(move(source, emptyPlace('7', context), context)).rejects.toThrow(/is shared with line own of 6/);
  });

  it('takes nothing of production’s from the preview side [SEC-425]', async () => {
    const [sides, target] = [emptyPlace('7', context, 2), emptyPlace('8', context)];
    await move(await sourceOf(), sides, context);
    const [trusted, open] = sides.parts as [MemoryPart, MemoryPart];
    const genuine = await itemsOf(trusted, 'SCOPE#');
    for (const item of genuine) {
      await put(open, { ...item, ...(item.sk === 'HEAD' ? { history: [{ sha: 'forged' }] } : { op: 'forged' }) });
      await put(open, { ...item, pk: item.pk.replace('#main#production', '#forged#production') });
    }
    const shared = (await itemsOf(trusted, 'CLAIM#'))[0] as Item;
    await put(open, {
      ...shared,
      scope: `7${preview}`,
      line: 'shared',
      users: [{ scope: `7${production}`, line: 'forged' }],
    });
    await put(open, { pk: 'ENV#7#production', sk: 'FREEZE', reason: 'forged', at: '2999' });
    await put(open, { pk: 'ENV#7#production', sk: 'HOLD#main#forged', state: 'ended' });
    await put(open, { pk: 'RUN#forged', sk: 'META', id: 'forged', phase: 'done', repo: '7', order: 'run#1' });
    await put(open, { pk: `SCOPE#7${preview}`, sk: 'DRIFT#own', status: 'open', since: 'forged' });
    const own = (await itemsOf(open, `SCOPE#7${preview}`)).find(({ sk }) => sk === 'LEDGER#own') as Item;
    await put(open, { ...own, repo: 'repositories', order: 'repository#forged' });
    await put(open, {
      pk: 'EXEC#forged',
      sk: 'EXEC',
      entry: { environment: 'production' },
      repo: '7',
      order: 'exec#1',
    });
    for (const path of ['7/main/production/main/forged.json', `${previewPath('7')}/../../production/main/forged.json`])
      await open.store.objects.put(`receipts/${path}`, 'forged', { ifAbsent: true });

    const { forged } = await move(sides, target, context);
    expect(forged.map(({ at }) => at.plan)).toEqual(['forged', 'main']);
    expect(JSON.stringify(await contentsOf(target))).not.toContain('forged');
    expect(await holders(target.parts[0])).toEqual([`8${preview}`, `8${production} < 8${preview}`]);
  });
});

it('the known edits of a stack are readable with the target’s key alone', async () => {
  const [source, target] = [await sourceOf(), emptyPlace('8', context)];
  const edits = [{ address: 'a.b', path: 'c', kind: 'argument', expected: '1', status: 'open' }] as const;
  const portsOf = (part: MemoryPart) => {
    const { sealing, ...keys } = keysOfPart(part);
    return { ...part.store, keys: { ...keys, sealing: { ...sealing, previous: [] } } } as never;
  };
  const at = ({ repository }: CopyEnd) => ({ scope: `${repository.id}#main#production#main`, stack: 'network' });
  await updateKnownEdits(portsOf(source.parts[0]), at(source), () => edits);
  await move(source, target, context);
  expect(await readKnownEdits(portsOf(target.parts[0]), at(target))).toEqual(edits);
});

describe('holds', () => {
  const held = (id: string, environment: string): Hold => ({
    id,
    plan: 'main',
    environment,
    scope: 'main',
    state: 'active',
    cause: { is: 'rejection', run: 'one', by: 'robin' },
    at: '2026-01-05T08:00:00.000Z',
    authors: ['kim'],
    refused: ['0123456789abcdef'],
    votes: [{ person: { name: 'alex', through: 'github' }, at: '2026-01-05T09:00:00.000Z' }],
  });
  const holdsIn = async ({ parts, repository }: MemoryPlace, environment: string): Promise<Hold[][]> =>
    Promise.all(parts.map(({ store }) => listHolds(store.table, repository.id, environment)));

  it('go to their environment’s side, and come back as they were left [SEC-638]', async () => {
    const [source, sides] = [await sourceOf(), emptyPlace('7', context, 2)];
    const [kept, expired, open] = [held('kept', 'production'), held('old', 'production'), held('open', 'preview')];
    for (const one of [kept, expired, open]) await setHold(source.parts[0].store, source.repository.id, one);
    await move(source, sides, context);
    expect(await holdsIn(sides, 'production')).toEqual([[kept, expired], []]);
    expect(await holdsIn(sides, 'preview')).toEqual([[], [open]]);

    const { store } = sides.parts[0];
    const at = { repository: '7', plan: 'main', environment: 'production' };
    await updateHold(store, at, 'kept', () => ({ state: 'ended' }));
    await store.table.write(holdKey(at, 'old'), { delete: true }, always);
    await move(sides, source, context);
    expect(await holdsIn(source, 'production')).toEqual([[{ ...kept, state: 'ended' }]]);
    expect(await holdsIn(source, 'preview')).toEqual([[open]]);
  });
});

describe('what does not transfer', () => {
  it('is any approval, request or decision [SEC-426]', async () => {
    const [source, target] = [await sourceOf(), emptyPlace('7', context)];
    await move(source, target, context);
    const traces = async ({ parts: [part] }: MemoryPlace): Promise<unknown[]> =>
      (await part.items()).filter(({ pk, honoured, question }) => pk.startsWith('PLAN#') || honoured || question);
    expect((await traces(source)).length).toBeGreaterThan(2);
    expect(await traces(target)).toEqual([]);
    expect((await itemsOf(target.parts[0], 'RUN#')).filter(({ sk }) => sk === 'META')).toHaveLength(3);
  });

  it('is a sealing key to the preview side, or the preview side’s key to production [SEC-427]', async () => {
    const [source, sides, next] = [await sourceOf(), emptyPlace('7', context, 2), emptyPlace('8', context, 2)];
    const own = sides.parts.map(({ secrets }) => sha256(secrets.sealing));
    const [fingerprint = '', sealing = ''] = keysIn(source.parts[0].secrets);
    const holding = ({ parts }: CopyEnd, key = ''): string[] =>
      parts.filter(({ secrets }) => keysIn(secrets).includes(key)).map(({ side }) => side);
    await move(source, sides, context);
    expect([holding(sides, fingerprint), holding(sides, sealing)]).toEqual([['production', 'preview'], ['production']]);
    expect(sides.parts.map(({ secrets }) => sha256(JSON.parse(secrets.sealing).key))).toEqual(own);
    await move(sides, next, context);
    expect(sides.parts.map(({ secrets }) => holding(next, keysIn(secrets)[0]))).toEqual([['production'], ['preview']]);
  });
});
