import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDriftDocument } from '../../../../shared/drift/format/document.ts';
import { driftRecord } from '../../../../shared/drift/format/drift-record.ts';
import { foldDriftLines } from '../../../../shared/drift/format/fold-stream.ts';
import { readDocument, readErrors } from '../../../../shared/drift/format/read-document.ts';
import type { DriftFields } from '../../../../shared/drift/format/record.ts';
import { decodeDriftLines } from '../../../../shared/drift/format/stream.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import { parseCommandLine } from '../../command-line.ts';
import { driftResult } from '../../drift/result.ts';
import { execute } from '../../execute.ts';
import { createConsole } from '../../output/console.ts';
import { printDiagnostics, printResult } from '../../output/print-result.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'drift-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** A context that captures its output. */
function captureContext(isTTY = false) {
  const output = { out: '', err: '', both: '' };
  const redactor = createRedactor();
  const write = (name: 'out' | 'err') => (text: string) => {
    output[name] += text;
    output.both += text;
  };
  const way = (name: 'out' | 'err') => ({ write: write(name), isTTY, columns: 100 });
  const console = createConsole({ stdout: way('out'), stderr: way('err'), redactor, colour: false });
  return {
    said: output,
    redactor,
    console,
    cwd: folder,
    environment: {},
    signal: new AbortController().signal,
    log: () => undefined,
  };
}

function parse(...argv: string[]) {
  const parsed = parseCommandLine(['drift', ...argv], '1.2.3');
  if (!('invocation' in parsed)) throw new Error('it was not parsed');
  return parsed.invocation;
}

const record = (address: string, more: Partial<DriftFields> = {}) =>
  driftRecord({
    member: 'main',
    engine: 'lockkeeper',
    address,
    node: null,
    observedAt: '2026-11-30T10:00:00Z',
    read: 'live-read',
    status: 'in-sync',
    ...more,
  });
const document = readDocument({ member: 'main', lockkeeper: '1.2.3' }, [
  record('web'),
  record('db', { status: 'drifted', attributes: [{ path: 'a', after: 'b' }] }),
]);
const clean = readDocument({ member: 'main', lockkeeper: '1.2.3' }, [record('web')]);

/** Prints a drift document and returns the output. */
function print(argv: readonly string[], isTTY = false, given = document) {
  const context = captureContext(isTTY);
  const result = driftResult({ document: given, read: 'live-read' }, parse(...argv), context);
  printResult(context.console, parse(...argv), result);
  context.console.end();
  return {
    exit: result.exit,
    problem: result.problem?.code,
    printed: context.said.out,
    stderr: context.said.err,
    said: context.said.both,
  };
}

