import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parseShowPattern } from '../../../drift/readers/parsing/show.ts';
import { UnreadableError } from '../../../json/input-bytes.ts';
import { parseJson } from '../../../json/parse-json.ts';
import type { StackChange } from '../../../model/iac/tool-work.ts';
import { fingerprintKey } from '../../../secrets/keys.ts';
import { type ChangeContext, changesOfPlan, UnsupportedPlanError } from './changes.ts';

const recordings = join(import.meta.dirname, '../../../../test/recordings');
const context: ChangeContext = { key: fingerprintKey('f'.repeat(40)), show: [] };
const read = (name: string): Uint8Array => readFileSync(join(recordings, name));
const changesIn = (name: string, more: Partial<ChangeContext> = {}): StackChange[] =>
  changesOfPlan(parseJson(read(name)), { ...context, ...more });

/** A plan of one row, in the tool's form. */
function planOf(row: object, more: object = {}): StackChange[] {
  const document = {
    format_version: '1.2',
    terraform_version: '1.11.4',
    configuration: {},
    planned_values: { root_module: {} },
    resource_changes: [row],
    ...more,
  };
  return changesOfPlan(parseJson(Buffer.from(JSON.stringify(document))), context);
}

const row = (change: object, more: object = {}): object => ({
  address: 'aws_eip.one',
  mode: 'managed',
  type: 'aws_eip',
  name: 'one',
  provider_name: 'p',
  change,
  ...more,
});

describe('the change set of a recorded plan', () => {
  it('has one change per changed object, with actions in order', () => {
    const summary = changesIn('terraform/plan-mixed.json').map(({ address, actions, previousAddress }) => [
      address,
      actions.join(' '),
      previousAddress,
    ]);
    expect(summary).toEqual([
      ['data.terraform_remote_state.late', 'read', undefined],
      ['module.app.terraform_data.service', 'update', undefined],
      ['module.regional["eu"].terraform_data.service', 'update', undefined],
      ['module.regional["us"].terraform_data.service', 'update', undefined],
      ['terraform_data.abandoned', 'forget', undefined],
      ['terraform_data.adopted', 'import', undefined],
      ['terraform_data.after_read', 'create', undefined],
      ['terraform_data.edge', 'create delete', undefined],
      ['terraform_data.legacy', 'delete', undefined],
      ['terraform_data.new_name', 'none', 'terraform_data.old_name'],
      ['terraform_data.pool[0]', 'update', undefined],
      ['terraform_data.pool[1]', 'update', undefined],
      ['terraform_data.release', 'delete create', undefined],
    ]);
  });

  it('names what changes, what forces a replacement, and keeps fingerprints of both sides', () => {
    const changes = changesIn('terraform/plan-mixed.json');
    const of = (address: string) => changes.find((change) => change.address === address);
    expect(of('terraform_data.edge')).toMatchObject({
      replacePaths: ['triggers_replace'],
      paths: ['id', 'triggers_replace', 'triggers_replace[0]'],
    });
    expect(of('terraform_data.pool[0]')).toMatchObject({
      paths: ['input', 'output'],
      before: { mac: expect.any(String) },
      after: { mac: expect.any(String) },
    });
    expect(of('terraform_data.after_read')?.before).toBeUndefined();
    expect(of('terraform_data.legacy')?.after).toBeUndefined();
  });

  it.each(['terraform/plan-noop.json', 'terraform-drift/plan-noop.json'])('is empty for a no-op plan: %s', (name) => {
    expect(changesIn(name)).toEqual([]);
  });

  it('contains the changes that revert drift, not the drift itself', () => {
    expect(changesIn('terraform-drift/plan-refresh-only.json').filter(({ type }) => type !== 'output')).toEqual([]);
    const repair = changesIn('opentofu-drift/plan-drift.json').map(
      ({ address, actions }) => `${actions.join(' ')} ${address}`,
    );
    expect(repair).toContain('update restapi_object.secretive');
    expect(repair).toContain('create restapi_object.pool[1]');
  });

  it('contains no planted secret under any policy (I1)', () => {
    for (const name of [
      'terraform/plan-create.json',
      'terraform/plan-mixed.json',
      'terraform-drift/plan-drift-and-change.json',
      'opentofu-drift/plan-drift.json',
    ]) {
      const show = [
        'terraform_data#input',
        'terraform_data#output',
        'restapi_object#data',
        'restapi_object#api_data',
        'restapi_object#api_response',
      ];
      const changes = changesIn(name, { show: show.flatMap((text) => parseShowPattern(text) ?? []) });
      expect(changes.length).toBeGreaterThan(0);
      expect(JSON.stringify(changes)).not.toContain('CANARY');
    }
  });

  it('shows what policy lists, and nothing else', () => {
    const show = ['terraform_data#input', 'terraform_data#output'].flatMap((text) => parseShowPattern(text) ?? []);
    const pool = changesIn('terraform/plan-mixed.json', { show }).find(
      ({ address }) => address === 'terraform_data.pool[1]',
    );
    expect(pool?.shown).toEqual([
      { path: 'input', before: 'ip-1-1', after: 'ip-1-2' },
      { path: 'output', before: 'ip-1-1' },
    ]);
    expect(changesIn('terraform/plan-mixed.json').some(({ shown }) => shown !== undefined)).toBe(false);
  });
});

