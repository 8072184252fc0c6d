import { afterAll, expect, it } from 'vitest';
import type { Problem } from '../../../shared/errors/error.ts';
import type { LineReport, RunReport } from '../../../shared/model/run/report.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { reportOf } from '../../../test/support/reports/report.ts';
import { cloned } from '../checkout/clone.fixture.ts';
import { runResult } from '../output/run-result.ts';
import { readStep } from './inputs.ts';
import { buildStepReport, type StepReport } from './step-report.ts';

const clone = cloned({
  'release.plan.yaml':
    'version: 1\nproviders: { neon: { project: p } }\nchanges: [{ id: db, adapter: neon, op: branch }]\n',
});
afterAll(clone.remove);

const secret = 'canary*<5%>\n"canary"';
const redactor = createRedactor();
redactor.register(secret);
const line: LineReport = { id: 'db', adapter: 'neon', op: 'branch', status: 'unchanged', changes: [], outputs: {} };
const problemOf = (message: string): Problem => ({ code: 'PLAN_INVALID', message });

function reportRun(changes: Partial<RunReport>, ifApprovalRequired = ''): StepReport {
  const environment = {
    INPUT_COMMAND: 'apply',
    INPUT_STACK: 'Releases',
    'INPUT_IF-APPROVAL-REQUIRED': ifApprovalRequired,
  };
  const step = readStep({ environment, cwd: clone.folder, version: '1' });
  return buildStepReport({ step, result: runResult(reportOf(changes), step.invocation) }, redactor);
}

it.each([
  ['', 2, 'error'],
  ['continue', 0, 'notice'],
])('with if-approval-required "%s", a pending approval exits with %i', (input, exit, level) => {
  const approvalRequest = { digest: 'a'.repeat(64), expiresAt: '2027-01-01T00:00:00.000Z' };
  const report = reportRun({ status: 'awaiting', approvalRequest }, input);
  expect(report).toMatchObject({
    exit,
    outputs: { status: 'awaiting', 'exit-code': '2', digest: approvalRequest.digest },
  });
  expect(report.annotations).toMatchObject([
    { level, message: expect.stringContaining('approve aaaaaaaaaaaa --installation Releases') },
  ]);
  expect(report.summary).not.toContain('/lockkeeper approve');
});

it.each([
  [{ GITHUB_SERVER_URL: 'https://github.test', GITHUB_REPOSITORY: 'acme/storefront' }, 'github.test/acme/storefront'],
  [
    { GITLAB_CI: 'true', CI_SERVER_URL: 'https://gitlab.test', CI_PROJECT_PATH: 'acme/web/storefront' },
    'gitlab.test/acme/web/storefront/-',
  ],
  [{ GITHUB_SERVER_URL: 'https://github.test', GITHUB_REPOSITORY: 'acme/workflows' }, undefined],
])('links a migration that was not rehearsed to the job’s own repository: %j', (variables, site) => {
  const forecast = { evidence: [], unrehearsed: { paths: ['sql/1.sql'], total: 1 } };
  const report = reportOf({ kind: 'plan', lines: [{ ...line, forecast }] });
  const step = readStep({
    environment: { INPUT_COMMAND: 'plan', INPUT_STACK: 'Releases' },
    cwd: clone.folder,
    version: '1',
  });
  const { summary } = buildStepReport({ step, result: runResult(report, step.invocation) }, redactor, variables);
  const file = site ? `[\`sql/1.sql\`](https://${site}/blob/${report.commit}/sql/1.sql)` : '`sql/1.sql`';
  expect(summary).toContain(`Not rehearsed: ${file}.`);
});

it('does not continue after a rejection', () => {
  expect(reportRun({ status: 'rejected' }, 'continue').exit).toBe(1);
});

it('reports a plan without changes', () => {
  expect(reportRun({ kind: 'plan', lines: [line] }).outputs['has-changes']).toBe('false');
});

it('gives no position if the checkout’s plan file is not the one that was run', () => {
  const { annotations } = reportRun({
    status: 'failed',
    lines: [{ ...line, status: 'failed', problem: problemOf('refused') }],
  });
  expect(annotations).toMatchObject([{ level: 'error', at: undefined }]);
});

it('masks secrets in outputs, annotations, the summary and the result file [SEC-181]', () => {
  const text = `${secret} at postgres://app:canary-password@db.example/shop`;
  const report = reportRun({
    status: 'failed',
    warnings: [problemOf(text)],
    lines: [{ ...line, status: 'failed', problem: problemOf(text), outputs: { text } }],
  });
  for (const part of [report.outputs, report.annotations, report.summary, report.json])
    expect(JSON.stringify(part)).toContain('REDACTED');
  expect(JSON.stringify(report)).not.toContain('canary');
});

it('keeps summaries below the runner’s limit', () => {
  const warnings = Array.from({ length: 450 }, () => problemOf('語'.repeat(990)));
  const withoutRun = buildStepReport(
    { step: undefined, result: { exit: 0, document: { warnings }, text: () => '' } },
    redactor,
  );
  for (const { summary } of [reportRun({ warnings }), withoutRun]) {
    expect(Buffer.byteLength(summary)).toBeLessThan(1024 * 1024);
    expect(summary).toMatch(/Omitted for length: \d+ warnings/);
  }
});
