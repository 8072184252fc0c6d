/**
 * Records a repository and its `.lockkeeper` folder with a release's own CLI and a real Terraform:
 * `node record-folder.ts <checkout of the release> <archive.tar.gz>`. Run once per release.
 */
import { recordingRepository } from './recording-repository.ts';
import { startStateBackend } from './state-backend.ts';

const [checkout = '.', archive = 'folder.tar.gz'] = process.argv.slice(2);
const { folder, env, git, commit, lockkeeper, pack } = recordingRepository(checkout);
const backend = await startStateBackend(folder);
env['PATH'] = backend.PATH;

const root = (size: string): string =>
  `terraform {\n  backend "http" {}\n}\nresource "terraform_data" "queue" {\n  input = "${size}"\n}\n`;
const terraformPlan = ['--plan', 'infra.plan.yaml', '--env', 'production'];

commit({
  'lockkeeper.yaml': 'version: 1\nenvironments:\n  production:\n    stacks: {}\n',
  'infra/main.tf': root('small'),
  'infra.plan.yaml': 'version: 1\nchanges:\n  - { id: queue, adapter: terraform, op: root, path: infra }\n',
  'release.plan.yaml': `version: 1
providers:
  neon: { project: calm-river-12345678 }
  vercel: { project: storefront }
changes:
  - { id: db, adapter: neon, op: branch, environments: [preview] }
  - { id: vars, adapter: vercel, op: env, environments: [preview], values: { DATABASE_URL: { from: db.connection_string } } }
  - { id: login, adapter: clerk, op: redirect_allow, environments: [preview], url: { from: vars.preview_url } }
  - { id: settings, adapter: vercel, op: env, environments: [production], values: { MODE: classic, KEY: { secret: env://PAYMENT_KEY } } }
`,
});
const first = (await lockkeeper('apply', ...terraformPlan)) as { digest: string };
const terraformApplied = await lockkeeper('approve', first.digest);
commit({ 'infra/main.tf': root('large') });
const terraformPending = await lockkeeper('apply', ...terraformPlan);
const pending = await lockkeeper('apply', '--sim', '--env', 'production');
git('checkout', '--quiet', '-b', 'feat/checkout');
const waiting = await lockkeeper('apply', '--sim');

backend.stop();
pack(archive, { terraformApplied, terraformPending, pending, waiting });
