/** Two real Terraform roots, of which `app` reads an output of `network`. Their states are in PostgreSQL. */
import { execFileSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { zipSync } from 'fflate';
import { releaseSites } from '../../../shared/iac/definition/program.ts';
import { stackTool } from '../../../shared/iac/stack-tools.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import type { StateServer } from '../../support/postgres/state-server.ts';
import { scratchFolder, writeFiles } from '../../support/tools/git/repository.ts';

export const policyWith = (planOnPullRequest: string): string => `version: 1
environments:
  production:
    plan_on_pull_request: ${planOnPullRequest}
    stacks: { secrets: { PG_CONN_STR: "env://BACKEND" } }
    read_secrets: { "env://BACKEND": "env://BACKEND_READER" }
    drift: { show: ["terraform_data#input.name"] }
`;

const backend = (schema: string): string => `terraform {
  backend "pg" {
    schema_name          = "${schema}"
    skip_schema_creation = true
    skip_table_creation  = true
    skip_index_creation  = true
  }
}
`;

export const network = (zone: string) => ({
  'network/main.tf': `${backend('network')}
resource "terraform_data" "zone" { input = { name = "${zone}", note = "canary-unlisted-${zone}" } }
output "zone" { value = terraform_data.zone.input.name }
`,
});

export const app = (size: number) => ({
  'app/main.tf': `${backend('app')}
variable "zone" {}
resource "terraform_data" "server" {
  input = { name = "\${var.zone} x${size}" }
  lifecycle {
    precondition {
      condition     = var.zone != "moon-1"
      error_message = "canary-message"
    }
  }
}
`,
});

export const plan = {
  'release.plan.yaml': `version: 1
changes:
  - { id: network, adapter: terraform, op: root, environments: [production], path: network, outputs: [zone] }
  - id: app
    adapter: terraform
    op: root
    environments: [production]
    path: app
    variables: { zone: { from: network.zone } }
`,
};

export interface Backend {
  /** The URLs of a role that can write, and of one that cannot. */
  readonly secrets: { readonly BACKEND: string; readonly BACKEND_READER: string };
  /** Both states' text. */
  states(): Promise<string>;
}

export async function createBackend(server: StateServer): Promise<Backend> {
  const url = await server.createDatabase();
  const name = new URL(url).pathname.slice(1);
  const urlOf = (role: string): string =>
    `postgres://${role}_${name}:canary-${role}@127.0.0.1:${server.port}/${name}?sslmode=disable`;
  const schemas = ['network', 'app'].map(
    (schema) => `CREATE SCHEMA ${schema};
      CREATE TABLE ${schema}.states (id bigint DEFAULT nextval('public.ids') PRIMARY KEY, name text UNIQUE, data text);`,
  );
  await server.sql(
    `CREATE SEQUENCE public.ids; ${schemas.join('')}
    CREATE ROLE writer_${name} LOGIN PASSWORD 'canary-writer' IN ROLE pg_read_all_data, pg_write_all_data;
    CREATE ROLE reader_${name} LOGIN PASSWORD 'canary-reader' IN ROLE pg_read_all_data;
    GRANT CONNECT ON DATABASE ${name} TO writer_${name}, reader_${name}`,
    url,
  );
  return {
    secrets: { BACKEND: urlOf('writer'), BACKEND_READER: urlOf('reader') },
    states: async () =>
      JSON.stringify(await server.sql('SELECT data FROM network.states UNION ALL SELECT data FROM app.states', url)),
  };
}

/** A PATH whose `curl` reads the release site from a folder. The release there starts this machine's Terraform. */
export function pathWithTerraformRelease(): string {
  const top = scratchFolder();
  const pathOf = (program: string): string => execFileSync('which', [program], { encoding: 'utf8' }).trim();
  const tool = stackTool('terraform');
  const { folder, archive, checksums } = tool.release(tool.defaultVersion, { ...releaseSites, hashicorp: top });
  const program = Buffer.from(`#!/bin/sh\nexec ${pathOf('terraform')} "$@"\n`);
  const bytes = Buffer.from(zipSync({ terraform: [program, { os: 3, attrs: 0o100755 << 16 }] }));
  writeFiles(folder, { [archive]: bytes, [checksums]: `${sha256(bytes)}  ${archive}\n` });
  writeFiles(top, {
    'bin/curl': `#!/bin/bash\nexec ${pathOf('curl')} --proto =file,http "\${@/#${releaseSites.hashicorp.replaceAll('/', '\\/')}/file://${top}}"\n`,
  });
  return join(top, 'bin') + delimiter + process.env['PATH'];
}
