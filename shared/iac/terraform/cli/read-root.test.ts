import { describe, expect, it } from 'vitest';
import { failed, fakeToolRead, printed, recording, terraformVersion } from '../../definition/drift-reader.fixture.ts';
import { ReadRefused } from '../../definition/refused-read.ts';
import { readTerraform } from './read-root.ts';

const state = ['terraform show -json -no-color', recording('terraform-drift/state-before.json')] as const;
const shownPlan = ['terraform show -json -no-color /', recording('terraform-drift/plan-drift.json')] as const;
const broken = JSON.stringify({
  type: 'diagnostic',
  diagnostic: { severity: 'error', summary: 'CANARY-in-a-message', address: 'restapi_object.pool[1]' },
});

describe('reading a Terraform root with a plan', () => {
  it('reports drifted paths without values', async () => {
    const { request, calls } = fakeToolRead({ tool: 'terraform' }, [
      terraformVersion,
      ['terraform plan', printed('')],
      shownPlan,
    ]);
    const { records, read, unread } = await readTerraform(request);
    expect({ read, unread }).toEqual({ read: 'plan', unread: undefined });
    expect(records.filter(({ status }) => status === 'drifted').map(({ address }) => address)).toContain(
      'module.inner.restapi_object.child',
    );
    expect(JSON.stringify(records)).not.toContain('CANARY');
    expect(calls.map(({ line }) => line)).toEqual([
      'terraform version -json',
      'terraform plan -input=false -no-color -json -refresh=true -lock=false -out=/nowhere/scratch/plan.bin',
      'terraform show -json -no-color /nowhere/scratch/plan.bin',
    ]);
  });

  it('shows only the listed values', async () => {
    const shown = await readTerraform(
      fakeToolRead({ tool: 'terraform' }, [terraformVersion, ['terraform plan', printed('')], shownPlan], {
        context: {
          ...fakeToolRead({ tool: 'terraform' }, []).request.context,
          show: [{ type: 'restapi_object', segments: ['api_data', 'name'] }],
        },
      }).request,
    );
    expect(JSON.stringify(shown.records)).toContain('edited-by-hand');
    expect(JSON.stringify(shown.records)).not.toContain('CANARY');
  });

  it('places resources under their root, except those whose block was removed', async () => {
    const mixed = ['terraform show -json -no-color /', recording('terraform/plan-mixed.json')] as const;
    const { records } = await readTerraform(
      fakeToolRead({ tool: 'terraform' }, [terraformVersion, ['terraform plan', printed('')], mixed]).request,
    );
    const undeclared = records.filter(({ status, address }) => status === 'undeclared' && !address.includes('['));
    expect(undeclared.length).toBeGreaterThan(0);
    expect(new Set(undeclared.map(({ node }) => node))).toEqual(new Set([null]));
    expect(records.filter(({ node }) => node !== null).length).toBeGreaterThan(3);
    for (const { node } of records) expect(node === null || node.startsWith('network/network/')).toBe(true);
  });

  it('falls back to the state if the plan fails, and marks each record', async () => {
    const { request } = fakeToolRead({ tool: 'terraform' }, [
      terraformVersion,
      ['terraform plan', failed('', broken)],
      state,
    ]);
    const { records, read, notes } = await readTerraform(request);
    expect(read).toBe('state');
    expect(records.length).toBeGreaterThan(5);
    expect(new Set(records.map((record) => `${record.status} ${record.read} ${record.fellBackFrom}`))).toEqual(
      new Set(['recorded state plan']),
    );
    expect(notes.join()).toContain('failed at restapi_object.pool[1]');
    expect(notes.join()).not.toContain('CANARY');
  });

  it('gives a hint without quoting the tool if both reads fail', async () => {
    const { records, unread } = await readTerraform(
      fakeToolRead({ tool: 'terraform' }, [
        terraformVersion,
        ['terraform plan', failed('', broken)],
        ['terraform show', failed('CANARY-too')],
      ]).request,
    );
    expect(records).toEqual([expect.objectContaining({ address: 'network', status: 'not-observed', read: 'plan' })]);
    expect(records[0]?.unobserved).toEqual({
      reason: 'read-failed',
      detail: expect.stringContaining('run `terraform plan -lock=false` in infra'),
    });
    expect(JSON.stringify([records, unread])).not.toContain('CANARY');
  });

  it('reports an uninitialized root without initializing it', async () => {
    const init = failed('│ Error: Module not installed\n│ run "terraform\n│ init" to install all modules');
    const { request, calls } = fakeToolRead({ tool: 'terraform' }, [
      terraformVersion,
      ['terraform plan', init],
      ['terraform show', init],
    ]);
    expect((await readTerraform(request)).records[0]?.unobserved).toEqual({
      reason: 'read-failed',
      detail: expect.stringContaining('run `terraform init` in infra'),
    });
    expect(calls.some(({ line }) => /^terraform init/.test(line))).toBe(false);
  });
});

