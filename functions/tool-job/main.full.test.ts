import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { packedFiles } from '../../shared/iac/checkout/tar-file.ts';
import { encryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { type Mailbox, mailboxKey } from '../../shared/iac/jobs/mailbox.ts';
import { stackResult } from '../../shared/iac/jobs/outcome-codec.ts';
import { readHello, readOutcome, sendInput } from '../../shared/iac/jobs/worker-mailbox.ts';
import type { ToolWork } from '../../shared/model/iac/tool-work.ts';
import { s3Reads, s3Writes } from '../../shared/platform/aws/aws-clients.ts';
import { s3Objects } from '../../shared/platform/aws/s3-objects.ts';
import { systemClock } from '../../shared/platform/clock.ts';
import { encryptionKey } from '../../shared/secrets/keys.ts';
import { startBucket } from '../../test/contract/buckets.ts';
import { mixed, type Play, recordedTool } from '../../test/support/tools/terraform/play.ts';
import { workOn } from './job.fixture.ts';

const credentials = { AWS_REGION: 'eu-central-1', AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'CANARY-of-the-job' };
const keys = { sealing: encryptionKey('k'.repeat(40), randomBytes) };
const main = join(import.meta.dirname, 'main.ts');

let bucket: Awaited<ReturnType<typeof startBucket>>;
beforeAll(async () => {
  bucket = await startBucket();
});
afterAll(() => bucket.stop());

const objectsOf = () => {
  const environment = { ...credentials, AWS_ENDPOINT_URL_S3: bucket.url };
  return s3Objects({
    bucket: bucket.name,
    writes: s3Writes(environment),
    reads: s3Reads(environment),
    clock: systemClock,
  });
};

interface Job {
  readonly process: ChildProcess;
  /** Its stdout and stderr. */
  output(): string;
  readonly ended: Promise<number | null>;
}

/** Starts the program as a runner would, with only a token as input. */
function start(box: Mailbox, folder: string, bin: string, node: readonly string[] = []): Job {
  const own = {
    BUCKET_NAME: bucket.name,
    LOCKKEEPER_TOOL_PURPOSE: box.purpose,
    LOCKKEEPER_TOOL_TOKEN: box.token,
    CODEBUILD_BUILD_ID: `build:${box.token}`,
  };
  const env = {
    PATH: `${bin}:/usr/bin:/bin`,
    TMPDIR: folder,
    LOCAL_EMULATOR: 'yes',
    AWS_ENDPOINT_URL_S3: bucket.url,
    ...credentials,
    ...own,
  };
  const cache = { NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] };
  const child = spawn(process.execPath, ['--disable-warning=ExperimentalWarning', ...node, main], {
    env: { ...env, ...cache },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => (output += chunk.toString('utf8')));
  const ended = new Promise<number | null>((resolve) => child.on('close', (code) => resolve(code)));
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await ended;
  });
  return { process: child, output: () => output, ended };
}

let count = 0;

async function started(play: Play, more: Partial<ToolWork> = {}, node: readonly string[] = []) {
  const folder = mkdtempSync(join(tmpdir(), 'lockkeeper-main-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const jobs = join(folder, 'jobs');
  mkdirSync(jobs);
  const tool = recordedTool(folder, play);
  onTestFinished(() => {
    for (const { pid } of tool.calls()) if (isAlive(pid)) process.kill(pid, 'SIGKILL');
  });
  const objects = objectsOf();
  const { body, opens } = encryptObject(
    `sources/${++count}`,
    packedFiles([{ path: 'stack/main.tf', body: Buffer.from('# CANARY-source') }]),
    randomBytes,
  );
  await objects.put(opens.object, body, { ifAbsent: true });
  const work = workOn(opens, more);
  const box: Mailbox = { purpose: work.do === 'plan' ? 'plan' : 'apply', token: `token-${count}` };
  const end = { objects, keys };
  const job = start(box, jobs, tool.bin, node);
  const hello = await until(async () => readHello(end, box));
  if (hello === 'closed') return expect.fail('no process claimed the mailbox');
  return { folder, jobs, tool, objects, work, box, end, job, hello };
}

const until = <T>(look: () => Promise<T> | T) => vi.waitUntil(look, { timeout: 300_000, interval: 20 });

const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0) && !readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') Z ');
  } catch {
    return false;
  }
};

