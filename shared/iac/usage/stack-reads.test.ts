import { expect, test } from 'vitest';
import { sourceTree } from '../checkout/tree.ts';
import { readsAmong } from './stack-reads.ts';
import type { Stack } from './usage.ts';

type Files = Readonly<Record<string, string>>;

/** What line `app` reads. Each line's folder is `live/<id>`. */
function readsOfApp(files: Files, net: Partial<Stack> = {}, app: Partial<Stack> = {}): string[] | undefined {
  const entries = Object.entries(files).map(([path, text]) => ({ path, body: Buffer.from(text) }));
  const lines = Object.entries({ net, app }).map(([id, more]): [string, Stack] => [
    id,
    { tool: 'terraform', root: { path: `live/${id}`, varFiles: [] }, variables: {}, environment: {}, ...more },
  ]);
  return readsAmong(sourceTree({ files: entries, gaps: [] }), new Map(lines)).get('app');
}

const root = (settings: string): Files => ({ 'live/net/main.tf': `terraform {\n backend "s3" {\n${settings}\n}\n}` });
const reader = (key: string, bucket = 'b'): Files => ({
  'live/app/main.tf': `data "terraform_remote_state" "up" {\n backend = "s3"\n config = { bucket = "${bucket}", key = ${key} }\n}`,
});
const net = root('bucket = "b"\nkey = "net"');
const unit: Files = {
  'live/root.hcl': `remote_state {\n backend = "s3"\n config = { bucket = "b", key = "\${path_relative_to_include()}/state" }\n}`,
  'live/net/terragrunt.hcl': 'include "root" { path = find_in_parent_folders("root.hcl") }',
};
const dependant = (block: string): Files => ({ ...unit, 'live/app/terragrunt.hcl': block });
const dependency = dependant('dependency "net" { config_path = "../net" }');
const program = (name: string): Files => ({
  'live/net/Pulumi.yaml': 'name: net',
  'live/app/Pulumi.yaml': 'name: app',
  'live/app/index.ts': `new pulumi.StackReference("${name}");`,
});
const terragrunt = { tool: 'terragrunt' } as const;
const inStack = (id: string, stack: string) => ({ root: { path: `live/${id}`, stack, varFiles: [] } });
const pulumi = (id: string): Partial<Stack> => ({ tool: 'pulumi', ...inStack(id, 'acme/prod') });

test.each<[string, Files, Partial<Stack>?, Partial<Stack>?]>([
  ['a remote state', { ...net, ...reader('"net"') }],
  [
    'the settings of both lines',
    { ...root(''), ...reader('var.key') },
    { backendConfig: [{ bucket: 'b', key: 'net' }] },
    { variables: { key: 'net' } },
  ],
  ['the remote state of a unit', { ...unit, ...reader('"net/state"') }, terragrunt],
  ['a Terragrunt dependency', dependency, terragrunt, terragrunt],
  ['a stack reference', program('acme/net/prod'), pulumi('net'), pulumi('app')],
])('finds a read through %s', (_, ...given) => {
  expect(readsOfApp(...given)).toEqual(['net']);
});

test.each<[string, Files, Partial<Stack>?, Partial<Stack>?]>([
  ['another key', { ...net, ...reader('"dns"') }],
  ['another bucket', { ...net, ...reader('"net"', 'other') }],
  ['another workspace', { ...net, ...reader('"net"') }, inStack('net', 'blue')],
  [
    'two values that are not known yet',
    { ...root(''), ...reader('var.key') },
    { backendConfig: [{ bucket: 'b', key: '*' }] },
    { variables: { key: '*' } },
  ],
  ['a unit in another workspace', dependency, { ...terragrunt, ...inStack('net', 'blue') }, terragrunt],
  ['a block that only orders units', dependant('dependencies { paths = ["../net"] }'), terragrunt, terragrunt],
  ['another stack of the project', program('acme/net/dev'), pulumi('net'), pulumi('app')],
])('finds no read in %s', (_, ...given) => {
  expect(readsOfApp(...given)).toEqual([]);
});
