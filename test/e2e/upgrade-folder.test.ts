import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { isInstalled } from '../support/installed-tools.ts';
import { acceptingPlansOf } from '../upgrade/released/recorded-terraform.ts';
import { startStateBackend } from '../upgrade/released/state-backend.ts';
import { caller } from './cli-caller.ts';
import { packCli } from './cli-package.ts';

/** The recorded repository, ten minutes after the release last wrote to it. */
async function upgraded() {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  rmSync(join(me.folder, '.git'), { recursive: true });
  execFileSync('tar', [
    '-xzf',
    join(import.meta.dirname, '../upgrade/released/0d2bb3fc/folder.tar.gz'),
    '--no-same-owner',
    '-C',
    me.folder,
  ]);
  const recorded = JSON.parse(readFileSync(join(me.folder, 'recorded.json'), 'utf8'));
  me.environment['NODE_OPTIONS'] =
    `--import=${new URL('../upgrade/released/shifted-clock.mjs', import.meta.url)}?by=${recorded.now + 600_000 - Date.now()}`;
  return { me, recorded };
}

describe('a state folder written by 0d2bb3fc', { timeout: 600_000 }, () => {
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
