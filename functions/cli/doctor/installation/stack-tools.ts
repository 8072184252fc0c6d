import { exceptionName } from '../../../../shared/platform/aws/aws-errors.ts';
import type { Remedies } from '../../backends/remote/remedies.ts';
import { type Finding, failure, passed, warning } from '../report.ts';
import { buildQuotaFinding, largerQuotaFindings } from './build-quota.ts';
import type { Probes } from './probes.ts';

/**
 * Checks the CodeBuild projects that run tool jobs. Stack roles cannot be tested here, because only the worker may assume them; a line reports
 * ROLE_REFUSED if that fails.
 */
export async function stackToolFindings(
  probes: Pick<Probes, 'projects' | 'missingSources' | 'buildQuota'>,
  outputs: Readonly<Record<string, string>>,
  remedies: Remedies,
): Promise<Finding[]> {
  const names = [String(outputs['ToolPlanProjectName']), String(outputs['ToolApplyProjectName'])];
  const existing = await probes.projects(names);
  const missing = names.filter((name) => !existing.includes(name));
  const says = `missing from CodeBuild: ${missing.join(', ')}. No stack can be planned or applied`;
  const projects =
    missing.length === 0
      ? [passed('tool projects', names.join(' and ')), await codeFinding(probes, names, remedies)]
      : [failure('tool projects', says, ...remedies.revertDrift)];
  const trust = `must be named lockkeeper-stack-… and trust ${outputs['LineWorkerRoleArn']}`;
  return [
    ...projects,
    await buildQuotaFinding(probes.buildQuota),
    ...(await largerQuotaFindings(probes.buildQuota)),
    passed('roles of stacks', trust),
  ];
}

/** CodeBuild downloads the code for every build. An unreadable object is only a note, because older IAM policies do not allow this check. */
async function codeFinding(
  probes: Pick<Probes, 'missingSources'>,
  projects: readonly string[],
  { deploy }: Remedies,
): Promise<Finding> {
  const check = 'tool code';
  try {
    const missing = await probes.missingSources(projects);
    if (missing.length === 0) return passed(check, 'the code of both projects is in S3');
    return failure(check, `missing from S3: ${missing.join(', ')}. No stack can be planned or applied`, ...deploy);
  } catch (error) {
    const remedy =
      'Allow `s3:GetObject` and `s3:ListBucket` on the bucket with the projects’ source, then run doctor again.';
    return warning(check, `the code in S3 could not be checked (${exceptionName(error)})`, remedy);
  }
}
