/** The real AWS provider on MiniStack, through the packed CLI. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parseStateFile } from '../../../shared/iac/terraform/state-file.ts';
import { instancesIn } from '../../../shared/iac/terraform/state-parts.ts';
import { missingForRoots } from '../../support/installed-tools.ts';
import { commitFiles } from '../../support/tools/git/repository.ts';
import { editByHand } from './edits.ts';
import { findings, startRepository } from './repository.ts';

/** No apply reverts these. */
const undeclared = [
  'drifted aws_iam_role.app inline_policy[#] managed_policy_arns[#]',
  'drifted aws_route_table.app route[#]',
  'drifted aws_s3_bucket.app policy',
  'drifted aws_security_group.app ingress[#]',
];

const otherEdits = [
  'drifted aws_cloudwatch_event_rule.app event_pattern',
  'drifted aws_cloudwatch_log_group.app retention_in_days',
  'drifted aws_ecr_repository.app image_tag_mutability',
  'drifted aws_iam_policy.app policy',
  'drifted aws_iam_role_policy.app policy',
  'drifted aws_iam_user.app tags tags_all.team',
  'drifted aws_internet_gateway.app tags tags_all.team',
  'drifted aws_s3_bucket_versioning.app versioning_configuration[0].status',
  'drifted aws_secretsmanager_secret.app description',
  'drifted aws_sns_topic.app display_name',
  'drifted aws_ssm_parameter.app value! version',
  'drifted aws_subnet.app tags tags_all.team',
  'drifted aws_vpc.app tags tags_all.team',
  'missing aws_iam_role_policy_attachment.app',
  'missing aws_route.app',
  'missing aws_s3_bucket_cors_configuration.app',
  'missing aws_vpc_security_group_ingress_rule.app',
];

it.skipIf(missingForRoots().length > 0).each(['terraform', 'tofu'])(
  '%s reports every edit of AWS resources, and nothing else',
  { timeout: 900_000 },
  async (tool) => {
    const read = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');
    const files = { 'app/main.tf': read('main.tf'), 'app/retired.tf': read('retired.tf') };
    const { url, folder, user, run, scan } = await startRepository(tool, files);

    await run(0, 'apply');
    const fresh = await scan(0);
    expect(findings(fresh)).toEqual([]);
    expect(new Set(fresh.map(({ resourceType }) => resourceType)).size).toBe(23);
    expect(fresh.find(({ address }) => address === 'aws_iam_role.app')?.setApart).toContainEqual({
      path: 'inline_policy',
      reason: 'sibling',
    });

    const state = instancesIn(parseStateFile(readFileSync(join(folder, 'app.tfstate'), 'utf8'))?.resources ?? []);
    await editByHand(url, (type) => String(state.find(({ block }) => block === `${type}.app`)?.values['id']));
    expect(findings(await scan(1))).toEqual([...undeclared, ...otherEdits].sort());

    rmSync(join(user.folder, 'app/retired.tf'));
    commitFiles(user.folder, {});
    await run(0, 'apply');
    expect(findings(await scan(1))).toEqual(undeclared);
    const changed = (await run(0, 'plan')).match(/\S+(?= was changed outside Lockkeeper)/g);
    expect(changed?.sort()).toEqual(undeclared.map((text) => text.split(' ')[1]));
  },
);