describe('a successful read', () => {
  it('prints a drift document and exits with 0, even with drift', () => {
    for (const given of [document, clean]) {
      const { exit, printed, stderr } = print([], false, given);
      expect({ exit, stderr }).toEqual({ exit: 0, stderr: '' });
      expect(parseDriftDocument(printed)).toEqual(given);
    }
    expect(JSON.parse(print([]).printed)).toMatchObject({
      contract: 1,
      lockkeeper: '1.2.3',
      member: 'main',
      drift: 'v1',
    });
  });

  it('exits with 1 and DRIFT_FOUND under --fail-on-drift, with the same output', () => {
    expect(print(['--fail-on-drift'])).toMatchObject({
      exit: 1,
      problem: 'DRIFT_FOUND',
      stderr: expect.stringContaining('1 drifted'),
    });
    expect(print(['--fail-on-drift']).printed).toBe(print([]).printed);
    expect(print(['--fail-on-drift'], false, clean)).toMatchObject({ exit: 0, problem: undefined });
  });

  it.each(['missing', 'unclaimed'] as const)(
    'counts %s as drift, but not pending, undeclared or not observed',
    (status) => {
      const of = (...records: ReturnType<typeof record>[]) =>
        print(['--fail-on-drift'], false, readDocument({ member: 'main' }, records)).exit;
      expect(of(record('a', { status }))).toBe(1);
      const unobserved = { reason: 'read-failed' } as const;
      expect(
        of(
          record('a', { status: 'pending' }),
          record('b', { status: 'undeclared' }),
          record('c', { status: 'not-observed', unobserved }),
        ),
      ).toBe(0);
    },
  );

  it('reports unobserved records on stderr', () => {
    const given = readDocument({ member: 'main' }, [
      record('c', { status: 'not-observed', unobserved: { reason: 'read-failed' } }),
    ]);
    expect(print([], false, given).stderr).toContain('1 record could not be observed');
  });

  it('prints a list on a terminal or with --text, and JSON in a pipe', () => {
    const list = print(['--fail-on-drift'], true).printed;
    expect(list).toContain('Plan main: 1 in sync, 1 drifted');
    expect(list.indexOf('~ db ')).toBeLessThan(list.indexOf('= web'));
    expect(print(['--text', '--fail-on-drift']).printed).toBe(list);
  });

  it('suggests the next commands below the list', () => {
    const failed = print(['--fail-on-drift', '--sim', '--env', 'staging'], true);
    expect(failed.said.indexOf('~ db ')).toBeLessThan(failed.said.indexOf('DRIFT_FOUND'));
    expect(failed.said).toContain('lockkeeper plan --reconcile --env staging --sim');
    const fine = print(['--text', '--sim', '--env', 'staging', '--plan', 'x.yaml']);
    expect(fine.printed).toContain('`lockkeeper drift absorb db --env staging --plan x.yaml --sim`');
    expect(print(['--text'], false, clean).printed).not.toContain('reconcile');
  });

  it.each<[string, Partial<DriftFields>]>([
    ['lockkeeper resource adopt', { engine: 'kubernetes', status: 'unclaimed' }],
    ['--reconcile', { engine: 'kubernetes', status: 'missing' }],
    ['import it', { engine: 'terraform', status: 'drifted', attributes: [{ path: 'policy', part: '5d0c7e1b92af' }] }],
  ])('suggests “%s” for a stack, and no command that it refuses', (step, fields) => {
    const { stderr } = print(['--fail-on-drift'], false, readDocument({ member: 'main' }, [record('a', fields)]));
    expect(stderr).toContain(step);
    expect(stderr).not.toMatch(/absorb|accept/);
  });

  it('says how to revert the drift of a plan’s stack, which cannot be absorbed or accepted', () => {
    const ofStack = record('aws_vpc.main', { member: 'net', engine: 'terraform', status: 'drifted' });
    const { printed } = print(['--text', '--env', 'production'], false, readDocument({ member: 'main' }, [ofStack]));
    expect(printed).toContain('`lockkeeper drift reconcile net --env production`');
    expect(printed).not.toMatch(/absorb|accept|check that branch out/);
    const onBranch = { ...readDocument({ member: 'main' }, [ofStack]), scope: 'branch-feat' };
    expect(print(['--text'], false, onBranch).printed).toContain('check that branch out first');
  });

  it('streams a start line, the records and a settle line', () => {
    const { printed } = print(['--stream']);
    expect(printed.trim().split('\n')).toHaveLength(4);
    expect(foldDriftLines(decodeDriftLines(printed), '2026-11-30T12:00:00Z')).toEqual({
      records: document.records,
      defects: [],
    });
  });

  it('streams each stack with its own start and settle lines', () => {
    const ofStack = driftRecord({
      member: 'net',
      engine: 'terraform',
      address: 'aws_vpc.main',
      node: null,
      observedAt: '2026-11-30T10:00:00Z',
      read: 'plan',
      status: 'in-sync',
    });
    const both = readDocument({ member: 'main' }, [record('web'), ofStack]);
    const { printed } = print(['--stream'], false, both);
    expect(foldDriftLines(decodeDriftLines(printed), '2026-11-30T12:00:00Z')).toEqual({
      records: both.records,
      defects: [],
    });
    expect(printed.match(/"drift-start"/g)).toHaveLength(2);
  });

  it('writes to a file instead of stdout with -o', () => {
    expect(print(['-o', 'found.json'], true).printed).toBe('');
    expect(parseDriftDocument(readFileSync(join(folder, 'found.json'), 'utf8'))).toEqual(document);
    expect(print(['--stream', '-o', 'found.ndjson']).printed).toBe('');
    expect(readFileSync(join(folder, 'found.ndjson'), 'utf8').split('\n')).toHaveLength(5);
  });

  it('masks registered secrets in every format (I1)', () => {
    const canary = 'CANARY-in-a-drift-record';
    const given = readDocument({ member: 'main' }, [
      record('web', { status: 'drifted', attributes: [{ path: 'a', before: canary, after: `x${canary}` }] }),
    ]);
    for (const argv of [[], ['--text'], ['--stream'], ['-o', 'secret.json']]) {
      const context = captureContext();
      context.redactor.register(canary);
      const result = driftResult({ document: given, read: 'live-read' }, parse(...argv), context);
      expect(result.text(context.console.screen) + JSON.stringify(result.document)).not.toContain('CANARY');
    }
    expect(readFileSync(join(folder, 'secret.json'), 'utf8')).not.toContain('CANARY');
  });
});

