import { describe, expect, it } from 'vitest';
import { rootNode } from '../../../json/json-node.ts';
import type { Json } from '../../../json/json-value.ts';
import type { ExportedState } from './exported-state.ts';
import { managedUrns, parseExportedState, updateProgress } from './exported-state.ts';
import { parsePreviewOutput } from './preview.ts';
import { event, type Held, recording, root, stream, summary, urn } from './pulumi.fixture.ts';
import { stateAt } from './state.ts';
import { createUpdateReader, findDeviations } from './update.ts';

const read = (output: Uint8Array) => {
  const reader = createUpdateReader(() => undefined);
  for (const line of Buffer.from(output).toString('utf8').split('\n')) reader.take(line);
  return reader.snapshot();
};
const updating = (changes: Readonly<Record<string, number>>) => summary(changes, { isPreview: false });
const stepsIn = (...events: readonly object[]) => parsePreviewOutput(stream(...events, summary({}))).steps;
const endedIn = (...events: readonly object[]) => read(stream(...events.flatMap((one) => [begunOf(one), one]))).done;
const begunOf = (ended: object): object => ({
  resourcePreEvent: (ended as { resOutputsEvent: object }).resOutputsEvent,
});
const unknown = '04da6b54-80e4-46f7-96ec-b56ff0331ba9';

describe('the update reader', () => {
  it.each([
    ['a stream of events', 'up.ndjson'],
    ['a preview document and multi-line events', 'up.json'],
  ])('parses %s', (_, name) => {
    const output = read(recording(name));
    expect(output).toMatchObject({ wrote: true, unread: false, summary: { failed: false } });
    expect(
      output.done.filter(({ op }) => op !== 'same').map(({ op, urn: of }) => `${op} ${of.split('::').at(-1)}`),
    ).toEqual(['update secretive']);
  });

  it.each(['up-violates-plan.ndjson', 'up-secret-moved.ndjson', 'up-plan-already-applied.ndjson'])(
    'reports no writes for an update rejected in its preview: %s',
    (name) => {
      expect(read(recording(name))).toMatchObject({ wrote: false, done: [], messages: [{ severity: 'error' }] });
    },
  );

  it('discards an oversized value', () => {
    const reader = createUpdateReader(() => undefined);
    const line = `{"a":"${'x'.repeat(1_000_000)}",`;
    for (let at = 0; at < 40; at++) reader.take(line);
    expect(reader.snapshot()).toMatchObject({ unread: true, wrote: true });
  });

  it('counts failed and unfinished steps as writes, but not reads', () => {
    const output = read(
      stream(
        event('begun', 'same', urn('s'), {}, {}),
        event('begun', 'read', urn('r'), undefined, {}),
        event('begun', 'create', urn('a'), undefined, {}),
        event('ended', 'create', urn('a'), undefined, {}),
        event('begun', 'create', urn('b'), undefined, {}),
        { resOpFailedEvent: { metadata: { op: 'create', urn: urn('b') }, status: 0, steps: 1 } },
        event('begun', 'update', urn('c'), {}, {}),
      ),
    );
    expect(output).toMatchObject({ wrote: true, summary: undefined });
    expect(
      read(stream(event('begun', 'same', urn('s'), {}, {}), event('begun', 'read', urn('r'), undefined, {}))),
    ).toMatchObject({ wrote: false });
  });

  it('ignores streamed preview events', () => {
    const planning = (one: object) =>
      Object.fromEntries(
        Object.entries(one).map(([key, body]) => [key, typeof body === 'object' ? { ...body, planning: true } : body]),
      );
    const events = [
      event('begun', 'create', urn('a'), undefined, {}),
      event('ended', 'create', urn('a'), undefined, {}),
    ];
    expect(read(stream(...events.map(planning), summary({ create: 1 })))).toMatchObject({
      wrote: false,
      done: [],
      summary: undefined,
      unread: false,
    });
  });

  it('ignores the refresh before an update', () => {
    const output = read(
      stream(
        event('begun', 'refresh', urn('a'), {}, {}),
        event('ended', 'update', urn('a'), {}, {}),
        event('begun', 'refresh', urn('b'), {}, {}),
        event('ended', 'delete', urn('b'), {}),
        event('begun', 'update', urn('a'), {}, {}),
        event('ended', 'update', urn('a'), {}, {}),
        updating({ update: 1 }),
      ),
    );
    expect(output.done.map(({ op, urn: of }) => `${op} ${of}`)).toEqual([`update ${urn('a')}`]);
    expect(output.unread).toBe(false);
  });

  it.each([
    ['a line that is not an event', Buffer.from('error: panic\n')],
    ['a summary that counts more than its events', stream(updating({ create: 1 }))],
    [
      'an event without a URN',
      stream({ resourcePreEvent: { metadata: { op: 'create', urn: 'x', old: null, new: null } } }),
    ],
  ])('marks the output as incomplete for %s', (_, output) => {
    expect(read(output)).toMatchObject({ unread: true, wrote: true });
  });
});

