import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { orUndefined } from '../../../shared/errors/error.ts';
import { jobIdVariable } from './detached.ts';
import { createPrivateFolder } from './private-folder.ts';
import { startWatchdog } from './watchdog.ts';

const isRunning = (pid: number): boolean =>
  /^State:\s*[^ZX\s]/m.test(orUndefined(() => readFileSync(`/proc/${pid}/status`, 'utf8')) ?? '');

const recordsPid = "sh -c 'echo $$ > pid.new; mv pid.new pid; exec sleep 600'";

const ways = {
  setsid: `setsid ${recordsPid} &`,
  'a double fork': `(setsid sh -c '"$@" &' - ${recordsPid} &)`,
  nohup: `setsid nohup ${recordsPid} &`,
  'a worker without variables': `setsid sh -c '"$@"; :' - env -i ${recordsPid} &`,
};

function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-detached-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Returns the id of the process that the script leaves behind. */
async function detach(script: string, jobId: string): Promise<number> {
  const cwd = scratch();
  spawn('sh', ['-c', script], { cwd, env: { PATH: process.env['PATH'], [jobIdVariable]: jobId }, stdio: 'ignore' });
  await expect.poll(() => existsSync(join(cwd, 'pid'))).toBe(true);
  const pid = Number(readFileSync(join(cwd, 'pid'), 'utf8'));
  onTestFinished(() => void (isRunning(pid) && process.kill(pid)));
  return pid;
}

describe.skipIf(process.platform !== 'linux')('a detached process', () => {
  it.each(Object.entries(ways))('ends with its job, and with no other: %s', async (_way, script) => {
    const tmp = scratch();
    const [job, other] = [createPrivateFolder(tmp), createPrivateFolder(tmp)];
    const [own, foreign] = await Promise.all([detach(script, job.jobId), detach(script, other.jobId)]);
    await job.remove();
    await expect.poll(() => isRunning(own)).toBe(false);
    expect(isRunning(foreign)).toBe(true);
    await other.remove();
  });

  it('is ended by the watchdog if the job crashes', async () => {
    const folder = scratch();
    const [own, foreign] = await Promise.all([detach(ways.setsid, folder), detach(ways.setsid, `other${folder}`)]);
    startWatchdog(folder, 0, folder).abandon();
    await expect.poll(() => existsSync(folder)).toBe(false);
    await expect.poll(() => isRunning(own)).toBe(false);
    expect(isRunning(foreign)).toBe(true);
  });
});
