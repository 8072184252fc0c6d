import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { createMasking } from '../../drift/format/masking.ts';
import { parseShowPattern } from '../../drift/readers/parsing/show.ts';
import { markPlan } from '../../drift/readers/terraform-plan.ts';
import { stackChanges } from '../../engine/stacks/changes/effects.ts';
import { rootNode } from '../../json/json-node.ts';
import { parseJson } from '../../json/parse-json.ts';
import type { StackChange } from '../../model/iac/tool-work.ts';
import { forcesText } from '../../render/text/labels.ts';
import { shownValueText } from '../../render/text/shown-value.ts';
import { maxLineBytes } from '../../store/ledger/ledger-line.ts';
import { valuesOfSteps } from '../pulumi/commands/change.ts';
import { display, event, preview, stream, summary, urn } from '../pulumi/commands/pulumi.fixture.ts';
import { changesOfPlan, valuesOfPlan } from '../terraform/plan/changes.ts';
import { fullDiff } from './full-diff.ts';

const rowsOf = (changes: readonly StackChange[]): string[] =>
  stackChanges('net', { changes }).flatMap(({ fields }) =>
    fields.map(
      (field) => `${field.path}: ${shownValueText(field.before)} → ${shownValueText(field.after)}${forcesText(field)}`,
    ),
  );

function read(bytes: Uint8Array, show: readonly string[]) {
  const json = parseJson(bytes);
  const masking = createMasking();
  masking.mark('CANARY-of-the-job');
  markPlan(rootNode(json), masking);
  const changes = changesOfPlan(json, {
    key: display.key,
    show: show.flatMap((text) => parseShowPattern(text) ?? []),
    mask: masking.maskText,
  });
  return { changes, rows: rowsOf(changes), diff: fullDiff(changes, valuesOfPlan(json), masking.maskText) };
}

function planned(change: object, ...show: string[]) {
  const row = {
    address: 'aws_sg.web',
    mode: 'managed',
    type: 'aws_sg',
    name: 'web',
    change: { actions: ['update'], ...change },
  };
  return read(
    Buffer.from(
      JSON.stringify({
        format_version: '1.2',
        terraform_version: '1.11.4',
        planned_values: {},
        resource_changes: [row],
      }),
    ),
    show,
  );
}

const group = (cidr: string) => ({ id: 'sg-1', vpc: 'main', ingress: [{ port: 22, cidr_blocks: [cidr] }] });
const opened = { before: group('10.0.0.0/8'), after: group('0.0.0.0/0') };
const replaced = {
  actions: ['delete', 'create'],
  before: { id: 'a', zone: { name: 'x' } },
  after: { zone: { name: 'y' } },
  after_unknown: { id: true },
  replace_paths: [['zone']],
};

describe('values on public channels', () => {
  test.each([
    '*',
    '*#*',
    'aws_sg#*',
    'aws_*#ingress',
    'aws_sg#ingress[0]',
    'aws_sg#ingress[*].cidr_blocks',
    '*#ingress.*.cidr_*',
  ])('%s shows the value', (entry) => {
    expect(planned(opened, entry).rows).toEqual(['ingress[0].cidr_blocks[0]: "10.0.0.0/8" → "0.0.0.0/0"']);
  });

  test.each([
    '',
    'google_*#*',
    'aws_sg#ingres',
    'aws_sg#ingress[1]',
    'aws_sg#ingress[*].port',
    'aws_sg#["*"]',
    'aws_sg*sg#*',
  ])('"%s" hides it', (entry) => {
    expect(planned(opened, entry).rows).toEqual(['ingress[0].cidr_blocks[0]: (not shown) → (not shown)']);
  });

  test('a new block that is listed in part names its hidden attributes too', () => {
    expect(
      planned({ ...opened, before: { ...opened.before, ingress: [] } }, 'aws_sg#ingress[*].cidr_blocks').rows,
    ).toEqual(['ingress[0].cidr_blocks[0]: (none) → "0.0.0.0/0"', 'ingress[0].port: (not shown) → (not shown)']);
  });

  test('the reason for a replacement and unknown values are marked without any opt-in', () => {
    expect(planned(replaced).rows).toEqual([
      'id: (not shown) → (known after apply)',
      'zone.name: (not shown) → (not shown) # forces replacement',
    ]);
  });

  test('"*" hides unmarked values that are named like secrets', () => {
    const after = {
      db_password: 'CANARY-1',
      env: [{ name: 'API_TOKEN', value: 'CANARY-2' }],
      url: 'https://u:CANARY-3@host',
      size: 2,
      containers: JSON.stringify([{ environment: [{ name: 'DB_PASSWORD', value: 'CANARY-4' }] }]),
    };
    const { changes, rows } = planned({ actions: ['create'], before: null, after }, '*');
    expect(rows).toEqual(expect.arrayContaining(['size: (none) → "2"', 'db_password: (none) → (sensitive)']));
    expect(JSON.stringify(changes)).not.toContain('CANARY');
  });

  test('a large plan still fits its line, and updates keep their values', () => {
    const shown = (n: number) => [{ path: 'body', after: `${n}${'x'.repeat(5000)}` }];
    const created = Array.from(
      { length: 500 },
      (_, n): StackChange => ({ address: `a.n${n}`, type: 'a', actions: ['create'], paths: [], shown: shown(n) }),
    );
    const stored = JSON.stringify(stackChanges('net', { changes: [...created, ...planned(opened, '*').changes] }));
    expect(stored.length).toBeLessThan(maxLineBytes / 2);
    expect(stored).toContain('0.0.0.0/0');
  });
});

