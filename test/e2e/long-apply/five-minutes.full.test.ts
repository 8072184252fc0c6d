/** Collects the apply that `background.ts` started with the test run. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, inject, test } from 'vitest';
import { isInstalled } from '../../support/installed-tools.ts';
import type { BackgroundResult } from './background.ts';

test.runIf(isInstalled('terraform'))(
  'an approved Terraform apply of five minutes completes beside other work',
  async () => {
    const folder = inject('backgroundApply');
    const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
    await expect.poll(() => existsSync(join(folder, 'result.json')), { interval: 1000 }).toBe(true);
    const { output, failed, depths } = JSON.parse(read('result.json')) as BackgroundResult;
    expect(failed, output).toBe(false);
    expect(read('steps')).toBe('began\nended\n');
    const [database] = JSON.parse(read('db.tfstate')).resources;
    expect(database.instances).toEqual([expect.not.objectContaining({ status: 'tainted' })]);
    // Beside the poll, a sample can see a wake and the polls that it has replaced.
    expect(depths).not.toEqual([]);
    expect(Math.max(...depths)).toBeLessThanOrEqual(6);
  },
);
