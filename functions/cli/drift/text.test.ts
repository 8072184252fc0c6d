import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { driftRecord } from '../../../shared/drift/format/drift-record.ts';
import { readDocument } from '../../../shared/drift/format/read-document.ts';
import type { ShowPattern } from '../../../shared/drift/readers/parsing/show.ts';
import { readToolOutput } from '../../../shared/drift/readers/read-output.ts';
import { read, toolReports } from '../../../shared/drift/readers/reader.fixture.ts';
import { planOf, role, rolePolicy } from '../../../shared/drift/readers/refresh.fixture.ts';
import { graphOf } from '../../../shared/iac/definition/drift-reader.ts';
import { acceptedDetail } from '../../../shared/model/scan/accepted.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { filterRecords } from './filter-records.ts';
import { driftText } from './text.ts';

const recording = (name: string) => readFileSync(join(import.meta.dirname, '../../../test/recordings', name));

/** Renders a recording as a list. */
function list(name: string, show: readonly ShowPattern[] = []): string {
  const context = { member: 'network', observedAt: '2026-11-30T12:00:00Z', show, graph: graphOf('network') };
  return driftText(
    readDocument(
      { member: 'network' },
      readToolOutput({ bytes: recording(name) }, context, toolReports).reading.records,
    ),
    { paint: painter(false) },
  );
}

describe('the drift list of a stack', () => {
  it('groups instances under their block, with a summary', () => {
    const rows = list('terraform-drift/plan-drift.json').split('\n');
    const member = rows.findIndex((row) => /^~ restapi_object\.member +1 of 2 drifted$/.test(row));
    expect(member).toBeGreaterThan(0);
    expect(rows.slice(member + 1).find((row) => !row.startsWith('   '))).toMatch(
      /^ {2}~ restapi_object\.member\["web"\] +drifted$/,
    );
    expect(rows.some((row) => /^~ module\.inner\.restapi_object\.child +drifted$/.test(row))).toBe(true);
  });

  it('shows what is set apart, and the way out for an undeclared part', () => {
    const { records } = read(planOf([role([], ['a', 'canary-51f0']), rolePolicy('a')])).reading;
    const text = driftText(readDocument({ member: 'shop' }, records), { paint: painter(false) });
    expect(text).toMatch(
      /inline_policy\["#\w{12}"\]\n +not drift, managed by another resource: other parts of inline_policy\n/,
    );
    expect(text).toContain('Remove it, import it');
    expect(text).not.toContain('canary');
  });

  it('sorts blocks and resources by urgency', () => {
    const rows = list('terraform-drift/plan-drift.json')
      .split('\n')
      .filter((row) => /^[~=+!*?-] /.test(row));
    const order = [...'?~-!*+='];
    expect(rows.length).toBeGreaterThan(4);
    expect(rows.map(([mark]) => order.indexOf(mark ?? ''))).toEqual(
      rows.map(([mark]) => order.indexOf(mark ?? '')).toSorted((a, b) => a - b),
    );
  });

  it('explains --show only while values are hidden', () => {
    const [, hint = ''] = /--show '([^']+)'/.exec(list('terraform-drift/plan-drift.json')) ?? [];
    expect(hint).toMatch(/^(?:restapi_object|local_file)#/);
    const shown: ShowPattern[] = ['api_data', 'api_response', 'data', 'content'].flatMap((name) =>
      ['restapi_object', 'local_file'].map((type) => ({ type, segments: [name] })),
    );
    expect(list('terraform-drift/plan-drift.json', shown)).not.toContain(hint);
    expect(list('terraform-drift/plan-drift.json', shown)).not.toContain('CANARY');
  });

  it('lists resources without a block individually', () => {
    const of = {
      member: 'web',
      engine: 'pulumi',
      node: null,
      observedAt: '2026-11-30T12:00:00Z',
      read: 'refresh',
    } as const;
    const records = ['a', 'b'].map((address) => driftRecord({ ...of, address, status: 'in-sync' }));
    expect(driftText(readDocument({ member: 'web' }, records), { paint: painter(false) })).toBe(
      'Member web: 2 in sync\n\n= a  in sync\n= b  in sync\n',
    );
  });

  it('follows the plan’s own lines, under the stack’s line id', () => {
    const of = { node: null, observedAt: '2026-11-30T12:00:00Z', status: 'drifted' } as const;
    const records = [
      driftRecord({ ...of, member: 'net', engine: 'terraform', address: 'aws_vpc.main', read: 'plan' }),
      driftRecord({ ...of, member: 'main', engine: 'lockkeeper', address: 'web', read: 'live-read' }),
    ];
    const document = readDocument({ member: 'main' }, records);
    expect(driftText(document, { paint: painter(false) })).toBe(
      'Plan main: 2 drifted\n\n~ web           drifted\n\nStack net\n~ aws_vpc.main  drifted\n',
    );
    const request = { read: 'live-read', resource: 'net' } as const;
    expect(
      filterRecords(document.records, request, { member: 'main', observedAt: of.observedAt }).map(
        ({ address }) => address,
      ),
    ).toEqual(['aws_vpc.main']);
  });

  it('advises drift.show in the scan of a plan, which refuses --show', () => {
    const record = driftRecord({
      member: 'net',
      engine: 'terraform',
      node: null,
      observedAt: '2026-11-30T12:00:00Z',
      read: 'plan',
      address: 'aws_vpc.main',
      resourceType: 'aws_vpc',
      status: 'drifted',
      attributes: [{ path: 'cidr_block' }],
    });
    expect(driftText(readDocument({ member: 'main' }, [record]), { paint: painter(false) })).toContain(
      'add aws_vpc#cidr_block to drift.show',
    );
  });
});

