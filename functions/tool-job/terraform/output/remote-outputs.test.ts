import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readDebugLog } from '../../../../shared/iac/terraform/commands/terragrunt.ts';
import { createToolLog } from '../../diagnostics/tool-log.ts';
import { maskRemoteOutputs, remoteState } from './remote-outputs.ts';

const outputs = {
  id: 'value-of-id',
  api_token: 'value-of-token',
  db: { host: 'value-of-host', pass: 'value-of-pass' },
};

/** The values of `outputs` that stay readable in a checkout with these files. */
function readable(files: Readonly<Record<string, string>>): string[] {
  const source = mkdtempSync(join(tmpdir(), 'lockkeeper-outputs-'));
  onTestFinished(() => rmSync(source, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(source, path)), { recursive: true });
    writeFileSync(join(source, path), text);
  }
  const log = createToolLog({ mask: [], variables: {}, secretVariables: [] });
  const resources = [{ mode: 'data', type: remoteState, values: { outputs } }];
  const shown = JSON.stringify({ prior_state: { values: { root_module: { resources } } } });
  maskRemoteOutputs({ source, log }, join(source, 'no.tfplan'), undefined, Buffer.from(shown));
  return log.mask(JSON.stringify(outputs)).match(/(?<=value-of-)\w+/g) ?? [];
}

const plain = 'output "id" {}\noutput "api_token" { sensitive = false }\noutput "db" {}';
const marked = (name: string): string => `output "${name}" { sensitive = true }`;

test.each([
  ['its root marks nothing', { 'net/main.tf': plain }, ['id', 'token', 'host', 'pass']],
  ['an override marks one', { 'net/main.tf': plain, 'net/override.tofu': marked('db') }, ['id', 'token']],
  [
    'JSON marks one',
    { 'net/a.tf.json': JSON.stringify({ output: { id: { sensitive: true }, api_token: {}, db: {} } }) },
    ['token', 'host', 'pass'],
  ],
  ['another root marks one', { 'net/main.tf': plain, 'db/main.tf': marked('id') }, ['id', 'token', 'host', 'pass']],
  ['two roots could be its own', { 'a/a.tf': plain, 'b/a.tf': `${plain}\n${marked('db')}` }, ['id', 'token']],
  ['no root has all its outputs', { 'net/main.tf': marked('id') }, ['host']],
  ['its root is elsewhere', {}, ['id', 'host']],
])('what stays readable of a remote state if %s [SEC-7211]', (_what, files, expected) => {
  expect(readable(files)).toEqual(expected);
});

const printed = { word: { sensitive: true, value: { pin: 12345678 } }, vpc: { value: 'vpc-1' } };

test.each([
  ['the tool', JSON.stringify(printed, null, 2)],
  ['the tool, after a hook', `{ hook }\n${JSON.stringify(printed, null, 2)}`],
  ['a bucket', `${JSON.stringify(printed)} using s3 bucket`],
])('Terragrunt’s debug log gives the sensitive outputs that it read from %s, and is not kept', (_from, text) => {
  const entries = [
    { level: 'debug', msg: `Retrieved output from ../net/terragrunt.hcl as json: ${text}` },
    { level: 'warn', msg: 'A warning' },
  ];
  expect(readDebugLog([...entries.map((entry) => JSON.stringify(entry)), 'panic'].join('\n'))).toEqual({
    visible: 'A warning\npanic',
    secrets: [{ pin: '12345678' }],
  });
});
