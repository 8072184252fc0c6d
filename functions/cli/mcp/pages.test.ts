import { expect, it } from 'vitest';
import { createPages, type Page, pageSize } from './pages.ts';

const times = <T>(length: number, create: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => create(index));
const lines = times(1000, (index) => ({
  id: `line-${index}`,
  status: index === 999 ? 'blocked' : 'create',
  label: 'x'.repeat(300),
}));
const head = {
  ok: false,
  command: 'apply',
  error: { code: 'ENV_NOT_APPROVED', message: 'Waiting.' },
  commands: { approve: 'lockkeeper approve 3f' },
} as const;
const large = { ...head, receipt: { lines, status: 'awaiting' } };

function append(document: unknown, [key, ...path]: readonly (string | number)[], more: unknown): unknown {
  if (key !== undefined)
    return Object.assign(document as object, { [key]: append(Reflect.get(document as object, key), path, more) });
  if (typeof document === 'string') return document + more;
  return Array.isArray(document) ? document.concat(more) : { ...(document as object), ...(more as object) };
}

it.each(
  Object.entries({
    '1,000 lines': large,
    'several lists': { lines, drift: lines, warnings: lines },
    'one huge line among others': { lines: [lines[0], { changes: lines }, lines[1]] },
    'thousands of keys': { inputs: Object.fromEntries(times(5000, (index) => [`KEY_${index}`, 'value'])) },
    'many large keys': { inputs: Object.fromEntries(times(100, (index) => [`KEY_${index}`, 'x'.repeat(2000)])) },
    'a long diff': { diffs: [{ diff: '"😀"\n'.repeat(30_000) }] },
  }),
)('splits %s into bounded pages that add up to the envelope', (_name, fields) => {
  const pages = createPages();
  const bounded = (page: Page): Page => {
    expect(JSON.stringify(page).length).toBeLessThan(pageSize * 1.05);
    expect(JSON.stringify(page)).not.toContain('\\ud83d');
    return structuredClone(page);
  };
  const { truncated = [], ...document } = bounded(pages.first({ ...fields, ...head }));
  expect(document).toMatchObject(head);
  const queue = [...truncated];
  for (const { cursor } of queue) {
    const page = bounded(pages.next(cursor));
    append(document, page.path ?? [], page.value);
    queue.push(...(page.truncated ?? []));
  }
  expect(document).toEqual({ ...fields, ...head });
});

it('counts the statuses of omitted lines, and keeps only the last eight large results', () => {
  const pages = createPages();
  const [oldest, kept] = times(9, () => pages.first(large).truncated?.[0]);
  expect(kept).toMatchObject({ path: ['receipt', 'lines'], total: 1000, statuses: { create: 999, blocked: 1 } });
  expect(pages.first(head)).toBe(head);
  expect(pages.next(kept?.cursor ?? '').offset).toBe(1000 - (kept?.remaining ?? 0));
  expect(() => pages.next(oldest?.cursor ?? '')).toThrow('Unknown cursor');
});
