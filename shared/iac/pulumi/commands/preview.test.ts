import { describe, expect, it } from 'vitest';
import { parsePreviewOutput } from './preview.ts';
import { event, line, preview, recordedPreview, recording, root, stream, summary, urn } from './pulumi.fixture.ts';

const lines = (output: Uint8Array): string[] => preview(output).changes.map(line);

describe('a Pulumi preview', () => {
  it.each(['preview-noop.json', 'preview-over-drift.json'])('has no changes in %s', (name) => {
    expect(lines(recording(name))).toEqual([]);
  });

  it.each([
    [
      'preview-refresh',
      [
        'update demo:index:Group$pulumi-nodejs:dynamic:Obj::grp-child kind title',
        'update pulumi-nodejs:dynamic:Obj::alpha name',
        'create pulumi-nodejs:dynamic:Obj::beta.v2',
        'update pulumi-nodejs:dynamic:Obj::secretive',
      ],
    ],
    [
      'preview-replace',
      [
        'delete+create pulumi-nodejs:dynamic:Obj::alpha key!',
        'update pulumi-nodejs:dynamic:Obj::beta.v2 size',
        'create+delete pulumi-nodejs:dynamic:Obj::secretive key!',
      ],
    ],
  ] as const)('as recorded in %s', (name, expected) => {
    expect(recordedPreview(name).changes.map(line)).toEqual(expected);
  });

  it.each(['preview-refresh', 'preview-replace'])(
    'yields the same changes and fingerprints without the document: %s',
    (name) => {
      expect(preview(recording(`${name}.ndjson`)).changes).toEqual(recordedPreview(name).changes);
    },
  );

  it('refuses a document that lacks a change of the events', () => {
    const [events, document] = [recording('preview-replace.ndjson'), recording('preview-noop.json')];
    expect(() => preview(events, {}, { document: parsePreviewOutput(document) })).toThrow('counts more');
  });

  it('keeps both orders of a replacement apart', () => {
    const [old, now] = [{ inputs: { size: 1 } }, { inputs: { size: 2 } }];
    const parts = (...ops: readonly string[]) =>
      stream(
        ...ops.map((op) => event('begun', op, urn('a'), old, op === 'delete-replaced' ? undefined : now)),
        summary({ replace: 1 }),
      );
    expect(lines(parts('create-replacement', 'replace', 'delete-replaced'))).toEqual([
      'create+delete aws:s3/bucket:Bucket::a size',
    ]);
    expect(lines(parts('delete-replaced', 'replace', 'create-replacement'))).toEqual([
      'delete+create aws:s3/bucket:Bucket::a size',
    ]);
  });

  it.each([
    ['a read', [event('begun', 'read', urn('a'), undefined, {})], ['read aws:s3/bucket:Bucket::a']],
    ['an import', [event('begun', 'import', urn('a'), {}, {})], ['import aws:s3/bucket:Bucket::a']],
    [
      'a resource that is kept when it is deleted',
      [event('begun', 'delete', urn('a'), { retainOnDelete: true })],
      ['forget aws:s3/bucket:Bucket::a'],
    ],
    ['a discarded read', [event('begun', 'discard', urn('a'), {})], ['forget aws:s3/bucket:Bucket::a']],
    [
      'a resource under another name',
      [event('begun', 'same', urn('b'), { urn: urn('a') }, {})],
      ['none aws:s3/bucket:Bucket::b (was aws:s3/bucket:Bucket::a)'],
    ],
    [
      'a deposed copy',
      [
        event('begun', 'same', urn('a'), {}, {}),
        event('begun', 'delete-replaced', urn('a'), { id: 'old', delete: true }),
      ],
      ['delete aws:s3/bucket:Bucket::a (deposed cba06b57)'],
    ],
    [
      'a replacement with an earlier deposed copy',
      [
        event('begun', 'create-replacement', urn('a'), { id: 'i' }, {}),
        event('begun', 'replace', urn('a'), { id: 'i' }, {}),
        event('begun', 'delete-replaced', urn('a'), { id: 'i' }),
        event('begun', 'delete-replaced', urn('a'), { id: 'old', delete: true }),
      ],
      ['create+delete aws:s3/bucket:Bucket::a', 'delete aws:s3/bucket:Bucket::a (deposed cba06b57)'],
    ],
    [
      'a resource whose name holds dots and colons',
      [event('begun', 'create', urn('a.b::c.v2'), undefined, {})],
      ['create aws:s3/bucket:Bucket::a.b::c.v2'],
    ],
    ['the stack itself', [event('begun', 'create', root, undefined, {})], []],
    [
      'outputs of the stack',
      [
        event('begun', 'same', root, {}, {}),
        event('ended', 'same', root, { outputs: { url: 'a', gone: 1 } }, { outputs: { url: 'b', fresh: 1 } }),
      ],
      ['create output.fresh', 'delete output.gone', 'update output.url'],
    ],
    [
      'a component',
      [event('begun', 'create', urn('g', 'shop:index:Group'), undefined, {})],
      ['create shop:index:Group::g'],
    ],
  ])('names %s', (_, events, expected) => {
    expect(lines(stream(...events, summary({})))).toEqual(expected);
  });

  it.each([
    [
      'an operation that is not known',
      stream(event('begun', 'transmute', urn('a'), {}, {}), summary({})),
      'unknown operation `transmute`',
    ],
    [
      'conflicting steps for one resource',
      stream(
        event('begun', 'create', urn('a'), undefined, {}),
        event('begun', 'create', urn('a'), undefined, {}),
        summary({}),
      ),
      'conflicting steps',
    ],
    ['a truncated stream', stream(event('begun', 'create', urn('a'), undefined, {})), 'no summary'],
    [
      'a summary that counts more than its events',
      stream(event('begun', 'update', urn('a'), {}, {}), summary({ update: 2 })),
      'counts more',
    ],
    ['a summary of a preview that failed', stream(summary({}, { result: 'failed' })), 'reports a failure'],
    ['a state that may be damaged', stream(summary({}, { maybeCorrupt: true })), 'may be corrupt'],
    ['a line that is not an event', Buffer.from('Previewing update (dev)\n'), 'expected a JSON value'],
    ['half a line', Buffer.from('{"sequence":1,\n'), 'unexpected end of JSON'],
    [
      'a step without a URN',
      stream({ resourcePreEvent: { metadata: { op: 'create', urn: 'bucket', old: null, new: null } } }, summary({})),
      'URN',
    ],
  ])('refuses %s', (_, output, says) => {
    expect(() => lines(output)).toThrow(says);
  });

  it('uses the provider’s changed paths, or else compares inputs', () => {
    const detailedDiff = {
      'tags.Name': { diffKind: 'update', inputDiff: true },
      'list[0].x': { diffKind: 'add-replace' },
    };
    const [old, now] = [{ inputs: { a: 1, b: { c: [1, 2] } } }, { inputs: { a: 1, b: { c: [1, 3] } } }];
    expect(lines(stream(event('begun', 'update', urn('a'), old, now, { detailedDiff }), summary({})))).toEqual([
      'update aws:s3/bucket:Bucket::a list[0].x! tags.Name',
    ]);
    expect(lines(stream(event('begun', 'update', urn('a'), old, now), summary({})))).toEqual([
      'update aws:s3/bucket:Bucket::a b.c[1]',
    ]);
    expect(lines(stream(event('begun', 'update', urn('a'), old, now, { diffs: ['b'] }), summary({})))).toEqual([
      'update aws:s3/bucket:Bucket::a b',
    ]);
  });

  it('fingerprints both sides, with all secrets treated alike', () => {
    const secret = (ciphertext: string) => ({
      '4dabf18193072939515e22adb298388d': '1b47061264138c4ac30d75fd1eb44270',
      ciphertext,
    });
    const of = (old: object, now: object) =>
      preview(stream(event('begun', 'update', urn('a'), old, now), summary({}))).changes[0];
    const first = of({ outputs: { size: 1 } }, { inputs: { size: 2, password: secret('[secret]') } });
    expect(of({ outputs: { size: 1 } }, { inputs: { size: 2, password: '[secret]' } })).toEqual(first);
    expect(of({ outputs: { size: 9 } }, { inputs: { size: 2, password: '[secret]' } })?.before).not.toEqual(
      first?.before,
    );
    expect(of({ outputs: { size: 1 } }, { inputs: { size: 3, password: '[secret]' } })?.after).not.toEqual(
      first?.after,
    );
    expect(
      of({ id: 'other', outputs: { size: 1 } }, { inputs: { size: 2, password: '[secret]' } })?.before,
    ).not.toEqual(first?.before);
  });

  it('shows listed attributes except secrets and sensitive names', () => {
    const old = {
      inputs: {},
      outputs: { size: 1, user: { name: 'a', db_password: 'CANARY-1' }, url: 'a', key: '[secret]' },
    };
    const now = {
      inputs: {
        size: 2,
        user: { name: 'b', db_password: 'CANARY-2' },
        url: 'https://x:CANARY-3@host',
        key: 'CANARY-4',
      },
    };
    const show = ['size', 'user', 'user.name', 'user.db_password', 'url', 'key', 'same'].map(
      (path) => `aws:s3/bucket:Bucket#${path}`,
    );
    const { changes } = preview(stream(event('begun', 'update', urn('a'), old, now), summary({})), { show });
    expect(changes[0]?.shown).toEqual([
      { path: 'size', before: 1, after: 2 },
      { path: 'user.name', before: 'a', after: 'b' },
    ]);
    expect(JSON.stringify(changes)).not.toContain('CANARY');
  });

  it('shows no unknown value', () => {
    const now = { inputs: { size: '04da6b54-80e4-46f7-96ec-b56ff0331ba9' } };
    const { changes } = preview(
      stream(event('begun', 'update', urn('a'), { outputs: { size: 1 } }, now), summary({})),
      {
        show: ['aws:s3/bucket:Bucket#size'],
      },
    );
    expect(changes[0]?.shown).toEqual([{ path: 'size', before: 1 }]);
  });

  it('exposes recorded values only as fingerprints', () => {
    for (const name of ['preview-replace', 'preview-refresh']) {
      const text = JSON.stringify(recordedPreview(name).changes);
      for (const value of ['edited-by-hand', '"first"', '"two"', 'CANARY', 'program text'])
        expect(text).not.toContain(value);
    }
  });
});
