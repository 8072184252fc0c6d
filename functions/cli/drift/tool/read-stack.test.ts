import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { parseDriftDocument } from '../../../../shared/drift/format/document.ts';
import { foldDriftLines } from '../../../../shared/drift/format/fold-stream.ts';
import type { ReadDocument } from '../../../../shared/drift/format/read-document.ts';
import { decodeDriftLines } from '../../../../shared/drift/format/stream.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { type Clone, cloned } from '../../checkout/clone.fixture.ts';
import { parseCommandLine } from '../../command-line.ts';
import { execute } from '../../execute.ts';
import { createConsole } from '../../output/console.ts';
import { printDiagnostics } from '../../output/print-result.ts';

const plan = `version: 1
environments: [preview, production]
changes:
  - id: network
    use: terraform.root
    environments: [production]
    path: infra
    variables: { password: { secret: env://DB_PASSWORD }, name: '\${ctx.env}' }
  - id: elsewhere
    use: terraform.root
    path: nowhere
`;
const recordings = join(import.meta.dirname, '../../../../test/recordings');

let clone: Clone;
let bin: string;
beforeAll(() => {
  const lines = plan.replaceAll(/ {4}use: terraform\.root\n/g, '    adapter: terraform\n    op: root\n');
  clone = cloned({ 'release.plan.yaml': lines, 'infra/main.tf': '' });
  bin = join(clone.folder, '../bin');
  mkdirSync(bin);
});
afterAll(() => clone.remove());
beforeEach(() => terraform({}));

/** Installs a fake `terraform` that replays recordings and logs its arguments and environment. */
function terraform({
  plan: planExit = 0,
  show = 'terraform-drift/plan-drift.json',
  state = 'terraform-drift/state-before.json',
  version = '1.11.4',
}): void {
  const program = `#!/bin/sh
echo "$PWD $*" >> '${bin}/calls'
env > '${bin}/environment'
case "$1" in
  version) echo '{"terraform_version":"${version}"}' ;;
  plan) for one in "$@"; do case "$one" in -var-file=*) cp "\${one#-var-file=}" '${bin}/values' ;; esac; done; exit ${planExit} ;;
  show) if [ -n "$4" ]; then cat '${recordings}/${show}'; else cat '${recordings}/${state}'; fi ;;
  *) exit 3 ;;
esac
`;
  writeFileSync(join(bin, 'terraform'), program);
  chmodSync(join(bin, 'terraform'), 0o755);
  writeFileSync(join(bin, 'calls'), '');
}

/** Runs the command and captures its output. */
async function drift(...argv: string[]) {
  const output = { out: '', err: '' };
  const redactor = createRedactor();
  const write = (name: 'out' | 'err') => (text: string) => {
    output[name] += text;
  };
  const way = (name: 'out' | 'err') => ({ write: write(name), isTTY: false, columns: 100 });
  const console = createConsole({ stdout: way('out'), stderr: way('err'), redactor, colour: false });
  const parsed = parseCommandLine(['drift', ...argv], '1.2.3');
  if (!('invocation' in parsed)) throw new Error('it was not parsed');
  const environment = {
    PATH: `${bin}:${process.env['PATH']}`,
    DB_PASSWORD: 'CANARY-hunter2-of-this-machine',
    AWS_PROFILE: 'mine',
    LOCKKEEPER_OWN: 'x',
    TF_WORKSPACE: 'other',
  };
  const context = {
    redactor,
    reporter: console,
    version: '1.2.3',
    cwd: clone.folder,
    environment,
    signal: new AbortController().signal,
    log: () => undefined,
  };
  const result = await execute('drift', parsed.invocation, context);
  printDiagnostics(console, result);
  const printed = result.text(console.screen);
  console.end();
  return { exit: result.exit, problem: result.problem?.code, printed, stderr: output.err };
}

it('says that --sha does not select the files that it reads', async () => {
  const { stderr } = await drift('--member', 'network', '--read', 'plan', '--sha', 'HEAD');
  expect(stderr).toContain('reads them from the disk');
});

const documentOf = (result: Awaited<ReturnType<typeof drift>>) =>
  parseDriftDocument(result.printed) as ReadDocument & { readonly stack?: unknown };
