import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { diagnosticSentences } from '../../../shared/engine/stacks/job/problem.ts';
import type { ProcessOutput } from '../process/run-tool.ts';
import { callFailed as pulumiFailed } from '../pulumi/call.ts';
import type { StackContext } from '../stack/driver.ts';
import { callFailed, collectEvents } from '../terraform/output/call-result.ts';
import { publicDiagnostic } from './public-diagnostic.ts';
import type { ToolFailed } from './tool-failed.ts';
import { createToolLog } from './tool-log.ts';

const log = createToolLog({ mask: ['CANARY-known'], variables: {}, secretVariables: [] });
const exited = (stderr: string): ProcessOutput => ({ end: 'exited', exit: 1, stdout: Buffer.of(), stderr });
const sentences = ({ failure }: ToolFailed): string =>
  diagnosticSentences(failure.diagnostics.map((one) => publicDiagnostic(one, 'infra/net', log))).join(' ');

test.each([
  ['Unsupported argument', '../modules/q.tf', 'Configuration error (Unsupported argument) at infra/modules/q.tf:3'],
  ['Invalid password CANARY-unknown', 'main.tf', 'Configuration error at infra/net/main.tf:3'],
  ['creating bucket: BucketAlreadyExists CANARY-unknown', 'main.tf', 'Resource already exists at infra/net/main.tf:3'],
  ['creating bucket: AccessDenied CANARY-unknown', 'main.tf', 'Permission error at infra/net/main.tf:3'],
  [
    'Invalid expression',
    '/tmp/lockkeeper-tool/source/env/prod.tfvars',
    'Configuration error (Invalid expression) at env/prod.tfvars:3',
  ],
  ['Invalid expression', '<value for var.size>', 'Configuration error (Invalid expression)'],
])('Terraform’s "%s" in %s is reported without a value', async (summary, filename, expected) => {
  const diagnostic = {
    severity: 'error',
    summary,
    detail: 'CANARY-unknown',
    address: 'a.b["CANARY-known"]',
    range: { filename, start: { line: 3 } },
  };
  const { end, diagnostics } = await collectEvents(async (take) => {
    take(JSON.stringify({ type: 'diagnostic', diagnostic }));
    return exited('');
  }, log);
  expect(sentences(callFailed(end, 'plan-failed', 'terraform plan', diagnostics))).toBe(
    `${expected} in a.b["[REDACTED]"].`,
  );
  expect(log.text()).toContain(`on ${filename} line 3`);
});

test.each([
  [
    '\nError: Unclosed configuration block\n\n  on main.tf line 2, in resource "a" "b":\n   2: CANARY {\n',
    'Configuration error (Unclosed configuration block) at infra/net/main.tf:2.',
  ],
  [
    '╷\n│ Error: Unreadable module directory\n│ \n│ The directory  could not be read for module "m" at main.tf:7.\n╵',
    'Module error (Unreadable module directory) at infra/net/main.tf:7.',
  ],
])('the plain text of init is read too: %j', (stderr, expected) => {
  expect(sentences(callFailed(exited(stderr), 'init-failed', 'terraform init'))).toBe(expected);
});

test.each([
  ["index.ts(4,39): error TS2322: Type 'CANARY' is wrong", 'Compile error at infra/net/index.ts:4.'],
  [
    'unhandled exception:\n at f (ROOT/node_modules/x.js:1:1)\n at g (ROOT/index.ts:9:2)',
    'Program error at infra/net/index.ts:9.',
  ],
  [
    'Traceback (most recent call last):\n File "ROOT/__main__.py", line 2\n File "ROOT/db.py", line 8',
    'Program error at infra/net/db.py:8.',
  ],
  ['Error: unknown property\n\n  on Pulumi.yaml line 12:', 'Configuration error at infra/net/Pulumi.yaml:12.'],
  ['error: installing dependencies: npm error 404 CANARY.js:1', 'Dependency error.'],
  ['CANARY', ''],
])('Pulumi’s %j is reported with a position in the repository', (text, expected) => {
  const root = mkdtempSync(join(tmpdir(), 'position-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of ['index.ts', 'node_modules/x.js', '__main__.py', 'db.py', 'Pulumi.yaml']) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), '');
  }
  const [place, message] = [{ root, source: root, log } as StackContext, text.replaceAll('ROOT', root)];
  const failing = { what: 'pulumi preview', cause: 'plan-failed' } as const;
  expect(sentences(pulumiFailed(place, exited(message), failing))).toBe(expected);
  expect(
    sentences(
      pulumiFailed(place, exited(''), { ...failing, messages: [{ severity: 'error', urn: undefined, message }] }),
    ),
  ).toBe(expected);
});

test('the http backend’s report of our own lock record is not taken for the holder', () => {
  const lockWith = (id: string) => {
    const stderr = `Error: Error acquiring the state lock\n\nError message: HTTP remote state already locked: ID=7f3\nLock Info:\n  ID: ${id}\n  Who: ada@desk\n`;
    return callFailed(exited(stderr), 'plan-failed', 'terraform plan').failure.lock;
  };
  expect([lockWith('our-own'), lockWith('7f3')]).toEqual([{ id: '7f3' }, { id: '7f3', who: 'ada@desk' }]);
});
