import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { openSearch } from '../../../test/support/canaries/search.ts';
import { canaries } from '../../../test/support/canaries/values.ts';
import { problemOf } from '../../errors/error.ts';
import { isList, isMap, type Json } from '../../json/json-value.ts';
import { fingerprintKey } from '../../secrets/keys.ts';
import { driftDocument } from '../format/document.ts';
import { driftLine, encodeDriftLine } from '../format/stream.ts';
import type { ShowPattern } from './parsing/show.ts';
import { bytesOf, read, recorded, recording } from './reader.fixture.ts';

const folder = new URL('../../../test/recordings/', import.meta.url);
const all = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((path) => /\.(?:json|ndjson)$/.test(path))
  .sort();
const key = fingerprintKey('a key of more than thirty-two characters');

/** Every attribute of every type in the recordings, and then some. */
const everything: readonly ShowPattern[] = [
  'terraform_data',
  'restapi_object',
  'local_file',
  'local_sensitive_file',
  'pulumi-nodejs:dynamic:Obj',
  'demo:index:Group',
  'aws:s3/bucket:Bucket',
  'aws:rds/instance:Instance',
].flatMap((type) =>
  [
    'input',
    'output',
    'triggers_replace',
    'id',
    'api_data',
    'api_response',
    'create_response',
    'data',
    'content',
    'content_base64',
    'filename',
    'name',
    'kind',
    'key',
    'password',
    'title',
    'acl',
    'ports',
    'tags',
    'replicas',
  ].map((attribute) => ({ type, segments: [attribute] })),
);

const modes = [{ show: [] }, { show: everything }, { show: [], key }, { show: everything, key }] as const;

/** Returns every output derived from an input: document, stream and notes, or the error. */
function outputsOf(input: Uint8Array, mode: (typeof modes)[number]): string[] {
  try {
    const { reading, kind } = read(input, mode);
    return [
      JSON.stringify(driftDocument(reading.records)),
      ...reading.records.map((record) => encodeDriftLine(driftLine(record))),
      ...reading.notes,
      kind,
    ];
  } catch (thrown) {
    return [JSON.stringify(problemOf(thrown)), String(thrown)];
  }
}

describe('no secret leaks (I1)', () => {
  it.each(all)('from %s, in any mode or encoding [SEC-22]', (path) => {
    const bytes = recording(path);
    const search = openSearch();
    for (const value of new Set(bytes.toString().match(/CANARY-[A-Za-z0-9-]+/g) ?? [])) search.learn(value, value);
    for (const mode of modes) expect(search.look(path, outputsOf(bytes, mode))).toEqual([]);
  });

  it('while listed, non-sensitive values are shown', () => {
    const shown = outputsOf(recording('terraform-drift/plan-drift.json'), { show: everything }).join('');
    expect(shown).toContain('edited-by-hand');
    expect(outputsOf(recording('terraform-drift/plan-drift.json'), { show: [], key }).join('')).not.toContain(
      'edited-by-hand',
    );
    expect(outputsOf(recording('pulumi/refresh-drift.ndjson'), { show: everything }).join('')).toContain(
      'edited-by-hand',
    );
  });
});

/** Fields that hold attribute values. */
const holders = new Set([
  'before',
  'after',
  'values',
  'value',
  'outputs',
  'inputs',
  'state',
  'config',
  'default',
  'constant_value',
  'message',
  'importing',
  'id',
]);

function planted(value: Json, plant: () => string, within = false): Json {
  if (isList(value)) return value.map((item) => planted(item, plant, within));
  if (isMap(value)) {
    // A state's root `values` holds modules, so only leaves below an attribute get a canary.
    const inside = (name: string) =>
      within || (holders.has(name) && !(isMap(value[name]) && 'root_module' in value[name]));
    return Object.fromEntries(Object.entries(value).map(([name, held]) => [name, planted(held, plant, inside(name))]));
  }
  return within && typeof value === 'string' ? plant() : value;
}

const documents = all.filter((path) => path.endsWith('.json') && path !== 'pulumi/up.json');

