import assert from 'node:assert/strict';
import { CloudFormationClient, DeleteStackCommand } from '@aws-sdk/client-cloudformation';
import { BatchGetProjectsCommand, CodeBuildClient } from '@aws-sdk/client-codebuild';
import { DeleteObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { account, type Endpoint, region } from '../endpoint.ts';
import type { User } from './user.ts';

type Outputs = Record<string, string>;

const settingsOf = ({ url }: Endpoint) => ({
  endpoint: url,
  region,
  credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
});

export async function restoreCode(
  endpoint: Endpoint,
  user: User,
  installation: string,
  outputs: Outputs,
): Promise<void> {
  const { projects } = await new CodeBuildClient(settingsOf(endpoint)).send(
    new BatchGetProjectsCommand({ names: [String(outputs['ToolPlanProjectName'])] }),
  );
  const [Bucket, Key] = String(projects?.[0]?.source?.location).split('/');
  await new S3Client({ ...settingsOf(endpoint), forcePathStyle: true }).send(new DeleteObjectCommand({ Bucket, Key }));
  await user.expect(`doctor --installation ${installation}`, {
    ok: false,
    checks: [{ check: 'tool code', ok: false, remedy: `Run \`lockkeeper aws setup --installation ${installation}\`.` }],
  });
  await user.expect(`doctor --installation ${installation} --from-version 0.1.0`, {
    ok: false,
    upgrade: { from: '0.1.0', steps: [{ id: 'single-routes', cause: 'the installation' }] },
  });
  const restored = await user.expect(`setup --installation ${installation}`, {
    ok: true,
    action: 'none',
    checks: [{ check: 'tool code', says: 'the code of both projects is in S3' }],
  });
  assert.match(JSON.stringify(restored), new RegExp(`code ${outputs['CodeHash']}, matching the local build`));
}

/** Removes a second installation, with a kill in between, and then `stack`, which the CDK has taken over and which has a live preview. */
export async function removeInstallations(
  endpoint: Endpoint,
  user: User,
  installation: string,
  outputs: Outputs,
): Promise<void> {
  const second = `--installation ${installation}-2`;
  const kill = (at: RegExp) => ({
    when: [at, (_: string, child: { kill(signal: 'SIGKILL'): unknown }) => child.kill('SIGKILL')] as const,
  });
  const codeBucket = `code bucket lockkeeper-code-${account}-${region}`;
  await user.expect(`setup --yes --repositories acme/api ${second}`, {}, kill(/CREATE_IN_PROGRESS|Deployed/));
  await user.expect(`setup --remove ${second}`, { error: { code: 'USAGE' } });
  await user.expect(`setup --remove --yes ${second}`, {
    deleted: [`CloudFormation stack ${installation}-2`],
    kept: [`key lockkeeper-${installation}-2/sealing-key`, codeBucket],
  });
  await user.expect(`setup --remove --yes --delete-data ${second}`, {}, kill(/Deleting bucket/));
  await user.expect(`setup --remove --yes --delete-data ${second}`, { ok: true });
  await user.expect(`setup --remove ${second}`, { ok: true, action: 'none' });

  await user.expect(`receipt --pr 1 --installation ${installation}`, { ok: true, receipt: { managed: 1 } });
  const refused = await user.expect('setup --remove --yes --delete-data', { error: { code: 'USAGE' } });
  assert.match(JSON.stringify(refused), /npx cdk destroy/);
  await new CloudFormationClient(settingsOf(endpoint)).send(new DeleteStackCommand({ StackName: installation }));
  await user.expect('setup --remove --yes --delete-data', {
    scopes: [{ repository: 'acme/storefront', scope: 'pr-1' }],
    deleted: [
      `table ${outputs['TableName']}`,
      `bucket ${outputs['BucketName']}`,
      `key lockkeeper-${installation}/sealing-key`,
    ],
    kept: [`your secret lockkeeper-${installation}/preview/TEXT`],
  });
}