describe('findDeviations', () => {
  const planned = stepsIn(
    event('begun', 'create', urn('a'), undefined, { inputs: { size: 1, of: unknown, tags: [unknown, 'x'] } }),
    event('begun', 'update', urn('b'), { inputs: { size: 1 } }, { inputs: { size: 2 } }),
    event('begun', 'same', urn('c'), {}, {}),
    event('begun', 'same', root, {}, {}),
  );

  it.each([
    [
      'nothing, where every value came true',
      [
        event('ended', 'create', urn('a'), undefined, { inputs: { size: 1, of: 'id-7', tags: [3, 'x'] } }),
        event('ended', 'same', urn('c'), {}, {}),
      ],
      [],
    ],
    [
      'another value',
      [event('ended', 'create', urn('a'), undefined, { inputs: { size: 9, of: 'id-7', tags: [3, 'x'] } })],
      [urn('a')],
    ],
    [
      'one value more',
      [event('ended', 'create', urn('a'), undefined, { inputs: { size: 1, of: 'id-7', tags: [3, 'x'], more: 1 } })],
      [urn('a')],
    ],
    ['another operation', [event('ended', 'delete', urn('b'), { inputs: { size: 1 } })], [urn('b')]],
    [
      'an unplanned change',
      [event('ended', 'update', urn('c'), {}, {}), event('ended', 'create', urn('d'), undefined, {})],
      [urn('c'), urn('d')],
    ],
    [
      'reads are ignored',
      [event('ended', 'read', urn('e'), undefined, {}), event('ended', 'update', root, {}, {})],
      [],
    ],
  ])('%s', (_, events, expected) => {
    expect(findDeviations(planned, endedIn(...events))).toEqual(expected);
  });
});

describe('the progress of an interrupted update', () => {
  const resource = (of: string, held: Held = {}) =>
    stateAt(rootNode({ urn: of, id: 'i', custom: true, inputs: {}, outputs: {}, ...held } as unknown as Json));
  const state = (...resources: readonly ReturnType<typeof resource>[]): ExportedState => ({
    resources: resources.flatMap((one) => one ?? []),
    pending: new Set(),
  });
  const created = stepsIn(event('begun', 'create', urn('a'), undefined, { inputs: { size: 1 } }));
  const updated = stepsIn(
    event('begun', 'update', urn('a'), { inputs: { size: 1 }, outputs: { size: 1 } }, { inputs: { size: 2 } }),
  );
  const deleted = stepsIn(event('begun', 'delete', urn('a'), { id: 'i' }));
  const replaced = stepsIn(
    ...['create-replacement', 'replace', 'delete-replaced'].map((op) =>
      event(
        'begun',
        op,
        urn('a'),
        { id: 'i', inputs: { key: 1 } },
        op === 'delete-replaced' ? undefined : { inputs: { key: 2 } },
      ),
    ),
  );

  it.each([
    ['a create that is in the state', created, state(resource(urn('a'), { inputs: { size: 1 } })), true],
    ['a create that is not', created, state(), false],
    [
      'an interrupted create',
      created,
      { ...state(resource(urn('a'), { inputs: { size: 1 } })), pending: new Set([urn('a')]) },
      false,
    ],
    [
      'an update that the state shows',
      updated,
      state(resource(urn('a'), { inputs: { size: 2 }, outputs: { size: 2 } })),
      true,
    ],
    [
      'an update that it does not',
      updated,
      state(resource(urn('a'), { inputs: { size: 1 }, outputs: { size: 1 } })),
      false,
    ],
    ['a deletion', deleted, state(), true],
    ['a deletion that has not been', deleted, state(resource(urn('a'))), false],
    ['a complete replacement', replaced, state(resource(urn('a'), { id: 'j', inputs: { key: 2 } })), true],
    [
      'half a replacement, the old one still there',
      replaced,
      state(resource(urn('a'), { id: 'j', inputs: { key: 2 } }), resource(urn('a'), { delete: true })),
      false,
    ],
  ])('comes from the state: %s', (_, planned, now, is) => {
    expect(updateProgress(planned, [], now)).toEqual(
      is ? { done: [urn('a')], notDone: [] } : { done: [], notDone: [urn('a')] },
    );
  });

  it('comes from events if the state is unreadable or inconclusive', () => {
    const reported = endedIn(event('ended', 'create', urn('a'), undefined, { inputs: { size: 1 } }));
    expect(updateProgress(created, reported, undefined)).toMatchObject({ done: [urn('a')] });
    expect(updateProgress(created, [], undefined)).toMatchObject({ notDone: [urn('a')] });
    const same = stepsIn(
      event('begun', 'update', urn('a'), { inputs: { password: '[secret]' } }, { inputs: { password: '[secret]' } }),
    );
    const there = state(resource(urn('a'), { inputs: { password: '[secret]' } }));
    expect(updateProgress(same, [], there)).toMatchObject({ notDone: [urn('a')] });
    expect(updateProgress(same, endedIn(event('ended', 'update', urn('a'), {}, {})), there)).toMatchObject({
      done: [urn('a')],
    });
  });

  it('excludes the root stack, providers and deposed copies from managed resources', () => {
    const of = (name: string, more: object = {}) => ({
      urn: urn(name),
      type: 'aws:s3/bucket:Bucket',
      custom: true,
      ...more,
    });
    const resources = [
      { urn: root },
      { urn: urn('default', 'pulumi:providers:aws') },
      of('a'),
      of('b', { delete: true }),
    ];
    const exported = parseExportedState({
      version: 3,
      deployment: { resources, pending_operations: [{ resource: of('a'), type: 'creating' }] },
    } as unknown as Json);
    expect(managedUrns(exported)).toEqual([urn('a')]);
    expect([...exported.pending]).toEqual([urn('a')]);
    expect(managedUrns(parseExportedState({ version: 3 }))).toEqual([]);
  });
});

describe('truncated Pulumi output', () => {
  it('never throws anything but UnreadableError', () => {
    for (const name of ['preview-replace.ndjson', 'preview-replace.json', 'up.json', 'up.ndjson']) {
      const bytes = recording(name);
      for (let end = 1; end < bytes.length; end += 997) {
        const cut = bytes.subarray(0, end);
        expect(() => read(cut)).not.toThrow();
        try {
          parsePreviewOutput(cut);
        } catch (thrown) {
          expect((thrown as Error).name, (thrown as Error).stack ?? '').toBe('LockkeeperError');
        }
      }
    }
  });
});
