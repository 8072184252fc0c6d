import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { demo } from '../../../infra/simulator/seed.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { type Files, git, scratchFolder, writeFiles } from '../../../test/support/tools/git/repository.ts';
import type { CommandResult } from '../../queries/result.ts';
import { repositoryRoot } from '../checkout/project/project-folder.ts';
import { parseCommandLine } from '../command-line.ts';
import { initialize } from '../commands/setup/init.ts';

export interface InitializedCi {
  readonly top: string;
  read(path: string): string;
  readonly document: CommandResult['document'];
  /** What was printed, in one row. */
  readonly text: string;
}

/** Writes the files to a repository, and runs `init --ci` in it. */
export async function initCi(
  host: 'github' | 'gitlab',
  files: Files,
  flags: readonly string[] = [],
  top: string = scratchFolder(),
): Promise<InitializedCi> {
  git(repositoryRoot(top), 'init', '--initial-branch=main');
  writeFiles(top, files);
  const parsed = parseCommandLine(['init', '--ci', host, '--ci-source', 'acme/lockkeeper@v1', ...flags], '1');
  if ('text' in parsed) throw new Error(parsed.text);
  const { document, text } = await initialize(parsed.invocation, { cwd: top }, () => {
    throw new Error('init --ci must work offline');
  });
  return {
    top,
    read: (path) => readFileSync(join(top, path), 'utf8'),
    document,
    text: text({ paint: painter(false), colour: false, width: 100 }).replace(/\s+/g, ' '),
  };
}

/** An empty repository. Nothing connects to its remote. */
export function withRemote(url: string): string {
  const top = scratchFolder();
  git(top, 'init', '--initial-branch=main');
  git(top, 'remote', 'add', 'origin', url);
  return top;
}

export const shopPlan = `version: 1
providers:
  neon: { project: ${demo.neonProject} }
  vercel: { project: ${demo.vercelProject}, team: ${demo.vercelTeam} }
changes:
  - { id: db, adapter: neon, op: branch, environments: [preview] }
  - id: connect
    adapter: vercel
    op: env
    environments: [preview]
    values: { DATABASE_URL: { from: db.connection_string } }
`;

/** Uses everything that changes a workflow. */
export const monorepo: Files = {
  'lockkeeper.yaml': `version: 1
plans:
  - { name: web, path: apps/web/release.plan.yaml }
  - { name: infra, path: infra/release.plan.yaml }
events: { pull_request: [preview, audit], push: [production, staging] }
environments:
  preview: { previews: { label: preview, drafts: false } }
  audit: { protected: true }
  staging: { protected: true }
  production:
    after: { environment: staging, soak: 30m }
    conftest: { policy: [policy] }
    stacks: { secrets: { TF_VAR_token: "env://DNS_TOKEN" } }
`,
  'apps/web/release.plan.yaml': `${shopPlan}  - id: keys
    adapter: vercel
    op: env
    environments: [production]
    values: { PAT: { secret: env://GITHUB_PAT }, MAIL: { secret: doppler://shop/prd/MAIL } }
environments: [preview, audit, staging, production]
`,
  'infra/release.plan.yaml': `version: 1
environments: [preview, staging, production]
changes:
  - { id: dns, adapter: terraform, op: root, environments: [production], path: infra/dns }
  - { id: app, adapter: terraform, op: root, environments: [production], path: live/app, tool: terragrunt }
  - { id: cdn, adapter: pulumi, op: stack, environments: [production], path: cdn, stack: prod, version: 3.240.0 }
`,
  'infra/.terraform-version': 'v1.9.8 # pinned\n',
};

/** A chain whose first soak ends with a check that reads a secret. `eu` asks for a shorter soak, and for no check. */
export const withLastCheck: Files = {
  'lockkeeper.yaml': `version: 1
events: { push: [staging, eu, production] }
environments:
  staging: { protected: true, commands: {} }
  eu: { protected: true, after: { environment: staging, soak: 10m } }
  production: { after: { environment: staging, soak: 30m, verify: [smoke] } }
`,
  'release.plan.yaml': `version: 1
environments: [preview, staging, eu, production]
changes:
  - id: smoke
    adapter: command
    op: run
    run: ./smoke
    repeatable: true
    environments: [staging]
    env: { TOKEN: { secret: env://SMOKE_TOKEN } }
`,
};

/** Production has a read-only stand-in for two of its three secrets. */
export const withMergePreviews: Files = {
  'lockkeeper.yaml': `version: 1
plans:
  - { name: web, path: apps/web/release.plan.yaml }
  - { name: infra, path: infra/release.plan.yaml }
environments:
  production:
    plan_on_pull_request: ci
    stacks: { secrets: { CLOUDFLARE_API_TOKEN: "env://DNS_TOKEN", TF_VAR_key: "env://SIGNING_KEY" } }
    read_credentials: { VERCEL_TOKEN: VERCEL_READ_TOKEN }
    read_secrets: { "env://DNS_TOKEN": "env://DNS_READ_TOKEN" }
`,
  'apps/web/release.plan.yaml': `${shopPlan}  - { id: mode, adapter: vercel, op: env, environments: [production], values: { MODE: live } }\n`,
  'infra/release.plan.yaml': `version: 1
changes:
  - { id: dns, adapter: terraform, op: root, environments: [production], path: infra/dns }
`,
};
