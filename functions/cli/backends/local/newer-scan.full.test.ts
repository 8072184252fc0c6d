/** A local release that waits while a person scans, with real git and Terraform. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { missingForRoots } from '../../../../test/support/installed-tools.ts';
import type { CommandResult } from '../../../queries/result.ts';
import { openTeam } from '../../state-copy/team.fixture.ts';

/** Releases two files, and leaves a request open that changes `menu`. */
async function waitingRelease() {
  const outside = mkdtempSync(join(tmpdir(), 'lockkeeper-target-'));
  const mirror = `provider_installation {\n  filesystem_mirror { path = "${process.env['PROVIDER_MIRROR']}" }\n}\n`;
  writeFileSync(join(outside, 'tfrc'), `disable_checkpoint = true\n${mirror}`);
  const file = (name: string, content: string) =>
    `resource "local_file" "${name}" {\n  filename = "${outside}/${name}"\n  content = "${content}"\n}\n`;
  const root = (menu: string) => ({
    'site/main.tf': `terraform {\n  backend "local" { path = "${outside}/state" }\n}\n${file('menu', menu)}${file('limits', 'ten')}`,
  });
  const stacks = { env: { TF_CLI_CONFIG_FILE: join(outside, 'tfrc') } };
  const line = { id: 'site', adapter: 'terraform', op: 'root', path: 'site', environments: ['production'] };
  const team = openTeam(
    {
      'release.plan.yaml': JSON.stringify({ version: 1, changes: [line] }),
      'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production: { stacks } } }),
      ...root('soup'),
    },
    { PATH: process.env['PATH'] },
  );
  onTestFinished(() => {
    team.remove();
    rmSync(outside, { recursive: true });
  });
  const approve = ({ document }: CommandResult) => team.run(`approve ${document['digest']}`);
  await approve(await team.run('apply --env production'));
  team.write(root('salad'));
  return {
    ...team,
    approve,
    root,
    asked: await team.run('apply --env production'),
    edit: (name: string, content: string) => writeFileSync(join(outside, name), content),
    read: (name: string) => readFileSync(join(outside, name), 'utf8'),
    scan: () => team.run('drift --env production'),
  };
}

describe.skipIf(missingForRoots().length > 0)('a waiting local release', () => {
  it('applies its saved plan if that leaves the edit in place', async () => {
    const { asked, edit, read, scan, approve } = await waitingRelease();
    edit('limits', 'by hand');
    await scan();

    expect((await approve(asked)).report).toMatchObject({ status: 'complete', round: 1 });
    expect([read('menu'), read('limits')]).toEqual(['salad', 'by hand']);
  });

  it('asks again about an edit that it would overwrite, whatever a scan of other code finds afterwards', async () => {
    const { asked, edit, read, scan, approve, write, root } = await waitingRelease();
    edit('menu', 'by hand');
    await scan();
    write(root('stew'));
    edit('menu', 'soup');
    await scan();
    edit('menu', 'by hand');
    write(root('salad'));

    const again = await approve(asked);
    expect(again.document['overwrites']).toMatchObject([{ label: 'local_file.menu', kind: 'missing' }]);
    expect(again.report?.stops).toMatchObject([{ edited: ['local_file.menu'] }]);
    expect(read('menu')).toBe('by hand');
    await scan();
    expect([(await approve(again)).exit, read('menu')]).toEqual([0, 'salad']);
  });

  it('ignores what a scan of other uncommitted code has found', async () => {
    const { asked, edit, scan, approve, write, root } = await waitingRelease();
    write(root('stew'));
    edit('menu', 'by hand');
    await scan();
    edit('menu', 'soup');
    write(root('salad'));

    expect((await approve(asked)).report).toMatchObject({ status: 'complete', round: 1 });
  });
});
