import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { filesMatching } from '../../../test/suites.ts';
import type { Fixture } from '../../../test/upgrade/fixture.ts';
import { orUndefined } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { effectsKey, type PlanDocument, planDigest, planKey } from '../../model/approval/plan-document.ts';
import { checkboxId } from '../../model/dashboard/checkbox.ts';
import type { Item, Key } from '../../ports/table.ts';
import * as keys from '../../table/keys.ts';
import * as outboxKeys from '../../table/outbox-keys.ts';
import { attributeDigestsKey } from '../approvals/attribute-records.ts';
import { findingsKey } from '../scans/store-findings.ts';
import { kindOfItem, ownerOfItem } from './item-owners.ts';
import { folderOfObject, ownerOfObject } from './object-owners.ts';
import { sortState } from './sort-state.ts';
import { contentOfObject, hasReadableContent } from './stored-references.ts';

const root = join(import.meta.dirname, '../../..');
type Store = Pick<Fixture, 'items' | 'objects'>;

function storesIn(file: string): Store[] {
  const bytes = readFileSync(join(root, file));
  return [JSON.parse(String(file.endsWith('.gz') ? gunzipSync(bytes) : bytes))].flat();
}

function sorted({ items, objects }: Store, protects = 'production') {
  const contents = Object.entries(objects).map(([key, bodies]) => ({
    key,
    content: contentOfObject(key, bodies.at(-1) ?? ''),
  }));
  const { item, object } = sortState({ items, objects: contents }, (_, environment) => environment === protects);
  return { object, item: (one: Item) => Object.keys(item(one)) };
}