describe('the complete diff', () => {
  test('shows a changed rule with its unchanged port, whatever the policy', () => {
    expect(planned(opened).diff.split('\n')).toEqual([
      '  ~ aws_sg.web will be updated in-place',
      '        id = "sg-1"',
      '      ~ ingress[0].cidr_blocks[0] = "10.0.0.0/8" -> "0.0.0.0/0"',
      '        ingress[0].port = 22',
      '        # (1 unchanged attribute hidden)',
    ]);
  });

  test('uses Terraform’s notation for both orders of a replacement', () => {
    expect(planned(replaced).diff.split('\n')).toEqual([
      '-/+ aws_sg.web must be replaced',
      '      ~ id = "a" -> (known after apply)',
      '      ~ zone.name = "x" -> "y" # forces replacement',
    ]);
    expect(planned({ ...replaced, actions: ['create', 'delete'] }).diff).toMatch(/^\+\/- aws_sg/);
  });

  test('compares a JSON policy line by line', () => {
    const policy = (Action: string) => ({ policy: JSON.stringify({ Action, Effect: 'Allow' }) });
    expect(planned({ before: policy('s3:Get'), after: policy('*') }).diff).toMatch(
      /- +"Action": "s3:Get",\n +\+ +"Action": "\*",\n +"Effect"/,
    );
  });

  test('masks marked values, their keys, their unmarked copies and the job’s secrets', () => {
    const pem = 'CANARY-first "line"\nCANARY-second line';
    const after = {
      marked: { 'CANARY-key': pem, pin: 917 },
      copy: `a\n${pem}\nb`,
      json: JSON.stringify({ pem }),
      n: 917,
      note: 'x CANARY-of-the-job',
      map: { 'CANARY-of-the-job': 1 },
    };
    const { diff, rows } = planned(
      { actions: ['create'], before: null, after, after_sensitive: { marked: true } },
      '*',
    );
    expect(diff).toContain('+ marked = (sensitive value)');
    expect(diff).toContain('+ note = "x [REDACTED]"');
    expect([diff, ...rows].join('\n')).not.toMatch(/CANARY|917/);
  });

  test.each(['terraform/plan-mixed.json', 'terraform/plan-create.json', 'opentofu-drift/plan-drift-and-change.json'])(
    'of %s names every change and no secret',
    (name) => {
      const { diff, changes } = read(readFileSync(new URL(`../../../test/recordings/${name}`, import.meta.url)), ['*']);
      for (const { address } of changes) expect(diff).toContain(address);
      expect(diff + JSON.stringify(changes)).not.toContain('CANARY');
    },
  );
});

test('a Pulumi preview gets the same notation, including a rotated secret', () => {
  const old = { inputs: { rule: { cidr: '10.0.0.0/8' }, pin: '[secret]', vpc: 'a', __provider: 'CANARY-1' } };
  const now = {
    inputs: {
      rule: { cidr: '0.0.0.0/0' },
      pin: '[secret]',
      vpc: '04da6b54-80e4-46f7-96ec-b56ff0331ba9',
      __provider: 'CANARY-2',
    },
  };
  const steps = ['create-replacement', 'replace', 'delete-replaced'].map((op) =>
    event('begun', op, urn('a'), old, now, { diffs: ['rule', 'pin', 'vpc'], keys: ['vpc'] }),
  );
  const found = preview(stream(...steps, summary({})), { show: ['aws:*#rule'] });
  expect(rowsOf(found.changes)).toEqual([
    'pin: (sensitive) → (sensitive)',
    'rule.cidr: "10.0.0.0/8" → "0.0.0.0/0"',
    'vpc: (not shown) → (known after apply) # forces replacement',
  ]);
  expect(fullDiff(found.changes, valuesOfSteps(found.steps, undefined), String).split('\n')).toEqual([
    `+/- ${urn('a')} must be replaced`,
    '      ~ pin = (sensitive value)',
    '      ~ rule.cidr = "10.0.0.0/8" -> "0.0.0.0/0"',
    '      ~ vpc = "a" -> (known after apply) # forces replacement',
  ]);
});

test.each([
  ['a change', 'a', 'a', { diffs: ['rule'] }],
  ['a repair', 'b', 'edited', { detailedDiff: { 'rule.cidr': { diffKind: 'update' } } }],
])('%s in Pulumi shows the live value, and no provider default as a removal', (_name, input, live, more) => {
  const old = { inputs: { rule: { cidr: input } }, outputs: { rule: { cidr: live, protocol: 'tcp' }, arn: 'x' } };
  const step = event('begun', 'update', urn('a'), old, { inputs: { rule: { cidr: 'b', __defaults: [] } } }, more);
  expect(rowsOf(preview(stream(step, summary({})), { show: ['*'] }).changes)).toEqual([`rule.cidr: "${live}" → "b"`]);
});
