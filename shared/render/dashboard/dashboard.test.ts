import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type CheckboxMarker, checkboxKey } from '../../model/dashboard/checkbox.ts';
import {
  formatCheckboxMarker,
  parseCheckboxes,
  parseDashboardVersion,
  rootMarker,
} from '../../model/dashboard/marker.ts';
import { truncateChanges } from '../../reporting/dashboard/row-changes.ts';
import { type Row, rowState } from '../../store/dashboard/row.ts';
import { maxDashboardLength, renderDashboard } from './dashboard.ts';
import type { DashboardData } from './dashboard-data.ts';
import { sampleRow, sampleRows } from './sample-rows.fixture.ts';

const facts = (rows: readonly Row[], more: Partial<DashboardData> = {}): DashboardData => ({
  at: { branch: 'main', installation: 'Lockkeeper' },
  rows,
  checked: new Map(),
  answered: new Map(),
  previews: 2,
  freezes: [],
  scanning: [],
  rescan: { run: 'f00d', digest: 'd'.repeat(64) },
  ...more,
});
const bodyOf = (rows: readonly Row[], more?: Partial<DashboardData>): string => renderDashboard(facts(rows, more));

describe('renderDashboard', () => {
  it('matches the golden file for every row state', async () => {
    await expect(
      `${bodyOf(sampleRows, { freezes: [{ environment: 'production', reason: 'the fair', until: '2026-01-07T00:00:00.000Z', by: 'ada' }] })}\n`,
    ).toMatchFileSnapshot('golden/every-state.md');
  });

  it('starts with the root marker', () => {
    expect(bodyOf([]).split('\n')[0]).toBe(rootMarker);
    expect(parseDashboardVersion(bodyOf(sampleRows).replaceAll('\n', '\r\n'))).toBe(1);
  });

  it('has only the rescan checkbox when everything is in sync', () => {
    const body = bodyOf([sampleRow('main')]);
    expect(parseCheckboxes(body).map(({ marker }) => marker.box)).toEqual(['rescan']);
    expect(body).not.toContain('drift');
  });

  it('omits a zero drift count', () => {
    const line = (rows: readonly Row[]) =>
      bodyOf(rows)
        .split('\n')
        .find((one) => one.includes(' pending**'));
    expect(line([sampleRow('main')])).toBe('**0 pending** · 0 deploying · 0 failed to plan · 1 in sync');
    expect(line(sampleRows)).toBe(
      '**1 pending** · 1 drifted · 1 deploying · 1 failed to plan · 2 in sync · 1 failed run · ⚠️ **1 with destructive changes**',
    );
  });

  it('shows a banner only with a URL and repeats the counts in its alt text', () => {
    expect(bodyOf(sampleRows)).not.toContain('<picture>');
    const body = bodyOf([sampleRow('main', { drift: { ...driftOf('x'), counts: { changed: 1 } } })], {
      pictures: 'https://pictures.example.com',
    });
    expect(body).toContain('srcset="https://pictures.example.com/drift-dark.svg"');
    expect(body).toContain(
      'alt="Lockkeeper: drift detected. 0 pending, 1 drifted, 0 deploying, 0 failed to plan, 0 in sync."',
    );
  });

  it('places the drift section after the pending section', () => {
    const headings = bodyOf(sampleRows)
      .split('\n')
      .filter((line) => line.startsWith('### '));
    expect(headings).toEqual([
      '### Deploying (1)',
      '### Pending (1)',
      '### Drifted (1)',
      '### Plan failed (1)',
      '### In sync (2)',
      '### Recently deployed',
    ]);
    expect(bodyOf(sampleRows)).toContain(
      '\nThese resources were changed outside Lockkeeper. **Repair** restores only their last applied configuration. Deleted resources are recreated without their data.\n',
    );
  });

  it('shows drift below pending changes, with separate checkboxes', () => {
    const body = bodyOf(sampleRows.slice(0, 1));
    expect(parseCheckboxes(body).map(({ marker: { box, digest } }) => `${box} ${digest.slice(0, 2)}`)).toEqual([
      'rescan dd',
      'apply aa',
      'repair bb',
    ]);
    expect(body.indexOf('Drift details')).toBeGreaterThan(body.indexOf('Planned changes'));
  });

  it('ranks row states: deploying, plan failed, pending, drifted, in sync', () => {
    const everything = {
      ...sampleRows[0],
      ...sampleRows[1],
      ...sampleRows[2],
      ...sampleRows[3],
      pending: sampleRows[0]?.pending,
    } as Row;
    const { open: _open, ...failed } = everything;
    const { failed: _failed, ...pending } = failed;
    const { pending: _pending, ...drift } = pending;
    const { drift: _drift, ...rest } = drift;
    expect([everything, failed, pending, drift, rest].map(rowState)).toEqual([
      'deploying',
      'preview-failed',
      'pending',
      'drift',
      'in-sync',
    ]);
  });

  it('keeps the checkbox of an active request selected and names the requester', () => {
    const marker: CheckboxMarker = {
      box: 'repair',
      plan: 'catalog',
      environment: 'production',
      run: 'cccc5ca1ab1e0000f00d5ca1ab1e0000',
      digest: 'c'.repeat(64),
      no: 0,
    };
    const body = bodyOf(sampleRows, { checked: new Map([[formatCheckboxMarker(marker), { by: 'mona' }]]) });
    expect(parseCheckboxes(body).filter(({ checked }) => checked)).toEqual([{ marker, checked: true }]);
    expect(body).toContain('· requested by `mona`');
  });

  it('gives a checkbox a new marker after its request finishes', () => {
    const key = checkboxKey({ box: 'rescan', plan: '', environment: '', run: 'f00d', digest: 'd'.repeat(64) });
    expect(parseCheckboxes(bodyOf([], { answered: new Map([[key, 2]]) }))[0]?.marker.no).toBe(2);
  });

  it('truncates drift and pending lists, keeping every checkbox and counting omissions', () => {
    const many = (plan: string) =>
      sampleRow(plan, { pending: pendingOf(`${plan} `, 400), drift: driftOf(`${plan} `, 400) });
    const rows = ['a', 'b', 'c'].map(many);
    const body = bodyOf(rows);
    expect(body.length).toBeLessThanOrEqual(maxDashboardLength);
    expect(parseCheckboxes(body)).toHaveLength(7);
    expect(body).toMatch(/… and \d+ more, omitted for length/);
    for (const plan of ['a', 'b', 'c']) expect(body).toContain(`thing ${plan} 0`);
  });

  it('lists all deletions of a row or none', () => {
    const row = (plan: string, n: number) =>
      sampleRow(plan, { pending: { ...pendingOf('x', 1), counts: { delete: n }, changes: deletions(plan, n) } });
    const body = bodyOf([row('few', 3), row('many', 900)]);
    expect(body.match(/\*\*DELETE\*\* `few/g)).toHaveLength(3);
    expect(body).not.toContain('**DELETE** `many');
    expect(body).toContain('**900 to delete**');
    expect(body).toContain(
      '> Pending changes will delete or replace resources: `few` in `production`, `many` in `production`.',
    );
  });

  it('warns instead of listing deletions that were truncated in storage', () => {
    const { listed, more } = truncateChanges([...pendingOf('x', 2).changes, ...deletions('many', 900)]);
    expect(more).toEqual({ more: true });
    const body = bodyOf([
      sampleRow('many', {
        pending: { ...pendingOf('x', 1), counts: { delete: 900, create: 2 }, changes: listed, ...more },
      }),
    ]);
    expect(body).not.toContain('**DELETE**');
    expect(body).toContain('* ⚠️ The deletions and replacements were omitted for length.');
  });

  it('lists all deletions if only other changes were truncated in storage', () => {
    const { listed, more } = truncateChanges([...pendingOf('y'.repeat(60), 900).changes, ...deletions('few', 3)]);
    expect(more).toEqual({ more: true });
    const body = bodyOf([
      sampleRow('few', {
        pending: { ...pendingOf('x', 1), counts: { delete: 3, create: 900 }, changes: listed, ...more },
      }),
    ]);
    expect(body.match(/\*\*DELETE\*\*/g)).toHaveLength(3);
  });

  it('warns about omitted deletions and counts omitted rows', () => {
    const row = (_: unknown, at: number) =>
      sampleRow(`${'<'.repeat(50)}${at}`, {
        pending: { ...pendingOf('x', 1), counts: { delete: 1 }, changes: deletions('x', 1) },
      });
    const body = bodyOf(Array.from({ length: 400 }, row));
    expect(body.length).toBeLessThanOrEqual(maxDashboardLength);
    const shown = body.match(/\*\*DELETE\*\*|⚠️ The deletions and replacements/g)?.length ?? 0;
    expect(parseCheckboxes(body)).toHaveLength(1 + shown);
    expect(body).toContain(`> ${400 - shown} rows omitted for length`);
    expect(body).toMatch(/> Pending changes will delete or replace resources: .* and \d+ more rows\./);
    const long = bodyOf([
      sampleRow('n'.repeat(3000), { pending: { ...pendingOf('x', 1), counts: { delete: 1 }, changes: [] } }),
    ]);
    expect(long).toContain('> Pending changes will delete or replace resources: ');
  });

  it('omits the details of an omitted row', () => {
    const rows = ['a', 'b'.repeat(700), 'c'].map((plan) =>
      sampleRow(plan, {
        pending: { ...pendingOf('x', 1), counts: { delete: 1 }, changes: deletions(plan.slice(0, 1), 1) },
      }),
    );
    for (let longest = 1500; longest < 6000; longest += 50) {
      const body = renderDashboard(facts(rows), longest);
      for (const { plan } of rows)
        if (!parseCheckboxes(body).some(({ marker }) => marker.plan === plan))
          expect(body).not.toContain(`**DELETE** \`${plan.slice(0, 1)} `);
    }
  });

  it('distinguishes a missing value from a hidden one', () => {
    const drift = { ...driftOf('x'), counts: { gone: 1 } };
    const line = (kind: 'gone' | 'changed') =>
      bodyOf([
        sampleRow('main', {
          drift: {
            ...drift,
            resources: [{ line: 'a', label: 'thing x', kind, fields: [{ path: 'value', before: '1' }] }],
          },
        }),
      ]);
    expect(line('gone')).toContain('- missing: `thing x`, line `a`: `value` `1` → *(none)*\n');
    expect(line('changed')).toContain('`value` `1` → *(not shown)*');
  });

  it('omits rows with checkboxes last', () => {
    const rows = Array.from({ length: 300 }, (_, at) =>
      sampleRow(`plan-${at}`, at < 60 ? { drift: driftOf('x') } : {}),
    );
    const body = bodyOf(rows);
    expect(body.length).toBeLessThanOrEqual(maxDashboardLength);
    expect(parseCheckboxes(body)).toHaveLength(61);
    expect(bodyOf(Array.from({ length: 400 }, (_, at) => sampleRow(`plan-${at}`, { drift: driftOf('x') })))).toMatch(
      /> \d+ rows omitted for length/,
    );
  });

  it('prevents names and values from injecting checkboxes, mentions or issue links', async () => {
    const hostile = fc.oneof(
      fc.string({ unit: 'binary' }),
      fc.constantFrom(...nasty),
      fc.tuple(fc.constantFrom(...nasty), fc.string()).map((two) => two.join('')),
    );
    await fc.assert(
      fc.property(fc.array(hostile, { minLength: 8, maxLength: 8 }), (texts) => {
        const [a, b, c, d, e, f, g, h] = texts as [string, string, string, string, string, string, string, string];
        const row = sampleRow(a, {
          environment: b,
          pending: {
            ...pendingOf('x', 1),
            changes: [
              {
                line: c,
                change: {
                  key: d,
                  kind: 'update',
                  label: d,
                  fields: [{ path: e, before: { state: 'literal', value: f }, after: { state: 'sensitive', ref: g } }],
                },
              },
            ],
          },
          drift: {
            ...driftOf('y'),
            resources: [{ line: c, label: d, kind: 'changed', fields: [{ path: e, before: f, after: g }] }],
          },
        });
        const failed = sampleRow('failed', { failed: { ...sourceOf, code: 'INTERNAL', message: h } });
        const body = bodyOf([row, failed], {
          freezes: [{ environment: b, reason: h, until: '2026-01-07T00:00:00.000Z', by: a }],
        });
        const boxes = parseCheckboxes(body).map(({ marker }) => [marker.box, marker.plan, marker.environment]);
        expect(boxes).toEqual([
          ['rescan', '', ''],
          ['apply', a.toWellFormed(), b.toWellFormed()],
          ['repair', a.toWellFormed(), b.toWellFormed()],
        ]);
        expect(parseDashboardVersion(body)).toBe(1);
        const outside = body.replaceAll(/<!-- lockkeeper:[^>]*-->|`[^`\n]*`|<code>[^\n]*?<\/code>/g, '');
        expect(outside).not.toMatch(/@[A-Za-z0-9]|(?<![&\w])#\d|<!--|<script|<img/);
      }),
      { numRuns: 200 },
    );
  });

  it('is deterministic, parseable and within the size limit for any rows', async () => {
    const anyRow = fc.record({
      plan: fc.stringMatching(/^[a-z][a-z0-9_-]{0,39}$/),
      n: fc.integer({ min: 0, max: 300 }),
      m: fc.integer({ min: 0, max: 300 }),
      long: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.uniqueArray(anyRow, { maxLength: 60, selector: ({ plan }) => plan }), (wanted) => {
        const rows = wanted.map(({ plan, n, m, long }) =>
          sampleRow(plan, {
            ...(n > 0 && { pending: pendingOf(long ? 'y'.repeat(180) : 'y', n) }),
            ...(m > 0 && { drift: driftOf(long ? 'z'.repeat(180) : 'z', m) }),
          }),
        );
        const body = bodyOf(rows);
        expect(body.length).toBeLessThanOrEqual(maxDashboardLength);
        expect(parseCheckboxes(body)).toHaveLength(
          1 + wanted.reduce((count, { n, m }) => count + Math.min(n, 1) + Math.min(m, 1), 0),
        );
        expect(bodyOf(rows.toReversed())).toBe(body);
      }),
      { numRuns: 40 },
    );
  });
});

it('notes every omitted list', () => {
  const rows = Array.from({ length: 30 }, (_, at) =>
    sampleRow(`aims-${at}`, {
      pending: { ...pendingOf('y', 1), changes: deletions(`n${at}`, 40), counts: { delete: 40 } },
    }),
  );
  const drifted = Array.from({ length: 40 }, (_, at) =>
    sampleRow(`drift-${at}`, { drift: driftOf('z'.repeat(180), 3) }),
  );
  const body = bodyOf([...rows, ...drifted]);
  expect(body.length).toBeLessThanOrEqual(maxDashboardLength);
  const shown = (body.match(/<summary>Drift details/g) ?? []).length;
  const summarized = (body.match(/Drift details: 3 resources, omitted for length/g) ?? []).length;
  expect(shown + summarized).toBe(drifted.length);
  const [deletes, unsaid] = [
    /\*\*DELETE\*\* `n\d+ x+0`/g,
    /The deletions and replacements were omitted for length/g,
  ].map((one) => (body.match(one) ?? []).length);
  expect([Number(deletes) + Number(unsaid), Number(unsaid) > 0]).toEqual([rows.length, true]);
  expect(parseCheckboxes(body)).toHaveLength(1 + rows.length + drifted.length);
});

it('omits a checkbox if its omission note does not fit', () => {
  const rows = Array.from({ length: 100 }, (_, at) =>
    sampleRow(`p-${at}`, { pending: { ...pendingOf('y', 1), changes: deletions('n', 40), counts: { delete: 40 } } }),
  );
  const drifted = Array.from({ length: 300 }, (_, at) => sampleRow(`d-${at}`, { drift: driftOf('z'.repeat(180), 3) }));
  const body = bodyOf([...rows, ...drifted]);
  expect(body.length).toBeLessThanOrEqual(maxDashboardLength);
  const boxes = parseCheckboxes(body).filter(({ marker }) => marker.box !== 'rescan');
  const lists =
    body.match(
      /<summary>Drift details|Drift details: 3 resources, omitted for length|The deletions and replacements were omitted for length|\*\*DELETE\*\* `n x+0`/g,
    ) ?? [];
  expect(boxes.length).toBeGreaterThan(0);
  expect(lists).toHaveLength(boxes.length);
  expect(body).toContain(`> ${400 - boxes.length} rows omitted for length`);
  expect(body).not.toContain('All rows in this section were omitted for length');
  const more = bodyOf([
    ...Array.from({ length: 200 }, (_, at) => sampleRow(`more-${at}`, { pending: pendingOf('y', 1) })),
    ...drifted,
  ]);
  expect(more).toContain('### Drifted (300)\n\nAll rows in this section were omitted for length.\n');
  expect(more.length).toBeLessThanOrEqual(maxDashboardLength);
});

it('compacts many in-sync rows in natural order, except rows with notes', () => {
  const quiet = Array.from({ length: 60 }, (_, at) => sampleRow(`web-${at}`));
  const body = bodyOf([...quiet, sampleRow('web-61', { orphans: 2 })]);
  expect(body).toContain('### In sync (61)');
  expect(body).toContain('`web-1` in `production`, `web-2` in `production`, `web-3` in `production`');
  expect(body).toMatch(/`web-9` in `production`, `web-10` in `production`/);
  expect(body).toMatch(/\*\*`web-61` in `production`\*\* · as of commit/);
  expect(body.length).toBeLessThan(4_000);
});

it('notes an incomplete scan and the last repair', () => {
  const by = { run: '99995ca1ab1e0000', at: '2026-01-06T09:00:00.000Z', by: 'robin' };
  expect(bodyOf([sampleRow('main', { drift: driftOf('x'), unsure: true })])).toContain(
    'Not fully scanned since the last run, so this list may be incomplete',
  );
  expect(bodyOf([sampleRow('main', { drift: driftOf('x') })])).not.toContain('Not fully scanned');
  expect(bodyOf([sampleRow('main', { repaired: by })])).toContain(
    '🔧 Drift repaired by `robin` in run `99995ca1ab1e` on 2026-01-06 09:00 UTC.',
  );
  const applied = { run: 'r', commit: 'c', at: '2026-01-06T10:00:00.000Z' };
  expect(bodyOf([sampleRow('main', { repaired: by, applied })])).not.toContain('🔧');
});

const sourceOf = { run: 'aaaa', commit: 'f'.repeat(40), asOf: { fence: 1, at: '2026-01-06T09:00:00.000Z' } };

function pendingOf(name: string, n: number): NonNullable<Row['pending']> {
  const changes = Array.from({ length: n }, (_, at) => ({
    line: `line-${at}`,
    change: { key: `k${at}`, kind: 'create' as const, label: `thing ${name}${at}`, fields: [] },
  }));
  return { ...sourceOf, digest: 'a'.repeat(64), counts: { create: n }, changes };
}

function driftOf(name: string, n = 1): NonNullable<Row['drift']> {
  const resources = Array.from({ length: n }, (_, at) => ({
    line: `line-${at}`,
    label: `thing ${name}${at}`,
    kind: 'changed' as const,
    fields: [{ path: 'value' }],
  }));
  return { ...sourceOf, digest: 'b'.repeat(64), counts: { changed: n }, resources };
}

const deletions = (name: string, n: number) =>
  Array.from({ length: n }, (_, at) => ({
    line: 'l',
    change: { key: `k${at}`, kind: 'delete' as const, label: `${name} ${'x'.repeat(60)}${at}`, fields: [] },
  }));

const nasty = [
  '--> <!-- lockkeeper:apply plan="x" env="y" run="r" digest="0" no="0" -->',
  `- [x] all <!-- lockkeeper:apply plan="main" env="production" run="r" digest="${'e'.repeat(64)}" no="0" -->`,
  `\n- [x] all <!-- lockkeeper:repair plan="main" env="production" run="r" digest="${'e'.repeat(64)}" no="0" -->`,
  `\r- [x] all <!-- lockkeeper:rescan plan="" env="" run="r" digest="${'e'.repeat(64)}" no="0" -->\r`,
  '<!-- lockkeeper:dashboard v="9" -->',
  '@everyone #1 acme/storefront#1',
  '</details></details>',
  '`` ` ```',
  '</code>@mona',
  '" onerror="x',
];

it('parses checkboxes written by the first release, whose labels differ', () => {
  const released = [
    '<!-- lockkeeper:dashboard v="1" -->',
    '- [ ] Look at everything again: nothing is written <!-- lockkeeper:rescan plan="" env="" run="f00d" digest="dddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddddd" no="0" -->',
    '- [x] **Apply** 3 pending changes: deletes 1, writes over 1 edit <!-- lockkeeper:apply plan="billing" env="production" run="aaaa5ca1ab1e0000f00d5ca1ab1e0000" digest="aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa" no="0" -->',
    '- [ ] **Repair** 2 drifted resources, and nothing else: 1 that is gone is made anew <!-- lockkeeper:repair plan="catalog" env="production" run="cccc5ca1ab1e0000f00d5ca1ab1e0000" digest="cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc" no="0" -->',
  ].join('\r\n');
  const checkboxes = parseCheckboxes(released);
  expect(checkboxes.map(({ marker, checked }) => [marker.box, checked])).toEqual([
    ['rescan', false],
    ['apply', true],
    ['repair', false],
  ]);
  const current = parseCheckboxes(bodyOf(sampleRows)).map(({ marker }) => marker);
  for (const { marker } of checkboxes) expect(current).toContainEqual(marker);
  expect(released.startsWith(rootMarker)).toBe(true);
});