/** A production Terraform plan awaits approval, and a preview has applied. */
const [released] = storesIn('test/upgrade/released/0d2bb3fc/deployed.json') as [Store];
const [productionRun, previewRun] = ['6edfb1fbfa489daf8d67aad747e66ebc', '83627a23c4acb1876cf3a5871e6667bb'];
const keyLike = (pattern: RegExp): string => Object.keys(released.objects).find((key) => pattern.test(key)) ?? '';
const [document, savedPlan] = [keyLike(/^plans\/\w+\.json$/), keyLike(/^plans\/saved\//)];
const ofProduction = Object.keys(released.objects).filter(
  (key) => key.includes(productionRun) || key.startsWith('plans/'),
);

/** The released state, with items added or merged into those that have the same key. */
function withMore(items: readonly Item[], objects: Record<string, string> = {}): Store {
  const merged = new Map(released.items.map((item) => [`${item.pk} ${item.sk}`, item]));
  for (const item of items) merged.set(`${item.pk} ${item.sk}`, { ...merged.get(`${item.pk} ${item.sk}`), ...item });
  const bodies = Object.entries(objects).map(([key, body]) => [key, [body]]);
  return { items: [...merged.values()], objects: { ...released.objects, ...Object.fromEntries(bodies) } };
}

describe('the state of a released version', () => {
  const files = filesMatching(['test/upgrade/{fixtures/*.json,released/*/deployed.json,released/*/*.json.gz}']);

  it.each(files)('has only keys and bodies that can be parsed in %s', (file) => {
    for (const { items, objects } of storesIn(file)) {
      expect(items.filter((item) => !ownerOfItem(item))).toEqual([]);
      const unread = Object.entries(objects).filter(
        ([key, bodies]) =>
          !ownerOfObject(key) || (hasReadableContent(key) && !contentOfObject(key, bodies.at(-1) ?? '')),
      );
      expect(unread).toEqual([]);
    }
  });

  it.each([
    ['production', 'production', 'preview'],
    ['preview', 'preview', 'production'],
  ])('is divided by environment if %s is protected', (protects, first, second) => {
    const { item, object } = sorted(released, protects);
    for (const key of Object.keys(released.objects))
      expect([key, object(key)]).toEqual([key, [ofProduction.includes(key) ? first : second]]);
    for (const [run, side] of [
      [productionRun, first],
      [previewRun, second],
    ] as const) {
      const ofRun = released.items.filter(({ pk, sk }) => `${pk}${sk}`.includes(run));
      expect(new Set(ofRun.flatMap(item))).toEqual(new Set([side]));
    }
  });
});

describe('a preview gets nothing of production', () => {
  const diff = { ...keys.planDiffKey(document.slice('plans/'.length, -'.json'.length), 'net'), diff: {} };
  const line = keys.lineKey(previewRun, 'net');

  it.each<[string, Item[], Record<string, string>?]>([
    ['through an output that lists its keys', [{ ...line, result: { outputs: { a: ofProduction.join(' ') } } }]],
    [
      'through a parameter that is shaped like a reference',
      [{ ...line, spec: { params: { stack: { saved: { object: savedPlan } } } } }],
    ],
    ['through a reference of its own', [{ ...line, result: { stack: { saved: { object: savedPlan } } } }]],
    ['through a report that quotes its keys', [], { [`runs/${previewRun}/report-1.json`]: ofProduction.join() }],
  ])('%s', (_, items, objects) => {
    const { item, object } = sorted(withMore([...items, diff], objects));
    expect(new Set([...ofProduction.flatMap(object), ...item(diff)])).toEqual(new Set(['production']));
  });
});

describe('a preview keeps', () => {
  const plan: PlanDocument = { ...JSON.parse(released.objects[document]?.[0] ?? ''), environment: 'preview' };
  const withPlan = withMore([], { [planKey(planDigest(plan))]: canonicalJson(plan) });

  it('its plan and the plan’s diffs, after the run that made them has expired', () => {
    const { item, object } = sorted(withPlan);
    expect(object(planKey(planDigest(plan)))).toEqual(['preview']);
    expect(item({ ...keys.planDiffKey(planDigest(plan), 'net') })).toEqual(['preview']);
  });

  it('the digests of its planned values, whose key is computed and stored nowhere', () => {
    const key = attributeDigestsKey(plan.lines[0]?.effects ?? []);
    expect(sorted(released).object(key)).toEqual(['production']);
    expect(sorted(withPlan).object(key)).toEqual(['preview', 'production']);
  });

  it.each([
    `tools/plan/${previewRun}-0-abcdefgh_ijklmnop-qrst/result`,
    `tools/plan/${previewRun}-shared-abcdefghijklmnopqrstuv/job-0`,
    `runs/details/${previewRun}/01JABCDEFGHJKMNPQRSTVWXYZ0`,
    `plans/facts/${'a'.repeat(64)}-${previewRun}.json`,
    `plans/declared/${previewRun}.json`,
    `plans/saved/json/${previewRun}/01JABCDEFGHJKMNPQRSTVWXYZ0`,
    `teardown/${previewRun}/01JABCDEFGHJKMNPQRSTVWXYZ0`,
  ])('%s, which no item names', (key) => {
    expect(sorted(released).object(key)).toEqual(['preview']);
    const expired = released.items.filter(({ pk }) => pk !== keys.runPartition(previewRun));
    expect(sorted({ ...released, items: expired }).object(key)).toEqual(['preview']);
  });

  it('the plan file of its run, and the changes behind its dashboard row', () => {
    const run = { ...keys.runKey(previewRun), plan: { name: 'main', path: 'p.yaml', object: 'plans/abc.yaml' } };
    const row = { plan: 'main', environment: 'preview', version: '1', pending: { digest: 'def' } };
    const { object } = sorted(withMore([run, { ...keys.rowKey('7101', 'main', 'preview'), ...row }]));
    expect(['plans/abc.yaml', 'plans/effects/def.json'].flatMap(object)).toEqual(['preview', 'preview']);
  });

  it('the saved plans that its run was started with', () => {
    const run = { ...keys.runKey(previewRun), options: { busy: 'wait', plans: [{ object: 'plans/saved/own' }] } };
    expect(sorted(withMore([run])).object('plans/saved/own')).toEqual(['preview']);
  });

  it('its scan schedule, and the changes behind its findings, which production shares if a dashboard request names them', () => {
    const schedule = { ...keys.scanKey('7101', 'preview') };
    const marker = { box: 'apply', plan: 'main', environment: 'preview', digest: 'b', run: 'one', no: 0 } as const;
    const request = {
      ...keys.dashboardRequestKey('7101', checkboxId(marker)),
      ...marker,
      state: 'asked',
      version: '1',
    };
    const findings = { apply: { digest: 'b' }, repair: { digest: 'c' }, lines: [{ stack: { box: { digest: 'd' } } }] };
    const { item, object } = sorted(withMore([request], { [findingsKey(previewRun)]: JSON.stringify(findings) }));
    expect(item(schedule)).toEqual(['preview']);
    expect(['b', 'c', 'd'].map(effectsKey).map(object)).toEqual([['preview', 'production'], ['preview'], ['preview']]);
  });

  it('the files of a `destroy` command whose run is forgotten', () => {
    const [{ items }] = storesIn('test/upgrade/released/db10a583/commands.json.gz') as [Store];
    const ledger = structuredClone(items.find(({ sk }) => sk === 'LEDGER#app')) as Item;
    const [{ command }] = ledger['entries'] as [{ command: { last: object } }];
    Object.assign(command.last, { checkout: { object: 'teardown/forgotten/1', sealed: 'a', sha256: 'b' } });
    const { object } = sorted({ items: [ledger], objects: {} });
    expect([object('teardown/forgotten/1'), object('teardown/forgotten/2')]).toEqual([['preview'], ['production']]);
  });
});

describe('production gets what cannot be attributed', () => {
  it.each<Item>([
    { pk: 'FUTURE#7101#main#preview#pr-7', sk: 'HEAD' },
    { pk: 'REPO#7101', sk: 'FUTURE#production' },
    { pk: 'PLAN#abc', sk: `FUTURE#${previewRun}` },
    { pk: 'SCOPE#7101', sk: 'HEAD' },
    { pk: 'SCOPE#7101#main#%E0#main', sk: 'HEAD' },
    { pk: 'DASH#7101', sk: 'ROW#main' },
    { pk: 'RUN#unknown', sk: 'SEALED' },
    { pk: 'CLAIM#abc', sk: 'CLAIM' },
    { pk: 'CLAIM#abc', sk: 'CLAIM', scope: '7101', line: 'a' },
    { pk: 'CLAIM#abc', sk: 'CLAIM', scope: '7101#main#preview#pr-7', line: 'a', users: 1 },
  ])('the item $pk $sk', (item) => {
    expect(sorted(withMore([item])).item(item)).toEqual(['production']);
  });

  it.each([
    `future/${previewRun}/a`,
    `plans/future/${previewRun}.json`,
    'receipts/7101/a.json',
    'receipts/gate-events/7101',
    'drift/7101/main/%E0/main/a.json',
    'tools/plan/cache/abc',
    `tools/future/${previewRun}/a`,
  ])('the object %s', (key) => {
    expect(sorted(released).object(key)).toEqual(['production']);
  });

  it('a plan that does not match its digest', () => {
    const altered = released.objects[document]?.[0]?.replace('"production"', '"preview"') ?? '';
    expect(sorted(withMore([], { [document]: altered })).object(document)).toEqual(['production']);
  });

  it('a run whose record is damaged, whatever its receipt says', () => {
    const { object } = sorted(withMore([{ ...keys.runKey(previewRun), environment: 7 }]));
    expect(object(`runs/${previewRun}/report-1.json`)).toEqual(['production']);
  });
});

describe('a new kind of record needs a decision', () => {
  const sources = filesMatching(['{shared,functions}/**/!(*.test|*.fixture).ts'])
    .filter((file) => !/^functions\/demo\/|\/tests\/|^shared\/(?:table|store\/sides)\//.test(file))
    .map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }));
  const matches = (pattern: RegExp) =>
    sources.flatMap(({ file, text }) => [...text.matchAll(pattern)].map(([, found = '']) => ({ file, found })));

  it('in item-owners.ts, for each key of shared/table', () => {
    const address = Object.assign('a', { pk: 'OUTBOX#a', repository: 'a', plan: 'a', environment: 'a' });
    const built = Object.values<unknown>({ ...keys, ...outboxKeys })
      .map((one) => (typeof one === 'function' ? orUndefined(() => one(address, 'a', 'a', 'a')) : one))
      .filter((one): one is Key => typeof one === 'object' && one !== null && 'sk' in one);
    const named = Object.keys({ ...keys, ...outboxKeys }).filter((name) => /Key$/.test(name));
    // `scopeKey` and `notificationSortKey` are texts, and `lineOfKey` reads a key.
    expect(built).toHaveLength(named.length - 3);
    expect(built.filter((key) => !kindOfItem(key))).toEqual([]);
  });

  it('in item-owners.ts, for each key that is built elsewhere', () => {
    const partitions = matches(/(?:\bpk: |[pP]artition = (?:\(.*=>\s*)?)['`]([A-Z][A-Z_-]+)[#'`]/g);
    expect(partitions.map(({ found }) => found)).toEqual(expect.arrayContaining(['REVIEW', 'KEYS', 'REPOSITORIES']));
    expect(partitions.filter(({ found }) => !kindOfItem({ pk: found, sk: '' }))).toEqual([]);
    // These keys cannot be told from the text. Give a new one its entry, then list it here.
    const computed = matches(/\bpk: (`\$\{|(?:repository|dashboard|plan)Partition\([^()]*\),\s+sk: ['`])/g);
    expect(computed.map(({ file }) => file).sort()).toEqual([
      'shared/store/lease/adoption-record.ts',
      'shared/store/previews/preview-record.ts',
      'shared/store/repositories/handled-refs.ts',
    ]);
  });

  it('in object-owners.ts, for each folder below plans/, tools/ and runs/', () => {
    const folders = matches(/['`]((?:plans|runs|tools\/(?:plan|apply))\/[a-z-]+)\//g).map(({ found }) => found);
    expect(folders).toEqual(expect.arrayContaining(['plans/effects', 'runs/details', 'tools/plan/generated']));
    expect(folders.filter((folder) => folderOfObject(`${folder}/a`) !== folder)).toEqual([]);
  });
});
