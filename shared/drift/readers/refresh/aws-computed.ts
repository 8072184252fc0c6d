import type { JsonMap } from '../../../json/json-value.ts';
import { hasPorts } from './aws-security-groups.ts';

/** Read-only attributes that follow time, usage or other resources. Those that can be the only sign of an edit, such as a hash, are not here. */
const computed = new Map<string, readonly string[]>(
  Object.entries({
    aws_alb_target_group: ['load_balancer_arns'],
    aws_cognito_user_pool: ['estimated_number_of_users'],
    aws_db_instance: ['latest_restorable_time'],
    aws_ec2_managed_prefix_list: ['version'],
    aws_efs_file_system: ['number_of_mount_targets', 'size_in_bytes'],
    aws_iam_policy: ['attachment_count'],
    aws_lb_target_group: ['load_balancer_arns'],
    aws_s3_bucket: ['website_domain', 'website_endpoint'],
  }),
);

/** Whether AWS changes this attribute without an edit of the resource. */
export function isComputedByAws(type: string, attribute: string, live: JsonMap): boolean {
  if (type === 'aws_security_group_rule') return ['from_port', 'to_port'].includes(attribute) && !hasPorts(live);
  if (type === 'aws_acm_certificate')
    return live['type'] === 'AMAZON_ISSUED' && live['status'] === 'ISSUED' && ofIssuing.includes(attribute);
  return computed.get(type)?.includes(attribute) ?? false;
}

const ofIssuing = ['status', 'not_before', 'not_after', 'renewal_eligibility', 'renewal_summary'];

const revisionMarks = new Map([
  ['aws_lambda_function', 'last_modified'],
  ['aws_ssm_parameter', 'version'],
]);

/** Whether this read-only attribute changes with every edit. Alone, it is the sign of an edit that the refresh does not show. */
export const isRevisionMark = (type: string, attribute: string): boolean => revisionMarks.get(type) === attribute;