describe('the tool job process', () => {
  it('runs once per token, prints nothing and encrypts what it stores (I1, P9) [SEC-44]', async () => {
    const { jobs, tool, objects, work, box, end, job, hello } = await started(mixed, {
      variables: { db_password: 'CANARY-variable' },
      secretVariables: ['db_password'],
      environment: { TOKEN: 'CANARY-environment' },
    });
    const second = start(box, jobs, tool.bin);
    expect(await second.ended).toBe(0);
    await sendInput(end, box, hello, work);
    expect(await job.ended).toBe(0);
    const outcome = await readOutcome(end, box, stackResult);
    expect(outcome, JSON.stringify(outcome)).toMatchObject({ did: 'planned', plan: { version: '1.11.4' } });
    expect([job.output(), second.output()]).toEqual(['', '']);
    for (const letter of ['hello', 'input', 'result'] as const) {
      const body = (await objects.get(mailboxKey(box, letter)))?.body ?? '';
      expect(body.length).toBeGreaterThan(0);
      expect(body).not.toContain('CANARY');
    }
    for (const { environment } of tool.calls()) {
      expect(environment).toMatchObject({ TOKEN: 'CANARY-environment' });
      expect(JSON.stringify(environment)).not.toContain('CANARY-of-the-job');
      expect(Object.keys(environment).filter((name) => /^(AWS_|LOCKKEEPER_|BUCKET|CODEBUILD)/.test(name))).toEqual([
        'LOCKKEEPER_JOB_ID',
      ]);
    }
    expect(readdirSync(jobs)).toEqual([]);
  });

  it('interrupts the tool and reports progress when the runner stops it', async () => {
    const { jobs, tool, work, box, end, job, hello } = await started(
      { ...mixed, apply: { hangs: true } },
      { do: 'plan-and-apply' },
    );
    await sendInput(end, box, hello, work);
    await until(() => tool.calls().some(({ call }) => call === 'apply'));
    job.process.kill('SIGTERM');
    expect(await job.ended).toBe(0);
    expect(await readOutcome(end, box, stackResult)).toMatchObject({
      did: 'failed',
      cause: 'stopped',
      done: [],
      planned: { version: '1.11.4' },
    });
    expect(readdirSync(jobs)).toEqual([]);
  });

  it('stops its tool and removes its folder when killed, before it counts as ended (P9) [SEC-48]', async () => {
    const { jobs, tool, work, box, end, job, hello } = await started({ ...mixed, plan: { hangs: true, hears: 1 } });
    await sendInput(end, box, hello, work);
    const pid = await until(() => tool.calls().find(({ call }) => call === 'plan')?.pid);
    expect(isAlive(pid)).toBe(true);
    job.process.kill('SIGKILL');
    await job.ended;
    expect(isAlive(pid)).toBe(false);
    expect(tool.calls().at(-1)?.call).toBe('interrupted');
    await until(() => !readdirSync(jobs).some((name) => /^lockkeeper-tool_\w+$/.test(name)));
    expect(await readOutcome(end, box, stackResult)).toBeUndefined();
  });

  it('handles 50 MB of output in a 64 MB heap by keeping only the start and end', async () => {
    const { work, box, end, job, hello } = await started(
      { ...mixed, plan: { floods: 50, plan: 'the saved plan' } },
      {},
      ['--max-old-space-size=64'],
    );
    await sendInput(end, box, hello, work);
    expect(await job.ended).toBe(0);
    expect(await readOutcome(end, box, stackResult)).toMatchObject({ did: 'planned' });
  });
});
