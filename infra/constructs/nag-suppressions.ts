import { Stack, Validations } from 'aws-cdk-lib';
import type { CfnBucket } from 'aws-cdk-lib/aws-s3';
import type { IConstruct } from 'constructs';
import { foldersInUse, type LockkeeperBucket, lineFoldersRead, lineFoldersWritten } from './bucket.ts';
import { consoleObjects, storedPolicies } from './grants.ts';
import { stackRoles } from './tool-projects.ts';

/** Suppresses cdk-nag findings for the controller's wildcard resources one by one, so that a new wildcard is still reported. */
export function acknowledgeControllerWildcards(
  role: IConstruct,
  { bucket }: LockkeeperBucket,
  secretsPrefix: string,
): void {
  const stack = Stack.of(role);
  const logicalId = stack.getLogicalId(bucket.node.defaultChild as CfnBucket);
  for (const folder of foldersInUse) {
    Validations.of(role).acknowledge({
      id: `AwsSolutions-IAM5[Resource::<${logicalId}.Arn>/${folder}/*]`,
      reason: `Keys in ${folder}/ contain scopes, run ids and digests, which are only known at run time. The controller can write objects and read those it needs, but cannot delete any.`,
    });
  }
  Validations.of(role).acknowledge({
    id: `AwsSolutions-IAM5[Resource::arn:<AWS::Partition>:secretsmanager:<AWS::Region>:<AWS::AccountId>:secret:${secretsPrefix}/*/*]`,
    reason:
      'Secret names are chosen after deployment. The two-level pattern excludes the webhook secret, and only GetSecretValue is allowed.',
  });
  Validations.of(role).acknowledge({
    id: `AwsSolutions-IAM5[Resource::arn:<AWS::Partition>:ssm:<AWS::Region>:<AWS::AccountId>:parameter/${secretsPrefix}/*/*]`,
    reason:
      'Parameter names and their environments are chosen after deployment. Only GetParameter is allowed, and only under the installation prefix.',
  });
  acknowledgeStackRoles(role);
}

export function acknowledgeWorkerWildcards(role: IConstruct, { bucket }: LockkeeperBucket): void {
  const logicalId = Stack.of(role).getLogicalId(bucket.node.defaultChild as CfnBucket);
  for (const folder of new Set([...lineFoldersRead, ...lineFoldersWritten])) {
    Validations.of(role).acknowledge({
      id: `AwsSolutions-IAM5[Resource::<${logicalId}.Arn>/${folder}/*]`,
      reason: `Keys in ${folder}/ contain tokens, digests and run ids, which are only known at run time. The worker can write objects and read those of tool jobs, but cannot delete any.`,
    });
  }
  acknowledgeStackRoles(role);
}

function acknowledgeStackRoles(role: IConstruct): void {
  Validations.of(role).acknowledge({
    id: `AwsSolutions-IAM5[Resource::${stackRoles.replace(/\$\{Token\[AWS\.Partition[^}]*\}/, '<AWS::Partition>')}]`,
    reason:
      'Stack roles are created after deployment, in any account. Each must have this name prefix and trust the function in its own trust policy.',
  });
}

/** The one wildcard resource of the CLI API function. */
export function acknowledgeStoredPolicies(role: IConstruct, { bucket }: LockkeeperBucket): void {
  const logicalId = Stack.of(role).getLogicalId(bucket.node.defaultChild as CfnBucket);
  Validations.of(role).acknowledge({
    id: `AwsSolutions-IAM5[Resource::<${logicalId}.Arn>/${storedPolicies}]`,
    reason:
      'Each run stores a copy of the policy under its own id. The function reads that copy to identify an approver while GitHub is down; it writes no object.',
  });
}

export function acknowledgeConsoleWildcards(role: IConstruct, { bucket }: LockkeeperBucket): void {
  const logicalId = Stack.of(role).getLogicalId(bucket.node.defaultChild as CfnBucket);
  for (const keys of consoleObjects) {
    Validations.of(role).acknowledge({
      id: `AwsSolutions-IAM5[Resource::<${logicalId}.Arn>/${keys}]`,
      reason:
        'These keys contain scopes, run ids and digests, which are only known at run time. The console writes no object.',
    });
  }
}

export function acknowledgeMachineWildcard(role: IConstruct): void {
  Validations.of(role).acknowledge({
    id: 'AwsSolutions-IAM5[Resource::*]',
    reason:
      'Log delivery and X-Ray actions do not support resource-level permissions. The only other permission is SendMessage on one queue.',
  });
}