const calls = () =>
  readFileSync(join(bin, 'calls'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.replace(/^\S+ /, ''));

describe('drift of a stack line', () => {
  it('prints the tool’s records and exits with 0, even with drift', async () => {
    const result = await drift('--member', 'network', '--read', 'plan', '--env', 'production');
    expect(result).toMatchObject({ exit: 0, problem: undefined });
    expect(documentOf(result)).toMatchObject({
      contract: 1,
      member: 'network',
      environment: 'production',
      stack: { tool: 'terraform', path: 'infra' },
      counts: { drifted: 3, missing: 3, 'in-sync': 2 },
    });
    expect(result.printed + result.stderr).not.toContain('CANARY');
  });

  it('runs the tool in the root’s folder, with the user’s environment and temporary variable values', async () => {
    await drift('--member', 'network', '--read', 'plan');
    expect(
      new Set(
        readFileSync(join(bin, 'calls'), 'utf8')
          .trim()
          .split('\n')
          .map((line) => line.split(' ')[0]),
      ),
    ).toEqual(new Set([join(clone.folder, 'infra')]));
    expect(JSON.parse(readFileSync(join(bin, 'values'), 'utf8'))).toEqual({
      password: 'CANARY-hunter2-of-this-machine',
      name: 'production',
    });
    const seen = readFileSync(join(bin, 'environment'), 'utf8');
    expect(seen).toContain('AWS_PROFILE=mine');
    expect(seen).not.toMatch(/^(?:LOCKKEEPER_OWN|TF_WORKSPACE)=/m);
    expect(calls().map((line) => line.split(' ')[0])).toEqual(['version', 'plan', 'show']);
    expect(readdirSync(tmpdir()).filter((name) => name.startsWith('lockkeeper-drift-'))).toEqual([]);
    expect(readdirSync(join(clone.folder, 'infra'))).toEqual(['main.tf']);
  });

  it('reads the state by default, which never fails a build', async () => {
    const result = await drift('--member', 'network', '--fail-on-drift');
    expect(result.exit).toBe(0);
    expect(new Set(documentOf(result).records.map(({ status, read }) => `${status} ${read}`))).toEqual(
      new Set(['recorded state']),
    );
  });

  it('exits with 1 and DRIFT_FOUND under --fail-on-drift', async () => {
    expect(await drift('--member', 'network', '--read', 'plan', '--fail-on-drift')).toMatchObject({
      exit: 1,
      problem: 'DRIFT_FOUND',
    });
  });

  it('names the fallback in the start line of --stream', async () => {
    const whole = (await drift('--member', 'network', '--read', 'plan', '--stream')).printed;
    expect(foldDriftLines(decodeDriftLines(whole), '2027-01-01T00:00:00Z').defects).toEqual([]);
    terraform({ plan: 1 });
    const fallen = await drift('--member', 'network', '--read', 'plan', '--stream');
    expect(JSON.parse(fallen.printed.split('\n')[0] ?? '')).toMatchObject({
      type: 'drift-start',
      engine: 'terraform',
      read: 'state',
      fellBackFrom: 'plan',
    });
    expect(fallen).toMatchObject({ exit: 0, stderr: expect.stringContaining('Showing the recorded state instead') });
  });

  it('filters by --resource, and reports an unmatched address as not observed', async () => {
    const of = async (address: string) =>
      documentOf(await drift('--member', 'network', '--read', 'plan', '--resource', address)).records.map(
        (one) => `${one.status} ${one.address}`,
      );
    expect(await of('restapi_object.member')).toEqual([
      'in-sync restapi_object.member["api.v2"]',
      'drifted restapi_object.member["web"]',
    ]);
    expect(await of('restapi_object.member["web"]')).toEqual(['drifted restapi_object.member["web"]']);
    expect(await of('restapi_object.nowhere')).toEqual(['not-observed restapi_object.nowhere']);
  });

  it('shows only the values listed by --show or the policy', async () => {
    expect(
      (await drift('--member', 'network', '--read', 'plan', '--show', 'restapi_object#api_data.name')).printed,
    ).toContain('edited-by-hand');
    clone.write({
      'lockkeeper.yaml':
        "version: 1\nenvironments:\n  production: { drift: { show: ['restapi_object#api_data.name'] } }\n",
    });
    expect((await drift('--member', 'network', '--read', 'plan')).printed).toContain('edited-by-hand');
    clone.write({ 'lockkeeper.yaml': 'version: 1\n' });
    expect((await drift('--member', 'network', '--read', 'plan')).printed).not.toContain('edited-by-hand');
  });

  it('exits with 1 if nothing was observed', async () => {
    terraform({ version: '1.4.0' });
    const result = await drift('--member', 'network', '--read', 'plan');
    expect(result).toMatchObject({
      exit: 1,
      problem: 'DRIFT_NOT_READ',
      stderr: expect.stringContaining('1.5.0 or newer'),
    });
    expect(documentOf(result).records).toEqual([
      expect.objectContaining({ address: 'network', status: 'not-observed', node: null }),
    ]);
  });

  it.each([
    ['read-unsupported', ['--member', 'network', '--read', 'refresh']],
    ['read-unsupported', ['--member', 'network', '--read', 'live-read']],
    ['read-unsupported', ['--member', 'network', '--components']],
    ['no-drift-read', ['--member', 'network', '--env', 'preview']],
    ['no-drift-read', ['--member', 'nothing']],
    ['env-required', ['--member', 'elsewhere']],
    ['command-failed', ['--member', 'elsewhere', '--env', 'preview']],
  ])('fails with %s without running the tool', async (code, argv) => {
    const result = await drift(...argv);
    expect(result.exit).toBe(1);
    expect(documentOf(result)).toMatchObject({ records: [], error: { code } });
    expect(calls()).toEqual(['']);
    expect(await drift(...argv, '--stream')).toMatchObject({ exit: 1, printed: '' });
  });

  it('rejects --show for other kinds of line', async () => {
    await expect(drift('--show', 'a#b')).rejects.toMatchObject({ code: 'USAGE' });
    await expect(drift('--member', 'network', '--show', 'a')).rejects.toMatchObject({ code: 'USAGE' });
  });
});
