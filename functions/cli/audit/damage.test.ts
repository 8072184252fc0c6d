import { describe, expect, test } from 'vitest';
import { commitOf, createHarness, type Harness } from '../../../test/support/harness/harness.ts';
import { receipt, recordsIn } from './export.fixture.ts';
import { chainOf, preview, pushed, reject, withObjects } from './releases.fixture.ts';

describe('damage', () => {
  async function threeReceipts(): Promise<Harness> {
    const harness = createHarness();
    for (const push of ['one', 'two', 'three']) {
      harness.clock.advance(1000);
      await harness.release(7, push, preview(7, push));
    }
    return harness;
  }
  const changing = (
    harness: Harness,
    isTarget: (key: string, body: string) => boolean,
    edit: (body: string) => string,
  ) =>
    withObjects(harness, (objects) => ({
      async get(key, version) {
        const found = await objects.get(key, version);
        return found && isTarget(key, found.body) ? { ...found, body: edit(found.body) } : found;
      },
    }));
  const isLink = (commit: string) => (key: string, body: string) =>
    key.endsWith('/latest.json') && JSON.parse(body).commit === commitOf(commit);

  async function failing(harness: Harness): Promise<string[]> {
    const result = await receipt(harness, ['--export', 'jsonl']);
    expect(result).toMatchObject({ exit: 1, problem: { code: 'RECEIPT_CORRUPT' } });
    return recordsIn(result).map(({ status, chain, error }) => `${status} ${chain} ${error?.code ?? ''}`.trim());
  }

  test.each([
    ['cut short', (body: string) => body.slice(0, 50), 'RECEIPT_CORRUPT'],
    ['without lines', (body: string) => JSON.stringify({ ...JSON.parse(body), lines: 1 }), 'RECEIPT_CORRUPT'],
    [
      'with a damaged ruling',
      (body: string) => JSON.stringify({ ...JSON.parse(body), ruling: { denials: 1 } }),
      'RECEIPT_CORRUPT',
    ],
    ['of a newer format', (body: string) => JSON.stringify({ ...JSON.parse(body), format: 2 }), 'RECEIPT_VERSION'],
  ])('a receipt %s gets a record, and its intact copy is exported', async (_, edit, code) => {
    expect(await failing(changing(await threeReceipts(), isLink('two'), edit))).toEqual([
      'complete broken',
      `unreadable broken ${code}`,
      'complete unlinked',
      'complete broken',
    ]);
  });

  test('an edited or deleted receipt breaks its chain [SEC-375]', async () => {
    const harness = await threeReceipts();
    for (const commit of ['two', 'three']) {
      const edited = changing(harness, isLink(commit), (body) => body.replace('"mona"', '"kim"'));
      expect(await failing(edited)).toEqual(Array(3).fill('complete broken'));
    }
    const [newest, middle] = await harness.bucket.objects.versions(chainOf('preview/pr-7'));
    const without = (isGone: (key: string, version: string) => boolean): Harness =>
      withObjects(harness, (objects) => ({
        async list(prefix, after) {
          const page = await objects.list(prefix, after);
          return { ...page, versions: page.versions.filter(({ key, version }) => !isGone(key, version)) };
        },
      }));
    for (const gone of [newest, middle])
      expect(await failing(without((_, version) => version === gone?.version))).toContain('complete unlinked');
    expect(await failing(without((key) => key.endsWith('/latest.json')))).toEqual(Array(3).fill('complete unlinked'));
    expect(await failing(without(() => true))).toEqual([]);
  });

  test('the record of a rejection is reported if it is damaged or overwritten [MUT-372]', async () => {
    const harness = createHarness();
    await reject(harness, await pushed(harness, 'one'), 'no');
    const damaged = changing(
      harness,
      (key) => key.includes('/ended/'),
      () => 'null',
    );
    expect(await failing(damaged)).toEqual(['unreadable none RECEIPT_CORRUPT', 'recorded none']);
    const key = harness.bucket.keys().find((one) => one.includes('/ended/')) ?? '';
    harness.bucket.plant(key, harness.bucket.bodies(key).join().replace('"rejected"', '"complete"'));
    expect(await failing(harness)).toEqual(['rejected none', 'recorded none']);
  });
});
