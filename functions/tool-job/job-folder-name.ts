import { decryptObject } from '../../shared/iac/jobs/encrypted-object.ts';
import { findTool } from '../../shared/iac/stack-tools.ts';
import type { JobWork, ToolWork } from '../../shared/model/iac/tool-work.ts';
import type { JobRuntime } from './job.ts';
import { commonFolderName } from './process/private-folder.ts';
import { stackFolderName } from './stack/stack-folder.ts';
import { predatesStackFolders } from './terraform/plan/saved-plan.ts';

const isStackWork = (work: JobWork): work is ToolWork => findTool(work.tool) !== undefined;

/** A stack's job runs in the stack's own folder, unless it applies a plan that an earlier version made in the common one. */
export async function jobFolderName(work: JobWork, object: JobRuntime['object']): Promise<string> {
  if (!isStackWork(work)) return commonFolderName;
  const plan = work.do === 'apply' ? work.approved?.plan : undefined;
  try {
    if (plan && predatesStackFolders(decryptObject((await object(plan.object)) ?? '', plan))) return commonFolderName;
  } catch {
    // The job reads the plan again, and reports why it cannot.
  }
  return stackFolderName(work.root);
}
