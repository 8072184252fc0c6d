/** Real tools, through the packed CLI. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { DriftRecord } from '../../../shared/drift/format/record.ts';
import { isInstalled } from '../../support/installed-tools.ts';
import { commitFiles, scratchFolder } from '../../support/tools/git/repository.ts';
import { caller, generousTiming } from '../cli-caller.ts';
import { packCli } from '../cli-package.ts';
import { resource, sharedRoot } from './root.ts';

const canary = 'canary-7d1f0c9b52e3a846';

async function released(tool: string, code: string) {
  const folder = scratchFolder(onTestFinished);
  const user = caller((await packCli(generousTiming)).main);
  onTestFinished(() => user.remove());
  user.environment['HOME'] = folder;
  user.git('branch', '--move', 'main');
  const root = sharedRoot(folder, tool === 'terraform' ? tool : 'tofu');
  const commit = (next: string) => commitFiles(user.folder, { 'app/main.tf': root.backend + next });
  async function run(expected: number, ...args: string[]) {
    const { exit, stdout, stderr } = await user.run(...args, '--env', 'staging');
    expect(exit, stdout + stderr).toBe(expected);
    expect(stdout + stderr).not.toContain(canary);
    return stdout;
  }
  /** Scans, and expects exactly these findings. */
  async function finds(...expected: string[]): Promise<DriftRecord[]> {
    const { stdout } = await user.run('drift', '--json', '--env', 'staging');
    const records: DriftRecord[] = JSON.parse(stdout).records;
    const found = records.filter(({ status }) => !['in-sync', 'pending', 'undeclared'].includes(status));
    const texts = found.map(({ address, status, cause, attributes = [] }) =>
      [address.replace('terraform_data.', ''), status, cause, ...attributes.map(({ path }) => path)].join(' '),
    );
    expect(texts.sort()).toEqual(expected);
    expect(stdout).not.toContain(canary);
    return found;
  }
  commitFiles(user.folder, {
    '.gitignore': '.lockkeeper\n',
    'lockkeeper.yaml':
      'version: 1\nenvironments:\n  staging: { stacks: {}, drift: { show: ["terraform_data#input"] } }\n',
    'release.plan.yaml': `version: 1\nchanges:\n  - { id: app, adapter: terraform, op: root, tool: ${tool}, path: app, environments: [staging] }\n`,
    'app/main.tf': root.backend + code,
    ...(tool === 'terragrunt' && { 'app/terragrunt.hcl': '' }),
  });
  await run(0, 'apply');
  return { ...root, user, folder, commit, run, finds };
}

const size = (value: string) => resource('size', `"${value}"`);
const edited = 'size drifted outside-apply input';

describe.skipIf(!['terraform', 'tofu', 'terragrunt'].every(isInstalled))(
  'an outside apply',
  { timeout: 900_000 },
  () => {
    it.each(['terraform', 'tofu', 'terragrunt'])('with %s is drift until a release overwrites it', async (tool) => {
      const same = resource('clock', 'timestamp()') + resource('reader', 'terraform_data.size.output');
      const keyed = 'resource "terraform_data" "keyed" {\n  for_each = toset(["$${a}\\u00e9\\""])\n}\n';
      const secret = (value: string) => resource('secret', `sensitive("${value}")`);
      const app = await released(tool, same + size('small') + resource('old', '1') + secret('first-value') + keyed);
      const before = app.inputs();
      await app.colleague(same + size('huge') + resource('extra', '2') + secret(canary));

      const found = await app.finds(
        'extra drifted added-by-outside-apply',
        'keyed["$${a}é\\""] missing outside-apply',
        'old missing outside-apply',
        'reader drifted outside-apply input',
        'secret drifted outside-apply input',
        edited,
      );
      expect(found.at(-1)?.attributes).toEqual([{ path: 'input', before: 'small', after: 'huge' }]);
      expect(await app.run(1, 'drift', '--text', '--fail-on-drift')).toContain('added by an apply outside Lockkeeper');
      expect(await app.run(0, 'plan')).toContain('terraform_data.old was removed by an apply outside Lockkeeper');
      expect(await app.run(0, 'apply')).toContain('terraform_data.size was changed by an apply outside Lockkeeper');

      expect(app.inputs()).toEqual({ ...before, clock: expect.any(String) });
      await app.finds();
      expect(() => execFileSync('grep', ['-r', canary, join(app.user.folder, '.lockkeeper')])).toThrow();
    });

    it('outlives failed and targeted applies, and ends when its code is committed', async () => {
      const tags = (team: string, tier: string) => resource('tags', `{ team = "${team}", tier = "${tier}" }`);
      const other = (value: number) => resource('other', `${value}`);
      const app = await released('tofu', size('small') + tags('a', 'a') + other(1) + resource('gone', '1'));
      await app.colleague(size('huge') + tags('b', 'a') + other(1) + resource('gone', '1') + resource('extra', '1'));
      await app.colleague('', 'destroy', '-auto-approve', '-target=terraform_data.gone');
      const all = [
        'extra drifted added-by-outside-apply',
        'gone missing outside-apply',
        edited,
        'tags drifted outside-apply input.team',
      ];

      const pending = size('small') + tags('a', 'c') + other(2) + resource('gone', '1');
      app.commit(pending);
      await app.finds(...all);
      await app.run(0, 'apply', '--only', 'app', '--target', 'terraform_data.other');
      await app.finds(...all);
      app.commit(pending + resource('broken', '1', 'provisioner "local-exec" { command = "false" }'));
      await app.run(1, 'apply', '--only', 'app', '--target', 'terraform_data.broken');
      app.commit(pending.replace(other(2), other(3)));
      await app.finds(...all);
      expect(app.inputs()).toMatchObject({ size: 'huge', other: 2, broken: 1 });

      const theirs = tags('b', 'a') + other(2) + resource('extra', '1');
      app.commit(size('huge') + theirs);
      await app.finds();
      await app.run(0, 'apply');
      app.commit(size('small') + theirs);
      await app.finds();
    });

    it('is not mistaken for other writes to the state, or for a pending change', async () => {
      const rest = (name: string, value: number, file: string) =>
        resource('clock', 'timestamp()') + resource(name, `${value}`) + resource('read', `file("${file}")`);
      const file = join(scratchFolder(onTestFinished), 'input');
      writeFileSync(file, 'one');
      const app = await released('terraform', size('small') + rest('a', 1, file));

      app.commit(size('medium') + rest('a', 1, file));
      await app.colleague(size('medium') + rest('a', 1, file));
      await app.colleague(size('medium') + rest('a', 1, file), 'apply', '-refresh-only', '-auto-approve');
      writeFileSync(file, 'two');
      await app.finds();

      app.commit(
        `${size('medium') + rest('b', 2, file)}moved {\n  from = terraform_data.a\n  to = terraform_data.b\n}\n`,
      );
      await app.finds();
      await app.colleague('', 'state', 'mv', 'terraform_data.a', 'terraform_data.b');
      await app.finds();
    });

    it('is not mistaken for Lockkeeper’s own failed apply', async () => {
      const app = await released('terraform', size('small'));
      const fails = 'provisioner "local-exec" { command = "false" }';
      app.commit(size('huge') + resource('broken', 'terraform_data.size.output', fails));
      await app.run(1, 'apply');
      app.commit(size('small'));

      expect(app.inputs()).toMatchObject({ size: 'huge', broken: 'huge' });
      await app.finds();
    });
  },
);
