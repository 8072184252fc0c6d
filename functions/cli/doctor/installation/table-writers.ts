import type { GetAccountAuthorizationDetailsResponse, PolicyDetail } from '@aws-sdk/client-iam';
import { z } from 'zod';
import { type Finding, passed, warning } from '../report.ts';
import type { Probes } from './probes.ts';

const check = 'old IAM policies';
const remedy =
  'Remove the old Run and Decide policies (dynamodb:PutItem, dynamodb:UpdateItem, sqs:SendMessage) once everybody has updated the CLI: they allow approving in another person’s name. See docs/guides/upgrade.md.';

/** Only ever a note: an administrator may keep the old policies for an older CLI. */
export async function tableWritersFinding(probes: Pick<Probes, 'iamDetails'>, table: string): Promise<Finding> {
  try {
    const writers = (await probes.iamDetails())
      .flatMap(policiesIn)
      .filter(({ document }) => grantsWrite(document, table));
    if (writers.length === 0)
      return passed(
        check,
        'none to remove: no policy for people names the table for writing (wildcard resources are not checked)',
      );
    return warning(check, `direct table writes are granted by ${writers.map(({ label }) => label).join(', ')}`, remedy);
  } catch (error) {
    const says = `not checked: iam:GetAccountAuthorizationDetails failed (${error instanceof Error ? error.name : 'unknown error'})`;
    return warning(check, says, remedy);
  }
}

interface LabelledPolicy {
  readonly label: string;
  readonly document: string | undefined;
}

function policiesIn(details: GetAccountAuthorizationDetailsResponse): LabelledPolicy[] {
  const { UserDetailList = [], GroupDetailList = [], RoleDetailList = [], Policies = [] } = details;
  const inline = (owner: string, policies: PolicyDetail[] = []) =>
    policies.map((entry) => ({ label: `${entry.PolicyName} of ${owner}`, document: entry.PolicyDocument }));
  return [
    ...UserDetailList.flatMap((user) => inline(`user ${user.UserName}`, user.UserPolicyList)),
    ...GroupDetailList.flatMap((group) => inline(`group ${group.GroupName}`, group.GroupPolicyList)),
    ...RoleDetailList.filter((role) => !isServiceRole(role.AssumeRolePolicyDocument)).flatMap((role) =>
      inline(`role ${role.RoleName}`, role.RolePolicyList),
    ),
    ...Policies.filter(({ AttachmentCount }) => AttachmentCount !== 0).map(({ PolicyName, PolicyVersionList }) => ({
      label: `managed policy ${PolicyName}`,
      document: PolicyVersionList?.find(({ IsDefaultVersion }) => IsDefaultVersion)?.Document,
    })),
  ];
}

/** IAM accepts a single value wherever it accepts a list. */
const listOf = <T extends z.ZodType>(item: T) => z.preprocess((value) => [value].flat(), z.array(item)).default([]);
const statement = z.object({
  Effect: z.string(),
  Action: listOf(z.string()),
  Resource: listOf(z.string()),
  Principal: z.unknown().optional(),
});
const policy = z.object({ Statement: listOf(statement) });

/** IAM returns documents URL-encoded. */
const allowedBy = (document = '{}'): z.infer<typeof statement>[] =>
  policy.parse(JSON.parse(decodeURIComponent(document))).Statement.filter(({ Effect }) => Effect === 'Allow');

/** The installation's own functions write to the table, through roles that only Lambda can assume. */
const isServiceRole = (trust: string | undefined): boolean =>
  allowedBy(trust).every(({ Principal }) => JSON.stringify(Principal) === '{"Service":"lambda.amazonaws.com"}');

const grantsWrite = (document: string | undefined, table: string): boolean =>
  allowedBy(document).some(
    ({ Action, Resource }) =>
      Resource.some((arn) => arn.endsWith(`:table/${table}`)) &&
      Action.some((action) => /^(\*|dynamodb:(\*|\*Item|(Put|Update|Delete|BatchWrite)(Item|\*)))$/i.test(action)),
  );
