import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cpSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Sim } from '../../../infra/simulator/sim.ts';
import { account, type Endpoint, region, variablesOf } from '../endpoint.ts';
import { root } from './user.ts';

/** Type-checks and deploys a CDK app that imports the installed `lockkeeper/cdk` and sets every prop. */
export async function deployOwnApp(
  endpoint: Endpoint,
  folder: string,
  installation: string,
  { urls }: Sim,
): Promise<void> {
  for (const name of ['aws-cdk-lib', 'constructs', 'esbuild'])
    symlinkSync(join(root, 'node_modules', name), join(folder, 'node_modules', name));
  cpSync(join(root, 'infra/adapter-testing/memory/note.ts'), join(folder, 'note.ts'));
  writeFileSync(
    join(folder, 'adapters.ts'),
    `import { note } from './note.ts';
export const adapters = [{ ...note, baseUrl: { variable: 'NOTES_API_URL', default: '${urls.rest}' } }];`,
  );
  writeFileSync(
    join(folder, 'app.ts'),
    `import { App, CliCredentialsStackSynthesizer, Stack } from 'aws-cdk-lib';
import { Vpc } from 'aws-cdk-lib/aws-ec2';
import { LockkeeperStack } from 'lockkeeper/cdk';

const app = new App({ builtinCloudFormationValidation: false });
const vpc = Vpc.fromVpcAttributes(new Stack(app, 'Network'), 'Vpc', { vpcId: 'vpc-1', availabilityZones: ['${region}a'], privateSubnetIds: ['subnet-1'] });
new LockkeeperStack(app, '${installation}', {
  synthesizer: new CliCredentialsStackSynthesizer({ fileAssetsBucketName: 'lockkeeper-code-${account}-${region}' }),
  repositories: ['acme/*'],
  adapters: './adapters.ts',
  toolJobs: { vpc },
  console: true,
  githubUrl: '${urls.github}',
  secretsPrefix: 'lockkeeper-${installation}',
});`,
  );
  const env = { PATH: process.env['PATH'], HOME: folder, CDK_DISABLE_CLI_TELEMETRY: 'true', ...variablesOf(endpoint) };
  const run = (tool: string, ...args: string[]) =>
    promisify(execFile)(join(root, 'node_modules/.bin', tool), args, { cwd: folder, env }).catch(
      (error: Error & { stdout: string }) => {
        throw new Error(`${error.message}${error.stdout}`);
      },
    );
  await run('tsc', '--strict', '--noEmit', '--skipLibCheck', '--module', 'nodenext', 'app.ts');
  await run(
    'cdk',
    'deploy',
    installation,
    '--app',
    'node app.ts',
    '--require-approval',
    'never',
    '--no-notices',
    '--method',
    'direct',
  );
  writeFileSync(join(folder, 'adapters.ts'), 'export default [];');
  await assert.rejects(
    promisify(execFile)(process.execPath, ['app.ts'], { cwd: folder, env }),
    /must export `adapters`/,
  );
}
