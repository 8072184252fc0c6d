/** What `.ci/tools` installs. A test skips without it, unless LOCKKEEPER_REQUIRE_TOOLS is set, as it is in CI. */
import { spawnSync } from 'node:child_process';

function required(found: boolean, problem: string, installer = '.ci/tools'): boolean {
  if (!found && process.env['LOCKKEEPER_REQUIRE_TOOLS']) throw new Error(`${problem} Install it with ${installer}.`);
  return found;
}

const starts = new Map<string, boolean>();

/** Whether the program is on the path, and starts. @throws Error if not and LOCKKEEPER_REQUIRE_TOOLS is set. */
export function isInstalled(program: string): boolean {
  const env = { ...process.env, CHECKPOINT_DISABLE: '1' };
  const found = starts.get(program) ?? spawnSync(program, ['--version'], { env }).status === 0;
  starts.set(program, found);
  return required(found, `${program} is not on the PATH.`);
}

/** Whether PROVIDER_MIRROR names a folder of Terraform providers. @throws Error if not and LOCKKEEPER_REQUIRE_TOOLS is set. */
const hasProviderMirror = (): boolean =>
  required(Boolean(process.env['PROVIDER_MIRROR']), 'PROVIDER_MIRROR names no provider mirror.');

/** What a test of real Terraform roots with providers needs, and does not find. */
export const missingForRoots = (): string[] => [
  ...['terraform', 'tofu', 'terragrunt'].filter((tool) => !isInstalled(tool)),
  ...(hasProviderMirror() ? [] : ['PROVIDER_MIRROR']),
];

/** Whether `.ci/pulumi/install` has provided Pulumi and its SDK. @throws Error if not and LOCKKEEPER_REQUIRE_TOOLS is set. */
export function hasPulumi(): boolean {
  const env = { ...process.env, PULUMI_SKIP_UPDATE_CHECK: 'true' };
  const found =
    Boolean(process.env['LOCKKEEPER_TEST_PULUMI_SDK']) && spawnSync('pulumi', ['version'], { env }).status === 0;
  return required(found, 'Pulumi or LOCKKEEPER_TEST_PULUMI_SDK is missing.', '.ci/pulumi/install');
}