describe('a canary in every attribute', () => {
  it.each(documents)('%s', (path) => {
    const search = openSearch();
    let count = 0;
    const document = planted(recorded(path), () => {
      const value = `CANARY-planted-${count++}-${path.length}`;
      return value;
    });
    search.learn('planted', 'CANARY-planted-');
    expect(count).toBeGreaterThan(0);
    expect(search.look(path, outputsOf(bytesOf(document as object), { show: [] }))).toEqual([]);
    expect(search.look(path, outputsOf(bytesOf(document as object), { show: [], key }))).toEqual([]);
  });

  it.each(canaries.filter(({ isWord }) => isWord !== true))(
    '$name is masked everywhere once it is marked in one place',
    ({ value }) => {
      const search = openSearch();
      search.learn('it', value);
      const change = (before: object, after: object, before_sensitive: object, after_sensitive: object) => ({
        actions: ['update'],
        before,
        after,
        before_sensitive,
        after_sensitive,
      });
      const row = (name: string, change_: object) => ({
        address: `terraform_data.${name}`,
        mode: 'managed',
        type: 'terraform_data',
        name,
        change: change_,
      });
      const document = {
        format_version: '1.2',
        resource_drift: [
          // As in Terraform, `output` repeats `input`, but only `input` is marked.
          row(
            'tenant',
            change(
              { input: { note: value }, output: { note: 'was' } },
              { input: { note: 'is' }, output: { note: value } },
              { input: { note: true } },
              {},
            ),
          ),
          row('other', change({ input: `around ${value} it`, output: 'x' }, { input: 'y', output: [value] }, {}, {})),
          // Short values are not masked in names (see masking.ts).
          ...(value.length < 8
            ? []
            : [row('keys', change({ input: {} }, { input: { [value]: 1, plain: 1 } }, {}, {}))]),
        ],
      };
      const show = [
        { type: 'terraform_data', segments: ['input'] },
        { type: 'terraform_data', segments: ['output'] },
      ];
      const output = outputsOf(bytesOf(document), { show, key } as (typeof modes)[number]);
      expect(search.look('output', output)).toEqual([]);
      expect(output.join('')).toContain('"path":"output.note"');
    },
  );

  it('masks the leaves of a marked value that is itself JSON (terraform-drift)', () => {
    const change = {
      actions: ['update'],
      before: { data: '{"pin":"CANARY-leaf-of-json","n":[7391846205]}', copy: 'a', pin: 1 },
      after: { data: '', copy: 'CANARY-leaf-of-json', pin: 7391846205 },
      before_sensitive: { data: true },
      after_sensitive: {},
    };
    const document = {
      format_version: '1.2',
      resource_drift: [{ address: 'x.y', mode: 'managed', type: 'x', change }],
    };
    const { records } = read(document, {
      show: ['data', 'copy', 'pin'].map((name) => ({ type: 'x', segments: [name] })),
    }).reading;
    expect(records[0]?.attributes).toEqual([
      { path: 'copy', sensitive: true },
      { path: 'data', sensitive: true },
      { path: 'pin', sensitive: true },
    ]);
  });

  it('is masked in instance keys, which stay distinct', () => {
    const secrets = ['CANARY-key-one-77aa', 'CANARY-key-two-88bb'];
    const row = (key: string) => ({
      address: `module.m["${key}"].x.y["${key}"]`,
      mode: 'managed',
      type: 'x',
      change: { actions: ['delete'], before: {}, after: null },
    });
    const outputs = Object.fromEntries(
      secrets.map((before, index) => [
        `o${index}`,
        { actions: ['no-op'], before, after: before, before_sensitive: true, after_sensitive: true },
      ]),
    );
    const { records } = read({
      format_version: '1.2',
      resource_drift: secrets.map(row),
      output_changes: outputs,
    }).reading;
    expect(JSON.stringify(records)).not.toContain('CANARY');
    expect(new Set(records.map(({ address }) => address)).size).toBe(2);
    expect(driftDocument(records).counts.missing).toBe(2);
  });

  it('is masked in sensitive variables and their defaults', () => {
    const change = {
      actions: ['update'],
      before: { a: 'CANARY-of-a-variable', b: 'x' },
      after: { a: 'y', b: 'CANARY-of-a-default' },
      before_sensitive: {},
      after_sensitive: {},
    };
    const document = {
      format_version: '1.2',
      variables: { password: { value: 'CANARY-of-a-variable' }, title: { value: 'y' } },
      resource_drift: [{ address: 'x.y', mode: 'managed', type: 'x', change }],
      configuration: {
        root_module: { variables: { password: { sensitive: true, default: 'CANARY-of-a-default' }, title: {} } },
      },
    };
    const show = [
      { type: 'x', segments: ['a'] },
      { type: 'x', segments: ['b'] },
    ];
    expect(read(document, { show }).reading.records[0]?.attributes).toEqual([
      { path: 'a', sensitive: true },
      { path: 'b', sensitive: true },
    ]);
  });

  it('reveals only by fingerprint that a hidden value changed', () => {
    const attributesWith = (after: string) => {
      const change = {
        actions: ['update'],
        before: { note: 'a' },
        after: { note: after },
        before_sensitive: {},
        after_sensitive: {},
      };
      return read(
        { format_version: '1.2', resource_drift: [{ address: 'x.y', mode: 'managed', type: 'x', change }] },
        { key },
      ).reading.records[0]?.attributes?.[0];
    };
    const [one, again, other] = [attributesWith('b'), attributesWith('b'), attributesWith('c')];
    expect(one).toEqual(again);
    expect(one).toMatchObject({ path: 'note', fingerprints: { key: key.id } });
    expect(one?.fingerprints?.before).toBe(other?.fingerprints?.before);
    expect(one?.fingerprints?.after).not.toBe(other?.fingerprints?.after);
    expect(Object.keys(one ?? {}).sort()).toEqual(['fingerprints', 'path']);
  });
});