describe('a read that could not run', () => {
  /** Runs a command that fails before opening the backend. */
  async function refused(...argv: string[]) {
    const context = captureContext();
    const result = await execute('drift', parse(...argv), {
      ...context,
      reporter: context.console,
      version: '1.2.3',
    });
    printDiagnostics(context.console, result);
    const printed = result.text(context.console.screen);
    context.console.end();
    return { exit: result.exit, printed, stderr: context.said.err };
  }
  const plan = (environments: string) =>
    writeFileSync(join(folder, 'release.plan.yaml'), `version: 1\nenvironments: [${environments}]\nchanges: []\n`);

  it.each([
    ['read-unsupported', ['--read', 'plan']],
    ['read-unsupported', ['--read', 'refresh']],
    ['read-unsupported', ['--read', 'ownership']],
    ['read-unsupported', ['--components']],
    ['resource-unsupported', ['--resource', 'a/b']],
    ['no-drift-read', ['--member', 'elsewhere']],
    ['env-required', []],
    ['command-failed', ['--plan', 'none.yaml', '--env', 'preview']],
  ] as const)('gives a document with the error %s, no records and exit code 1', async (code, argv) => {
    plan('preview, production');
    const { exit, printed, stderr } = await refused(...argv);
    const found = parseDriftDocument(printed) as ReturnType<typeof readDocument>;
    expect(readErrors).toContain(code);
    expect({ exit, records: found.records, code: found.error?.code }).toEqual({ exit: 1, records: [], code });
    expect(stderr).toContain(found.error?.message.replace(/^[A-Z_]+: /, ''));
  });

  it('prints only to stderr with --stream', async () => {
    expect(await refused('--stream', '--read', 'plan')).toEqual({
      exit: 1,
      printed: '',
      stderr: expect.stringContaining('--read plan is not supported'),
    });
  });

  it('defaults to the only environment, and requires --env if there are several', async () => {
    plan('preview');
    expect((await refused('--resource', 'a', '--read', 'live-read')).printed).not.toContain('env-required');
    plan('preview, production');
    expect((await refused()).printed).toContain('`preview` and `production`');
  });

  it('exits with 2 if the output file is unwritable', async () => {
    await expect(refused('--read', 'plan', '-o', 'no/such/folder.json')).rejects.toMatchObject({
      code: 'USAGE',
      message: expect.stringContaining('cannot be written'),
    });
  });

  it('exits with 2 for conflicting output formats', async () => {
    await expect(refused('--stream', '--text')).rejects.toMatchObject({ code: 'USAGE' });
    await expect(refused('--stream', '--json')).rejects.toMatchObject({ code: 'USAGE' });
  });
});
