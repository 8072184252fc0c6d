import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isInstalled } from '../support/installed-tools.ts';
import { type Pending, recordedCaller } from '../upgrade/released/recorded-caller.ts';
import { acceptingPlansOf } from '../upgrade/released/recorded-terraform.ts';
import { startStateBackend } from '../upgrade/released/state-backend.ts';

const upgraded = () => recordedCaller<Record<'pending' | 'terraformPending', Pending>>('0d2bb3fc', 'folder.tar.gz');

describe('a state folder written by early 0.1.0', { timeout: 600_000 }, () => {
  it('completes its waiting run and its pending approval, and destroys what the release created', async () => {
    const { me, recorded } = await upgraded();
    expect(await me.run('receipt', '--sim', '--export', 'csv')).toMatchObject({
      exit: 0,
      stdout: expect.stringMatching(/^"time",.*\r\n(?:.*,"verified",.*\r\n)+$/),
    });
    const lines = [{ status: 'unchanged' }, { status: 'unchanged' }, { status: 'applied' }];
    expect(await me.json('apply', '--sim', '--wait')).toMatchObject({
      exit: 0,
      document: { receipt: { status: 'complete', lines } },
    });
    expect(await me.json('approve', recorded.pending.digest, '--sim')).toMatchObject({
      exit: 0,
      document: { receipt: { run: recorded.pending.run, status: 'complete' } },
    });
    const destroyed = { status: 'destroyed' };
    expect(await me.json('destroy', '--sim')).toMatchObject({
      exit: 0,
      document: { receipt: { lines: [destroyed, destroyed, destroyed] } },
    });
  });

  it.runIf(isInstalled('terraform'))('applies the saved Terraform plan of its pending approval', async () => {
    const { me, recorded } = await upgraded();
    const backend = await startStateBackend(me.folder, acceptingPlansOf('1.11.4'));
    onTestFinished(backend.stop);
    me.environment['PATH'] = backend.PATH;
    const { digest, run } = recorded.terraformPending;
    expect(await me.json('approve', digest)).toMatchObject({
      exit: 0,
      document: { receipt: { run, status: 'complete' }, drift: [] },
    });
    expect(
      JSON.parse(readFileSync(join(me.folder, 'terraform.tfstate'), 'utf8')).resources[0].instances[0].attributes.input
        .value,
    ).toBe('large');
  });
});
