import { spawn } from 'node:child_process';
import { globSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { onTestFinished } from 'vitest';

/**
 * Starts the mirror's AWS provider once for a test, so that no command has to hash and start its 1.3 GB. MiniStack is every endpoint, and
 * the proxy for any other host.
 * @returns the value of TF_REATTACH_PROVIDERS.
 */
export async function startAwsProvider(miniStack: string, home: string): Promise<string> {
  const [program] = globSync(
    `${process.env['PROVIDER_MIRROR']}/registry.terraform.io/hashicorp/aws/*/*/terraform-provider-*`,
  );
  if (program === undefined) throw new Error('PROVIDER_MIRROR lacks hashicorp/aws. Install it with .ci/tools.');
  const endpoints = { AWS_ENDPOINT_URL: miniStack, HTTP_PROXY: miniStack, HTTPS_PROXY: miniStack };
  const logs = ['SDK', 'SDK_PROTO', 'SDK_FRAMEWORK', 'SDK_HELPER_SCHEMA', 'SDK_MUX', 'PROVIDER_AWS'].map((name) => [
    `TF_LOG_${name}`,
    'off',
  ]);
  const child = spawn(program, ['-debug'], {
    env: {
      HOME: home,
      AWS_EC2_METADATA_DISABLED: 'true',
      ...endpoints,
      ...Object.fromEntries(logs),
    },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  onTestFinished(() => void child.kill());
  for await (const line of createInterface(child.stdout)) {
    const [, setting] = /TF_REATTACH_PROVIDERS='(.*)'/.exec(line) ?? [];
    // Each tool completes the address with its own registry.
    if (setting !== undefined) return setting.replace('registry.terraform.io/', '');
  }
  throw new Error('The AWS provider did not start.');
}
