/** A real, approved Terraform apply that takes five minutes of real time. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { expect, onTestFinished, test } from 'vitest';
import { isInstalled } from '../../support/installed-tools.ts';
import { commitFiles, scratchFolder } from '../../support/tools/git/repository.ts';
import { caller } from '../cli-caller.ts';

const applySeconds = 300;

const filesOf = (folder: string) => ({
  '.gitignore': '.lockkeeper\n',
  'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production: { stacks: {} } } }),
  'release.plan.yaml': JSON.stringify({
    version: 1,
    changes: [{ id: 'db', adapter: 'terraform', op: 'root', path: 'db' }],
  }),
  'db/main.tf': `terraform {
  backend "local" { path = "${folder}/db.tfstate" }
}
resource "terraform_data" "database" {
  provisioner "local-exec" { command = "echo began >>${folder}/steps && sleep ${applySeconds} && echo ended >>${folder}/steps" }
}
`,
});

function queueDepth(repository: string): number {
  const database = new DatabaseSync(join(repository, '.lockkeeper/state.db'), { readOnly: true, timeout: 5_000 });
  const row = database.prepare('SELECT count(*) AS depth FROM messages').get();
  database.close();
  return Number(row?.['depth']);
}

test.runIf(isInstalled('terraform'))(
  'an approved Terraform apply of five minutes runs once and completes',
  async () => {
    const folder = scratchFolder();
    const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
    const user = caller(join(import.meta.dirname, '../../../functions/cli/main.ts'));
    onTestFinished(() => user.remove());
    Object.assign(user.environment, { HOME: folder, CHECKPOINT_DISABLE: '1' });
    user.git('branch', '--move', 'main');
    commitFiles(user.folder, filesOf(folder));

    // Plans in one process and approves in another, which then takes the run for abandoned and keeps waking it.
    const asked = await user.run('apply', '--env', 'production');
    const digest = /lockkeeper approve ([0-9a-f]+)/.exec(asked.stdout)?.[1];
    expect(digest, asked.stdout + asked.stderr).toBeDefined();
    const depths: number[] = [];
    // real-time: samples the queue while Terraform runs.
    const timer = setInterval(() => existsSync(join(folder, 'steps')) && depths.push(queueDepth(user.folder)), 5_000);
    const { exit, stdout, stderr } = await user.run('approve', String(digest)).finally(() => clearInterval(timer));

    expect(exit, stdout + stderr).toBe(0);
    expect(read('steps')).toBe('began\nended\n');
    const [database] = JSON.parse(read('db.tfstate')).resources;
    expect(database.instances).toEqual([expect.not.objectContaining({ status: 'tainted' })]);
    // Beside the poll, a sample can see a wake and the polls that it has replaced.
    expect(depths).not.toEqual([]);
    expect(Math.max(...depths)).toBeLessThanOrEqual(6);
  },
);
