import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Release, Row } from '../row.ts';
import { appFile } from './app-file.ts';

const failingCheck = `resource "terraform_data" "check" {
  depends_on = [local_file.app]
  provisioner "local-exec" { command = "exit 1" }
}`;

const rootOf = (outside: string, { version, fails }: Release): string => `terraform {
  backend "local" { path = "${outside}/shop.tfstate" }
}
resource "local_file" "app" {
  filename = "${outside}/shop"
  content  = "${version}"
}
${fails ? failingCheck : ''}
`;

export const terraform: Row = {
  name: 'terraform',
  needs: 'terraform',
  failure: 'TOOL_FAILED',
  stories: {
    revert: 'plays',
    repair: { command: ['apply'] },
    rollback: { needs: '--include' },
    checks: 'plays',
    abandon: 'plays',
    correct: 'plays',
    rename: 'plays',
    move: 'plays',
    share: { secondScope: 'is refused' },
    regress: 'plays',
    squash: { needsCommit: true },
  },
  async open({ outside }) {
    const settings = join(outside, 'tfrc');
    const mirror = process.env['PROVIDER_MIRROR'];
    writeFileSync(settings, `provider_installation {\n  filesystem_mirror { path = "${mirror}" }\n}\n`);
    return {
      ...appFile(join(outside, 'shop')),
      policy: { stacks: { env: { TF_CLI_CONFIG_FILE: settings, CHECKPOINT_DISABLE: '1' } } },
      declare: (release) => ({
        line: { adapter: 'terraform', op: 'root', path: 'app' },
        files: { 'app/main.tf': rootOf(outside, release) },
      }),
    };
  },
};
