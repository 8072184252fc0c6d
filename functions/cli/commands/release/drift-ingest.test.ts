import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDriftDocument } from '../../../../shared/drift/format/document.ts';
import { foldDriftLines } from '../../../../shared/drift/format/fold-stream.ts';
import type { ReadDocument } from '../../../../shared/drift/format/read-document.ts';
import { decodeDriftLines } from '../../../../shared/drift/format/stream.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { resolveProjectFolder } from '../../checkout/project/project-folder.ts';
import { parseCommandLine } from '../../command-line.ts';
import { createConsole } from '../../output/console.ts';
import { printDiagnostics } from '../../output/print-result.ts';
import { ingestCommand } from './drift-ingest.ts';

const recordings = join(import.meta.dirname, '../../../../test/recordings');
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'ingest-'));
  copyFileSync(join(recordings, 'terraform-drift/plan-drift.json'), join(folder, 'plan.json'));
  copyFileSync(join(recordings, 'pulumi/refresh-drift.json'), join(folder, 'refresh.json'));
  copyFileSync(join(recordings, 'pulumi/refresh-drift.ndjson'), join(folder, 'refresh.ndjson'));
  copyFileSync(join(recordings, 'terraform/state.json'), join(folder, 'state.json'));
  copyFileSync(join(recordings, 'pulumi/preview-noop.json'), join(folder, 'preview.json'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the command in this process. */
const ingest = (...argv: string[]) => ingestWith({}, ...argv);

async function ingestWith(environment: Readonly<Record<string, string>>, ...argv: string[]) {
  const output = { out: '', err: '' };
  const redactor = createRedactor();
  const write = (name: 'out' | 'err') => (text: string) => {
    output[name] += text;
  };
  const way = (name: 'out' | 'err') => ({ write: write(name), isTTY: false, columns: 100 });
  const console = createConsole({ stdout: way('out'), stderr: way('err'), redactor, colour: false });
  const parsed = parseCommandLine(['drift', 'ingest', ...argv], '1.2.3');
  if (!('invocation' in parsed)) throw new Error('it was not parsed');
  const { invocation, cwd } = resolveProjectFolder(folder, parsed.invocation);
  const context = {
    redactor,
    reporter: console,
    version: '1.2.3',
    cwd,
    environment,
    signal: new AbortController().signal,
    log: () => undefined,
  };
  const result = await ingestCommand(invocation, { ...context, stdin: () => Readable.from(slowly()) });
  printDiagnostics(console, result);
  const printed = result.text(console.screen);
  console.end();
  return { exit: result.exit, problem: result.problem?.code, printed, stderr: output.err };
}

/** Delivers stdin in two chunks. */
async function* slowly() {
  const bytes = readFileSync(at('refresh.ndjson'));
  yield bytes.subarray(0, 5000);
  await new Promise((resolve) => setImmediate(resolve));
  yield bytes.subarray(5000);
}

const at = (name: string) => join(folder, name);
const documentOf = async (result: ReturnType<typeof ingest>) =>
  parseDriftDocument((await result).printed) as ReadDocument;

describe('drift ingest', () => {
  it('prints a drift document, and the detected format on stderr', async () => {
    const result = await ingest(at('plan.json'), '--member', 'network');
    expect(result).toMatchObject({
      exit: 0,
      problem: undefined,
      stderr: expect.stringContaining('format: a Terraform or OpenTofu plan'),
    });
    expect(parseDriftDocument(result.printed)).toMatchObject({
      contract: 1,
      member: 'network',
      lockkeeper: '1.2.3',
      input: 'a Terraform or OpenTofu plan',
      counts: { drifted: 3, missing: 3, 'in-sync': 2 },
    });
    expect(result.printed + result.stderr).not.toContain('CANARY');
  });

  it('places records under a root named after the member', async () => {
    const nodes = (await documentOf(ingest(at('plan.json'), '--member', 'network'))).records.map(({ node }) => node);
    expect(nodes).toContain('network/network/module.inner/restapi_object.child');
  });

  it('exits with 1 and DRIFT_FOUND under --fail-on-drift, with the same output', async () => {
    const failed = await ingest(at('plan.json'), '--member', 'network', '--fail-on-drift');
    expect(failed).toMatchObject({
      exit: 1,
      problem: 'DRIFT_FOUND',
      stderr: expect.stringContaining('3 drifted, 3 missing'),
    });
    expect(failed.printed).toBe((await ingest(at('plan.json'), '--member', 'network')).printed);
    expect(await ingest(at('state.json'), '--member', 'network', '--fail-on-drift')).toMatchObject({
      exit: 0,
      problem: undefined,
    });
  });

  it('does not pass an unknown section under --fail-on-drift', async () => {
    const diff = { environment: 'prod', lexicons: { helm: { artifacts: { unchanged: ['web'] }, hooks: ['stray'] } } };
    writeFileSync(at('hooks.json'), JSON.stringify(diff));
    expect(await ingest(at('hooks.json'), '--member', 'shop')).toMatchObject({ exit: 0 });
    expect(await ingest(at('hooks.json'), '--member', 'shop', '--fail-on-drift')).toMatchObject({
      exit: 1,
      problem: 'DRIFT_NOT_READ',
      stderr: expect.stringContaining('unknown section /lexicons/*/hooks'),
    });
  });

  it('reports an incomplete read in the document and on stderr', async () => {
    const result = await ingest(at('refresh.json'), '--member', 'web');
    expect(result.stderr).toContain('counts more changes than the document identifies');
    expect(result.stderr).toContain('3 records could not be observed');
    expect(parseDriftDocument(result.printed)).toMatchObject({
      notes: [expect.stringContaining('counts more changes')],
    });
  });

  it('supports --stream, --text and -o', async () => {
    const streamed = (await ingest('-', '--member', 'web', '--stream')).printed;
    expect(JSON.parse(streamed.split('\n')[0] ?? '')).toMatchObject({
      type: 'drift-start',
      engine: 'pulumi',
      read: 'refresh',
    });
    expect(foldDriftLines(decodeDriftLines(streamed), '2026-12-01T00:00:00Z').defects).toEqual([]);
    expect((await ingest(at('refresh.ndjson'), '--member', 'web', '--text')).printed).toContain(
      'Member web: 2 in sync, 3 drifted, 1 missing',
    );
    expect((await ingest(at('refresh.ndjson'), '--member', 'web', '-o', 'drift.json')).printed).toBe('');
    expect(parseDriftDocument(readFileSync(at('drift.json'), 'utf8')).records).toHaveLength(6);
  });

  it('rejects an unwritable output file before reading, naming it once', async () => {
    const refused = ingest(at('nowhere.json'), '--member', 'web', '-o', join('no-such-folder', 'x.json'));
    await expect(refused).rejects.toMatchObject({
      problem: {
        code: 'USAGE',
        message: expect.stringMatching(/no-such-folder\/x\.json cannot be written: ENOENT\.$/),
      },
    });
  });

  it('warns when --show or --env has no effect', async () => {
    const { stderr } = await ingest(
      at('state.json'),
      '--member',
      'network',
      '--env',
      'nope',
      '--show',
      'no_such#x',
      '--show',
      'terraform_data#content',
    );
    expect(stderr).toContain('--show `no_such#x` has no effect');
    expect(stderr).toContain('lockkeeper.yaml has no environment `nope`');
    expect(stderr).not.toContain('terraform_data#content` has no effect');
  });

  it('names the right input when given another document of the same tool', async () => {
    const { stderr } = await ingest(at('preview.json'), '--member', 'web');
    expect(stderr).toContain('pulumi refresh --preview-only --json');
  });

  it('uses the file’s modification time if the input has no timestamp', async () => {
    utimesSync(at('state.json'), new Date(), new Date('2026-11-30T12:00:00Z'));
    expect((await documentOf(ingest(at('state.json'), '--member', 'network'))).records[0]?.observedAt).toBe(
      '2026-11-30T12:00:00.000Z',
    );
  });
});

describe('fingerprints of hidden values', () => {
  const secret = 'CANARY-0123456789abcdef0123456789abcdef';
  const fingerprintsOf = async (member: string, environment: Readonly<Record<string, string>>) => {
    const document = parseDriftDocument((await ingestWith(environment, at('plan.json'), '--member', member)).printed);
    return document.records.flatMap(({ attributes = [] }) =>
      attributes.flatMap(({ fingerprints }) => fingerprints ?? []),
    );
  };

  it('use a per-member key that is never printed (I1)', async () => {
    const environment = { LOCKKEEPER_FINGERPRINT_KEY: secret };
    const [one, again, other] = await Promise.all(
      ['network', 'network', 'web'].map((member) => fingerprintsOf(member, environment)),
    );
    expect(one?.length).toBeGreaterThan(3);
    expect(again).toEqual(one);
    const all = (found: typeof one) => new Set(found?.flatMap(({ key, before, after }) => [key, before, after]));
    expect([...all(one)].filter((mac) => mac !== undefined && all(other).has(mac))).toEqual([]);
    const { printed, stderr } = await ingestWith(environment, at('plan.json'), '--member', 'network');
    expect(printed + stderr).not.toContain('CANARY');
    expect(stderr).toBe('Detected input format: a Terraform or OpenTofu plan.\n');
  });

  it('differ under another key', async () => {
    const [one, other] = await Promise.all(
      [secret, `${secret}!`].map((value) => fingerprintsOf('network', { LOCKKEEPER_FINGERPRINT_KEY: value })),
    );
    expect(one?.[0]?.key).not.toBe(other?.[0]?.key);
    expect(one?.[0]?.after).not.toBe(other?.[0]?.after);
  });

  it('are omitted without a key, with a hint on stderr', async () => {
    expect(await fingerprintsOf('network', {})).toEqual([]);
    expect((await ingest(at('plan.json'), '--member', 'network')).stderr).toContain('Set LOCKKEEPER_FINGERPRINT_KEY');
    expect((await ingest(at('state.json'), '--member', 'network')).stderr).not.toContain('LOCKKEEPER_FINGERPRINT_KEY');
  });

  it('reject a short key', async () => {
    const short = ingestWith({ LOCKKEEPER_FINGERPRINT_KEY: 'CANARY' }, at('plan.json'), '--member', 'network');
    await expect(short).rejects.toMatchObject({
      problem: { code: 'KEY_INVALID', hint: expect.stringContaining('LOCKKEEPER_FINGERPRINT_KEY') },
    });
    await expect(short).rejects.not.toThrow('CANARY');
  });
});

describe('attribute values', () => {
  const shown = async (...argv: string[]) => (await ingest(at('plan.json'), '--member', 'network', ...argv)).printed;

  it('are hidden unless listed with --show', async () => {
    expect(await shown()).not.toContain('edited-by-hand');
    expect(await shown('--show', 'restapi_object#api_data.name')).toContain('edited-by-hand');
    expect(await shown('--show', 'terraform_data#content', '--show', 'restapi_object#api_data')).toContain(
      'edited-by-hand',
    );
    expect(
      await shown(
        '--show',
        'restapi_object#api_data',
        '--show',
        'restapi_object#data',
        '--show',
        'restapi_object#api_response',
      ),
    ).not.toContain('CANARY');
  });

  it('are shown if the policy lists them for --env', async () => {
    writeFileSync(
      at('lockkeeper.yaml'),
      "version: 1\nenvironments:\n  production: { drift: { show: ['restapi_object#api_data.name'] } }\n",
    );
    expect(await shown('--env', 'production')).toContain('edited-by-hand');
    expect(await shown('--env', 'preview')).not.toContain('edited-by-hand');
    expect(await shown()).not.toContain('edited-by-hand');
    writeFileSync(at('lockkeeper.yaml'), 'version: 1\nenvironments:\n  production: { drift: { show: [name] } }\n');
    await expect(shown('--env', 'production')).rejects.toThrow(expect.objectContaining({ code: 'POLICY_INVALID' }));
    rmSync(at('lockkeeper.yaml'));
  });

  it('need a valid <type>#<path> pattern', async () => {
    await expect(shown('--show', 'api_data')).rejects.toThrow(expect.objectContaining({ code: 'USAGE' }));
  });
});

describe('unreadable input', () => {
  it('gives an error document without records, and exit code 1', async () => {
    writeFileSync(at('cut.json'), readFileSync(at('plan.json')).subarray(0, 5000));
    const result = await ingest(at('cut.json'), '--member', 'network');
    expect(result).toMatchObject({ exit: 1, problem: 'DRIFT_INPUT_INVALID' });
    expect(parseDriftDocument(result.printed)).toMatchObject({
      records: [],
      error: {
        code: 'command-failed',
        message: expect.stringMatching(/^DRIFT_INPUT_INVALID: .* on line 1, column 5001\.$/),
      },
    });
    expect(result.printed + result.stderr).not.toContain('CANARY');
  });

  it('prints only to stderr with --stream', async () => {
    expect(await ingest(at('cut.json'), '--member', 'network', '--stream')).toMatchObject({
      exit: 1,
      printed: '',
      stderr: expect.stringContaining('column 5001'),
    });
  });

  it('is reported if --member is missing', async () => {
    expect(await documentOf(ingest(at('plan.json')))).toMatchObject({
      records: [],
      error: { code: 'member-required' },
    });
  });

  it('is reported if --engine does not match', async () => {
    expect(await ingest(at('plan.json'), '--member', 'network', '--engine', 'pulumi')).toMatchObject({
      exit: 1,
      problem: 'DRIFT_INPUT_INVALID',
    });
  });

  it.each([
    ['a missing file', ['nowhere.json', '--member', 'x']],
    ['a folder', ['.', '--member', 'x']],
    ['a flag for live reads', ['plan.json', '--member', 'x', '--installation', 'lockkeeper']],
    ['a flag of a read', ['plan.json', '--member', 'x', '--read', 'state']],
    ['one stdin for two', ['-', '--member', 'x', '--beside', '-']],
    ['two output formats', ['plan.json', '--member', 'x', '--text', '--stream']],
  ])('is a usage error: %s', async (_, argv) => {
    await expect(ingest(...argv)).rejects.toThrow(expect.objectContaining({ code: 'USAGE' }));
  });
});

describe('drift ingest arguments', () => {
  it('accept its own and global flags, but not those of a live read', () => {
    const parse = (...argv: string[]) => parseCommandLine(argv, '1.2.3');
    expect(
      parse('--env', 'e', 'drift', 'ingest', 'f', '--member', 'm', '--show', 'a#b', '--show', 'c#d', '--json'),
    ).toMatchObject({
      invocation: { command: 'drift', ingest: 'f', env: 'e', member: 'm', show: ['a#b', 'c#d'], json: true },
    });
    expect(parse('drift', '--member', 'm')).not.toHaveProperty('invocation.ingest');
    expect(() => parse('drift', 'ingest')).toThrow('file');
    expect(() => parse('drift', 'ingest', 'f', 'g')).toThrow();
    expect(() => parse('drift', 'f')).toThrow();
    expect(parse('drift', 'ingest', '--help')).toMatchObject({
      text: expect.stringMatching(/drift ingest \[options\] <file>[\s\S]*--show <type#path>[\s\S]*--env <name>/),
    });
  });

  it('resolve files from the starting folder', () => {
    mkdirSync(join(folder, 'repo', '.git'), { recursive: true });
    mkdirSync(join(folder, 'repo', 'web'));
    const { cwd, invocation } = resolveProjectFolder(join(folder, 'repo', 'web'), {
      command: 'drift',
      plan: 'release.plan.yaml',
      stateDir: '.lockkeeper',
      ingest: 'a.json',
      beside: '-',
      output: 'b.json',
    });
    expect({ cwd, ...invocation }).toMatchObject({
      cwd: join(folder, 'repo'),
      ingest: join(folder, 'repo/web/a.json'),
      beside: '-',
      output: join(folder, 'repo/web/b.json'),
    });
  });
});

describe('captured output', () => {
  const wrapped = (text: string, exit = 0): string =>
    `[command]/runner/terraform-bin show -json\r\n${text}\r\n::debug::stdout: CANARY-wrapper%0A\r\n\r\n::set-output name=stdout::{"a":1}\r\n::debug::exitcode: ${exit}\r\n`;
  const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');
  const captured = (bytes: Buffer | string) => {
    writeFileSync(at('captured'), bytes);
    utimesSync(at('captured'), 0, 0);
    return ingest(at('captured'), '--member', 'shop');
  };

  it.each<[string, (text: string) => Buffer | string]>([
    ['UTF-16LE', (text) => wide(`\ufeff${text}`)],
    ['UTF-16BE', (text) => wide(`\ufeff${text}`).swap16()],
    ['UTF-16 without a byte-order mark', wide],
    ['the setup-terraform wrapper', wrapped],
    ['the wrapper in UTF-16', (text) => wide(`\ufeff${wrapped(text, 2)}`)],
  ])('is read through %s', async (_name, capture) => {
    for (const name of ['plan.json', 'refresh.ndjson']) {
      const text = readFileSync(at(name), 'utf8');
      expect(await captured(capture(text))).toEqual({ ...(await captured(text)), exit: 0 });
    }
  });

  it('is refused if it is truncated, or the wrapper reports a failure', async () => {
    expect(await captured(wide('\ufeff{}').subarray(0, 5))).toMatchObject({
      exit: 1,
      printed: expect.stringContaining('truncated'),
    });
    expect(await captured(wrapped('{}', 1))).toMatchObject({
      exit: 1,
      printed: expect.stringContaining('exited with code 1'),
    });
  });
});
