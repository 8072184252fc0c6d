import { buildQuotaFinding } from './build-quota.ts';
import { type Finding, failure, passed } from './finding.ts';
import type { Probes } from './probes.ts';

/**
 * Checks the CodeBuild projects that run tool jobs. Stack roles cannot be tested here, because only the worker may assume them; a line reports
 * ROLE_REFUSED if that fails.
 */
export async function stackToolFindings(probes: Pick<Probes, 'projects' | 'buildQuota'>, outputs: Readonly<Record<string, string>>): Promise<Finding[]> {
  const names = [String(outputs['ToolPlanProjectName']), String(outputs['ToolApplyProjectName'])];
  const existing = await probes.projects(names);
  const missing = names.filter((name) => !existing.includes(name));
  const roles = passed('roles of stacks', `must be named lockkeeper-stack-… and trust ${outputs['LineWorkerRoleArn']}`);
  const quota = await buildQuotaFinding(probes.buildQuota);
  if (missing.length === 0) return [passed('tool projects', names.join(' and ')), quota, roles];
  return [
    failure('tool projects', `missing from CodeBuild: ${missing.join(', ')}. No stack can be planned or applied`, 'Deploy this version: `npx cdk deploy`.'),
    quota,
    roles,
  ];
}
