import { buildQuotaFinding } from './build-quota.ts';
import { type Finding, fine, wrong } from './finding.ts';
import type { Probes } from './probes.ts';

/**
 * Checks the CodeBuild projects that run tool jobs. Stack roles cannot be tested here, because only the worker may assume them; a line reports
 * ROLE_REFUSED if that fails.
 */
export async function stackToolFindings(probes: Pick<Probes, 'projects' | 'buildQuota'>, outputs: Readonly<Record<string, string>>): Promise<Finding[]> {
  const names = [String(outputs['ToolPlanProjectName']), String(outputs['ToolApplyProjectName'])];
  const there = await probes.projects(names);
  const missing = names.filter((name) => !there.includes(name));
  const roles = fine('roles of stacks', `must be named lockkeeper-stack-… and trust ${outputs['LineWorkerRoleArn']}`);
  const quota = await buildQuotaFinding(probes.buildQuota);
  if (missing.length === 0) return [fine('tool projects', names.join(' and ')), quota, roles];
  return [
    wrong('tool projects', `missing from CodeBuild: ${missing.join(', ')}. No stack can be planned or applied`, 'Deploy this version: `npx cdk deploy`.'),
    quota,
    roles,
  ];
}