describe('a change', () => {
  it('has a different fingerprint when a secret changes', () => {
    const of = (secret: string) =>
      planOf(
        row({
          actions: ['update'],
          before: { a: 1 },
          after: { a: 2, secret },
          after_unknown: {},
          after_sensitive: { secret: true },
        }),
      )[0];
    expect(of('one')?.after).not.toEqual(of('two')?.after);
    expect(of('one')?.before).toEqual(of('two')?.before);
  });

  it('distinguishes unknown from null', () => {
    const of = (unknown: object, after: object) =>
      planOf(row({ actions: ['update'], before: { id: 'x' }, after, after_unknown: unknown }))[0]?.after;
    expect(of({ id: true }, {})).not.toEqual(of({}, {}));
    expect(of({ id: true, tags: {} }, {})).toEqual(of({ id: true, list: [false] }, {}));
  });

  it('is listed separately for a deposed object', () => {
    const changes = planOf(
      row({ actions: ['delete'], before: { id: 'x' }, after: null, after_unknown: false }, { deposed: '7838e396' }),
    );
    expect(changes).toMatchObject([{ address: 'aws_eip.one (deposed 7838e396)', actions: ['delete'] }]);
  });

  it('supports import with update, and replacement with forget', () => {
    const change = { before: { a: 1 }, after: { a: 2 }, after_unknown: {} };
    expect(planOf(row({ ...change, actions: ['update'], importing: { id: 'i' } }))[0]?.actions).toEqual([
      'import',
      'update',
    ]);
    expect(planOf(row({ ...change, actions: ['create', 'forget'] }))[0]?.actions).toEqual(['create', 'forget']);
  });

  it('supports move with update', () => {
    const change = row(
      { actions: ['update'], before: { a: 1 }, after: { a: 2 }, after_unknown: {} },
      { previous_address: 'aws_eip.old' },
    );
    expect(planOf(change)).toMatchObject([{ actions: ['update'], previousAddress: 'aws_eip.old' }]);
  });

  it('is listed for an output', () => {
    const outputs = {
      output_changes: {
        url: { actions: ['update'], before: 'a', after: 'b', after_unknown: false },
        kept: { actions: ['no-op'], before: 1, after: 1 },
      },
    };
    expect(planOf(row({ actions: ['no-op'], before: {}, after: {}, after_unknown: {} }), outputs)).toMatchObject([
      { address: 'output.url', type: 'output', actions: ['update'] },
    ]);
  });
});

describe('unsupported plans', () => {
  const notUnderstood = (make: () => unknown): UnsupportedPlanError => {
    try {
      make();
    } catch (error) {
      if (error instanceof UnsupportedPlanError) return error;
      throw error;
    }
    return expect.fail('it was understood');
  };

  it.each([['teleport'], ['delete', 'update'], [], ['create', 'create']])(
    'an unknown action is rejected with its address: %j',
    (...actions) => {
      expect(notUnderstood(() => planOf(row({ actions, before: null, after: null })))).toMatchObject({
        address: 'aws_eip.one',
      });
    },
  );

  it('deferred changes and action invocations are rejected', () => {
    const none = row({ actions: ['no-op'], before: {}, after: {} });
    const deferred = { deferred_changes: [{ reason: 'unknown', resource_change: { address: 'aws_eip.late' } }] };
    expect(notUnderstood(() => planOf(none, deferred)).address).toBe('aws_eip.late');
    expect(
      notUnderstood(() => planOf(none, { action_invocations: [{ address: 'action.aws_lambda_invoke.a' }] })).address,
    ).toBe('action.aws_lambda_invoke.a');
    expect(notUnderstood(() => planOf(none, { errored: true })).address).toBeUndefined();
    expect(notUnderstood(() => planOf(none, { output_changes: { o: { actions: ['rename'] } } })).address).toBe(
      'output.o',
    );
  });

  it.each(['{"format_version":"2.0","planned_values":{}}', '{"format_version":"1.2"}', '[]', '{}'])(
    'an invalid plan is rejected without being quoted: %s',
    (text) => {
      expect(() => changesOfPlan(parseJson(Buffer.from(text)), context)).toThrow(UnreadableError);
    },
  );

  it('ephemeral resources are ignored', () => {
    expect(planOf(row({ actions: ['open'], before: null, after: null }, { mode: 'ephemeral' }))).toEqual([]);
  });
});
