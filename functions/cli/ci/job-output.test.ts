import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { codedError } from '../../../shared/errors/error.ts';
import type { LineReport, RunReport } from '../../../shared/model/run/report.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { reportOf } from '../../../test/support/reports/report.ts';
import type { CommandResult } from '../../queries/result.ts';
import { parseCommandLine } from '../command-line.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import { runResult } from '../output/run-result.ts';
import { withJobOutput } from './job-output.ts';

const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-job-'));
afterAll(() => rmSync(cwd, { recursive: true }));

const secret = 'canary*<5%>_"x"';
const digest = 'a'.repeat(64);
const awaiting = { status: 'awaiting', approvalRequest: { digest, expiresAt: '2027-01-01T00:00:00.000Z' } } as const;

async function run(line: string, outcome: Partial<RunReport> | (() => CommandResult)) {
  const { invocation } = parseCommandLine(line.split(' '), '1') as { invocation: Invocation };
  const redactor = createRedactor();
  redactor.register(secret);
  const notes: string[] = [];
  const context = { cwd, environment: {}, redactor, reporter: { note: (text: string) => notes.push(text) } };
  const result = await withJobOutput(invocation, context as unknown as Context, cwd, async (input) =>
    typeof outcome === 'function' ? outcome() : runResult(reportOf(outcome), input),
  );
  return { exit: result.exit, notes, text: result.text({ paint: painter(false), colour: false, width: 100 }) };
}

it('offers only next steps that work without an installation, on the same state', async () => {
  const manual = { action: 'do', title: 'Set the record', instructions: 'Open the console.', observable: false };
  const line = { id: 'dns', adapter: 'manual', op: 'step', status: 'waiting', changes: [], outputs: {}, manual };
  const flags = '--format markdown --state-dir kept';
  const approval = await run(`apply ${flags}`, { ...awaiting, pullRequest: 7 });
  const step = await run(`apply ${flags}`, { status: 'partial', pullRequest: 7, lines: [line as LineReport] });
  const expired = await run(`apply ${flags}`, { status: 'expired', pullRequest: 7 });
  expect(approval).toMatchObject({ exit: 2, text: expect.stringContaining('approve aaaaaaaaaaaa --state-dir kept`') });
  expect(step.text).toMatch(/`lockkeeper run confirm dns .*--state-dir kept`/);
  expect(expired.text).toMatch(/`lockkeeper run retry \S+ --state-dir kept`/);
  expect(approval.text + step.text + expired.text).not.toMatch(/\/lockkeeper |button/);
});

it('offers the installation’s commands with --installation', async () => {
  expect((await run('apply --format markdown --installation Releases', awaiting)).text).toMatch(
    /lockkeeper approve \w+ --installation Releases/,
  );
});

it('masks a secret before it is escaped, in a run, an error and other output', async () => {
  const failing = (): never => {
    throw codedError('PLAN_INVALID', secret);
  };
  const results = [
    await run('plan --format markdown', { warnings: [{ code: 'PLAN_INVALID', message: secret }] }),
    await run('apply --format markdown', failing),
    await run('drift --format markdown', () => ({ exit: 0, document: { v: 1 }, text: () => `</pre> ${secret}` })),
  ];
  expect(results.map(({ exit }) => exit)).toEqual([0, 2, 0]);
  for (const { text } of results) expect([/REDACTED/.test(text), /canary/.test(text)]).toEqual([true, false]);
  expect(results[2]?.text.match(/<\/pre>/g)).toHaveLength(1);
});

it('writes the digest only while the plan awaits approval', async () => {
  const written = (): string => readFileSync(join(cwd, 'digest'), 'utf8');
  await run('apply --digest-file digest', awaiting);
  expect(written()).toBe(`${digest}\n`);
  await run('apply --digest-file digest', { ...awaiting, status: 'complete' });
  expect(written()).toBe('');
  await run('apply --digest-file new', { ...awaiting, status: 'complete' });
  expect(readFileSync(join(cwd, 'new'), 'utf8')).toBe('');
  symlinkSync('digest', join(cwd, 'link'));
  await run('apply --digest-file link', awaiting);
  expect(written()).toBe(`${digest}\n`);
  await expect(run('apply --digest-file no/such/folder', {})).rejects.toThrow('cannot be written');
});

it('keeps the run’s result if no comment can be written', async () => {
  expect(await run('apply --comment', { pullRequest: 7 })).toMatchObject({
    exit: 0,
    notes: [expect.stringMatching(/^COMMENT_FAILED .*--format markdown/)],
  });
});

it.each(['plan --format markdown --json', 'drift --format markdown -o out', 'apply --comment --installation Releases'])(
  'refuses %s',
  (line) => expect(run(line, {})).rejects.toThrow('cannot be combined'),
);
