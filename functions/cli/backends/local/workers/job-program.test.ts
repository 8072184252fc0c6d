import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { orUndefined } from '../../../../../shared/errors/error.ts';
import { scratchFolder } from '../../../../../test/support/tools/git/repository.ts';
import { jobProgram, startSpareProcess } from './job-program.ts';

const environment = { PATH: process.env['PATH'] };
const proc = (path: string) => orUndefined(() => readFileSync(`/proc/${path}`, 'utf8')) ?? '';
const children = () =>
  readdirSync('/proc')
    .filter((pid) => proc(`${pid}/status`).includes(`PPid:\t${process.pid}\n`))
    .flatMap((pid) => (proc(`${pid}/cmdline`).includes('tool-job.ts') ? Number(pid) : []));

test.runIf(process.platform === 'linux')(
  'the first job gets the spare process and its variables, and an unused one ends',
  async () => {
    const discard = startSpareProcess(environment);
    const [pid] = children();
    const lines: string[] = [];
    const job = jobProgram(environment, (line) => lines.push(line))('tool-job', {
      ...{ LOCKKEEPER_TOOL_PURPOSE: 'plan', LOCKKEEPER_TOOL_TOKEN: 'token', CODEBUILD_BUILD_ID: 'id' },
      BUCKET_NAME: join(scratchFolder(), 'missing', 'state.db'),
    });
    discard();
    expect([job.pid, await job.ended]).toEqual([pid, 1]);
    expect(lines.join()).toContain('exited without reporting an outcome');
    const end = startSpareProcess(environment);
    expect(children()).toHaveLength(1);
    end();
    await expect.poll(children).toEqual([]);
  },
);