describe('a list on a narrow screen', () => {
  const of = {
    member: 'main',
    engine: 'lockkeeper',
    node: null,
    observedAt: '2026-11-30T12:00:00Z',
    read: 'live-read',
  } as const;
  const filtered = {
    reason: 'filtered',
    detail: `ignored, ${'marketing changes it whenever it likes '.repeat(3).trim()}`,
  } as const;
  const long = `variables["${'env:production:main:'.repeat(4)}BANNER"]`;
  const records = [
    driftRecord({
      ...of,
      address: 'variables["env:preview:main:A"]',
      status: 'in-sync',
      attributesUnobserved: filtered,
    }),
    driftRecord({ ...of, address: 'variables["env:preview:main:B"]', status: 'not-observed', unobserved: filtered }),
    driftRecord({
      ...of,
      address: long,
      status: 'drifted',
      attributes: [{ path: 'values.BANNER', before: 'x', after: 'y' }],
    }),
    driftRecord({ ...of, address: 'login', status: 'not-observed', unobserved: { reason: 'cannot-read' } }),
  ];
  const narrow = (columns?: number) =>
    driftText(
      {
        ...readDocument({ member: 'main' }, records),
        ...{ environment: 'preview', scope: 'a-branch-with-a-long-name' },
      },
      { paint: painter(false), columns },
    );

  it('wraps between words and keeps addresses intact', () => {
    const rows = narrow(80).split('\n');
    expect(rows.filter((row) => row.length > 80)).toEqual([`~ ${long}`]);
    expect(rows.slice(rows.indexOf(`~ ${long}`)).slice(0, 3)).toEqual([
      `~ ${long}`,
      '    drifted',
      '    values.BANNER  "x" → "y"',
    ]);
    const words = (text: string) => text.split(/\s+/);
    expect(words(narrow(80))).toEqual(words(narrow(2_000)));
  });

  it('does not call an accepted edit in sync', () => {
    const detail = acceptedDetail({ until: '2026-01-02T00:00:00Z', by: 'kim', reason: 'Incident 42' });
    const record = driftRecord({
      ...of,
      address: 'web',
      status: 'in-sync',
      attributesUnobserved: { reason: 'filtered', detail },
    });

    expect(driftText(readDocument({ member: 'main' }, [record]), { paint: painter(false) })).toBe(
      'Plan main: 1 accepted\n\n~ web  accepted\n    accepted until 2026-01-02 00:00 UTC, Incident 42\n',
    );
  });

  it('aligns statuses and puts reasons below them', () => {
    const rows = narrow(80).split('\n');
    const at = rows.flatMap((row) => /^[=?~] \S+ +(?=in sync|not observed)/.exec(row)?.[0].length ?? []);
    expect(at).toHaveLength(3);
    expect(new Set(at).size).toBe(1);
    expect(rows).toContain('    it cannot be read');
    expect(narrow()).toContain('    not compared: ignored, marketing');
    expect(narrow()).toContain('1 in sync (1 partly compared)');
    expect(narrow()).not.toMatch(/filtered|cannot-read/);
  });
});
