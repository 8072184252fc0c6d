import { expect, test } from 'vitest';
import { engineOutput } from './commands/terragrunt.ts';
import { variableValues, withEarlyVariables } from './commands/variables.ts';
import { missingLockSetting, splitInitArgs } from './configuration/backend.ts';
import { declarationsIn } from './configuration/declarations.ts';

test.each<[string, boolean, unknown]>([
  ['variable "v" { type = list(string) }', false, ['a']],
  ['variable "v" {}', true, ['a']],
  ['variable "v" { type = any }', false, '["a"]'],
  ['variable v {\r\n type = string\r\n}', true, '["a"]'],
  ['variable "v" {}\nlocals { a = jsondecode(var.v) }', true, '["a"]'],
  ['variable "v" {\n type = list(object({\n type = string\n }))\n # type = string\n}', true, ['a']],
  ['variable "v" {\n description = <<-T\n } "\n T\n /* } */\n type = string\n}', true, '["a"]'],
  ['locals { a = "${f("}", { b = "\\"" })} $${ //" }\nvariable "v" { type = string }', true, '["a"]'],
])('under %j, JSON text (from a list: %s) is passed as %j', (text, isList, expected) => {
  const given = { variables: { v: '["a"]' }, structured: isList ? { v: { secrets: [] } } : {} };
  expect(variableValues(given, declarationsIn({ 'main.tf': text }))).toEqual({ v: expected });
});

test('JSON configuration is read, and override files win', () => {
  const files = {
    'a_override.tf': 'variable "v" { type = map(string) }',
    'b.tf.json': '{"variable":{"v":{"type":"string","ephemeral":true}}}',
  };
  expect(declarationsIn(files).variables.get('v')).toEqual({ type: 'map', ephemeral: true });
});

test.each([
  ['tofu', '1.7.3', 'init', 'init'],
  ['tofu', '1.8.0', 'workspace new a', 'workspace new -var-file=f a'],
  ['tofu', '1.11.5', 'show plan', 'show -var-file=f plan'],
  ['terraform', '1.11.4', 'state pull', 'state pull'],
  ['terraform', '1.15.5', 'show plan', 'show -var-file=f plan'],
  ['terraform', '1.15.5', 'state pull', 'state pull -var-file=f'],
] as const)('%s %s runs `%s` as `%s`', (tool, version, command, expected) => {
  expect(withEarlyVariables(command.split(' '), ['f'], tool, version).join(' ')).toBe(expected);
});

test.each([
  ['s3', { use_lockfile: false, dynamodb_table: null }, 'use_lockfile'],
  ['s3', { use_lockfile: true }, undefined],
  ['s3', { dynamodb_table: 'locks' }, undefined],
  ['http', {}, 'lock_address'],
  ['consul', { lock: false }, 'lock = true'],
  ['gcs', {}, undefined],
])('a %s backend with %j lacks %s', (type, config, setting) => {
  expect(missingLockSetting({ type, config }, {})).toEqual(setting && expect.stringContaining(setting));
});

test('backend arguments are found in TF_CLI_ARGS_init however they are quoted', () => {
  expect(splitInitArgs(`-backend-config="key=a b" -plugin-dir='c d' --backend-config e.hcl`)).toEqual({
    config: [{ key: 'a b' }, 'e.hcl'],
    rest: "-plugin-dir='c d'",
  });
});

test('output of Terragrunt hooks is removed from a document', () => {
  const state = JSON.stringify({ version: 4, terraform_version: '1.11.4', outputs: { a: {} } }, null, 2);
  expect(String(engineOutput(['state', 'pull'], Buffer.from(`{\n  "hook": 1\n}\nno newline${state}\nafter`)))).toBe(
    state,
  );
});
