import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createRedactor } from '../../redact/redactor.ts';
import type { SecretReference } from '../../secrets/reference.ts';
import { commandSource } from './command-source.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-command-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const doppler: SecretReference = { scheme: 'doppler', project: 'shop', config: 'dev', name: 'STRIPE_KEY' };
const op: SecretReference = { scheme: 'op', address: 'op://vault/an item; touch $HOME/field' };

/** Puts a command on the PATH; `$0` is the node that runs the test. */
function install(name: string, body: string, mode = 0o755): void {
  const file = join(folder, name);
  writeFileSync(file, `#!${process.execPath}\n${body}`);
  chmodSync(file, mode);
}

function source(scheme: 'doppler' | 'op' | 'gcp-sm', more: Record<string, string> = {}, timeoutMs = 600_000) {
  const redactor = createRedactor();
  redactor.registerEnvironment(more);
  return commandSource(scheme, { environment: { PATH: folder, HOME: folder, ...more }, timeoutMs, redactor });
}

describe('a secret from a CLI', () => {
  test('is requested with separate arguments and no shell [SEC-27]', async () => {
    install('doppler', 'process.stdout.write(JSON.stringify(process.argv.slice(2)))');
    install('op', 'process.stdout.write(JSON.stringify(process.argv.slice(2)))');
    expect(await source('doppler').resolve('preview', doppler)).toEqual({
      found: true,
      value: JSON.stringify(['secrets', 'get', 'STRIPE_KEY', '--plain', '--project', 'shop', '--config', 'dev']),
    });
    expect(await source('op').resolve('preview', op)).toEqual({
      found: true,
      value: JSON.stringify(['read', 'op://vault/an item; touch $HOME/field', '--no-newline']),
    });
  });

  test('has exactly one trailing newline removed', async () => {
    install('doppler', String.raw`process.stdout.write('two\nlines\n\n')`);
    expect(await source('doppler').resolve('preview', doppler)).toEqual({ found: true, value: 'two\nlines\n' });
  });

  test.each(['key\n', 'key\r\n', 'key\r', ' key '])('keeps every byte of %j', async (value) => {
    install('op', `process.stdout.write(${JSON.stringify(value)})`);
    install('doppler', `console.log(${JSON.stringify(value)})`);
    expect(
      await Promise.all([source('op').resolve('preview', op), source('doppler').resolve('preview', doppler)]),
    ).toMatchObject([{ value }, { value }]);
  });

  test('the command sees its own settings, and no credential of anything else (I1) [SEC-28]', async () => {
    install(
      'doppler',
      `require('node:fs').writeFileSync('${folder}/seen', JSON.stringify(process.env)); process.stdout.write('x')`,
    );
    await source('doppler', {
      DOPPLER_TOKEN: 'dp.st.token',
      VERCEL_TOKEN: 'hush-vercel',
      OP_SERVICE_ACCOUNT_TOKEN: 'hush-op',
    }).resolve('preview', doppler);
    const seen = JSON.parse(readFileSync(join(folder, 'seen'), 'utf8')) as Record<string, string>;
    expect(
      Object.keys(seen)
        .filter((name) => !name.startsWith('__'))
        .sort(),
    ).toEqual(['DOPPLER_TOKEN', 'HOME', 'PATH']);
  });
});

describe('a failing secret CLI', () => {
  const why = async (found: ReturnType<ReturnType<typeof source>['resolve']>) => {
    const answer = await found;
    return answer.found ? undefined : answer.why;
  };

  test('distinguishes a missing command from a non-executable one', async () => {
    expect(await why(source('op').resolve('preview', op))).toMatch(/op is not installed/);
    install('op', '', 0o644);
    expect(await why(source('op').resolve('preview', op))).toMatch(/op cannot be executed/);
  });

  test('reports stderr with its output and session tokens masked (I1)', async () => {
    install(
      'op',
      `process.stdout.write('half-a-secret'); process.stderr.write('no item with half-a-secret for ' + process.env.OP_SESSION_acme); process.exitCode = 3`,
    );
    const said = await why(source('op', { OP_SESSION_acme: 'session-key-of-acme' }).resolve('preview', op));
    expect(said).toBe('the command op failed (exit 3): no item with [REDACTED] for [REDACTED]');
  });

  test('is killed on timeout and not started again', async () => {
    install('doppler', `require('node:fs').appendFileSync('${folder}/starts', '.'); setInterval(() => {}, 1000)`);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const hanging = source('doppler', {}, 900_000);
    const reason = why(hanging.resolve('preview', doppler));
    await expect.poll(() => readFileSync(join(folder, 'starts'), 'utf8')).toBe('.');
    vi.advanceTimersByTime(900_000);
    expect(await reason).toMatch(/timed out after 900 s/);
    expect(await why(hanging.resolve('preview', { ...doppler, name: 'OTHER' }))).toMatch(/timed out/);
    expect(readFileSync(join(folder, 'starts'), 'utf8')).toBe('.');
  });

  test.each([
    ['gives too much', 'process.stdout.write("x".repeat(1024 * 1024 + 1))', /more than 1 MiB/],
    ['gives nothing', String.raw`process.stdout.write('\n')`, /returned an empty value/],
    ['gives bytes', 'process.stdout.write(Buffer.from([0xff, 0xfe, 0x00]))', /is not UTF-8 text/],
  ])('is reported when it %s', async (_what, body, words) => {
    install('doppler', body);
    expect(await why(source('doppler').resolve('preview', doppler))).toMatch(words);
  });
});

test('decodes the gcloud payload and keeps its trailing newline', async () => {
  install(
    'gcloud',
    String.raw`console.log(JSON.stringify({ payload: { data: btoa(process.argv.slice(2).join(' ') + '\n') } }))`,
  );
  expect(
    await source('gcp-sm').resolve('preview', { scheme: 'gcp-sm', project: 'shop', name: 'db', version: '2' }),
  ).toEqual({
    found: true,
    value: 'secrets versions access 2 --secret=db --project=shop --format=json --quiet\n',
  });
});