describe('reading an OpenTofu root from its state', () => {
  const tofu = ['tofu version', printed('{"terraform_version":"1.12.6"}')] as const;

  it('reports recorded resources without a refresh', async () => {
    const { request, calls } = fakeToolRead(
      { tool: 'tofu' },
      [tofu, ['tofu show -json', recording('opentofu-drift/state-before.json')]],
      {
        read: 'state',
      },
    );
    const { records, engine } = await readTerraform(request);
    expect(engine).toBe('tofu');
    expect(new Set(records.map(({ status }) => status))).toEqual(new Set(['recorded']));
    expect(calls.map(({ line }) => line)).toEqual(['tofu version -json', 'tofu show -json -no-color']);
  });

  it('selects the line’s workspace by variable', async () => {
    const line = { tool: 'tofu', root: { path: 'infra', stack: 'blue', varFiles: [] } } as const;
    const workspaces = ['tofu workspace list', printed('  default\n* green\n  blue\n\n')] as const;
    const { request, calls } = fakeToolRead(
      line,
      [tofu, workspaces, ['tofu show -json', recording('opentofu-drift/state-before.json')]],
      {
        read: 'state',
      },
    );
    await readTerraform(request);
    expect(calls.map(({ variables }) => variables['TF_WORKSPACE'])).toEqual([undefined, undefined, 'blue']);
  });

  it('fails if the workspace does not exist', async () => {
    const line = { tool: 'tofu', root: { path: 'infra', stack: 'red', varFiles: [] } } as const;
    const { request, calls } = fakeToolRead(line, [tofu, ['tofu workspace list', printed('* default\n  reddish\n')]], {
      read: 'state',
    });
    await expect(readTerraform(request)).rejects.toThrow(ReadRefused);
    await expect(readTerraform(request)).rejects.toMatchObject({
      code: 'no-drift-read',
      message: expect.stringContaining('workspace red was not found'),
    });
    expect(calls.every(({ line: output }) => /version|workspace list/.test(output))).toBe(true);
  });
});

describe('a tool that cannot be used', () => {
  it.each([
    ['is missing', { end: 'missing' } as const, undefined, 'not installed'],
    ['cannot be executed', { end: 'not-executable' } as const, undefined, 'permissions'],
    ['is too old', printed('{"terraform_version":"1.4.7"}'), undefined, '1.5.0 or newer'],
    ['is another one than the line pins', printed('{"terraform_version":"1.11.4"}'), '1.10.0', 'pins terraform 1.10.0'],
    ['does not say its version', printed('nothing of the kind'), undefined, 'Cannot determine the version'],
  ])('%s: nothing is observed, and the record says what to do', async (_, result, version, says) => {
    const { request, calls } = fakeToolRead({ tool: 'terraform', ...(version === undefined ? {} : { version }) }, [
      ['terraform version', result],
    ]);
    const { records } = await readTerraform(request);
    expect(records).toEqual([
      expect.objectContaining({
        status: 'not-observed',
        unobserved: { reason: 'cannot-read', detail: expect.stringContaining(says) },
      }),
    ]);
    expect(calls).toHaveLength(1);
  });
});
