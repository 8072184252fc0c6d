/** Asks Terragrunt about the units of a checkout. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type FoundUnit, findUnits, unitsIn } from '../../../../shared/iac/terraform/commands/exclusion.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import { isSuccess, type RunTool } from '../../process/run-tool.ts';
import { callFailed } from '../output/call-result.ts';

export const isUnit = (folder: string): boolean =>
  ['terragrunt.hcl', 'terragrunt.hcl.json'].some((name) => existsSync(join(folder, name)));

/** @throws ToolFailed `init-failed` */
export async function listUnits(run: RunTool, log: ToolLog, folder: string): Promise<FoundUnit[]> {
  const end = await run({ program: 'terragrunt', ...findUnits, args: [...findUnits.args, '--working-dir', folder] });
  const found = isSuccess(end) ? unitsIn(end.stdout.toString('utf8')) : undefined;
  if (found) return found;
  if (end.end === 'exited') log.append(end.stderr);
  throw callFailed(end, 'init-failed', 'terragrunt find');
}
