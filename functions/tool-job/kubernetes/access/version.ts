import { stackTool } from '../../../../shared/iac/stack-tools.ts';
import type { Tool } from '../../../../shared/model/iac/tool-work.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import { validateVersion } from '../../stack/validate.ts';
import type { ClusterJob } from './open-cluster.ts';
import { toolEnvironment } from './tool-environment.ts';

/**
 * `StackDriver.version` of both tools. Helm's lines use `kubectl` too, so they check both.
 * @throws ToolFailed `tool-missing`, `tool-too-old`, `wrong-version`
 */
export async function toolVersion(job: ClusterJob): Promise<string> {
  const { tool } = job.work;
  const [own, kubectl] = await Promise.all([installed(job, tool), tool === 'helm' && installed(job, 'kubectl')]);
  if (kubectl !== false) {
    const { version: _, ...unpinned } = job.work;
    validateVersion({ ...job, work: { ...unpinned, tool: 'kubectl' } }, kubectl);
  }
  return validateVersion(job, own);
}

/** Without a distribution's suffix, as in `v1.32.4-eks-473151a`. */
async function installed(job: ClusterJob, program: Tool): Promise<string | undefined> {
  const run = job.runIn(job.folder, toolEnvironment({}, job.folder));
  const exit = await run({ program, args: stackTool(program).versionCall.args, describesProgram: true });
  if (exit.end === 'exited') return /\bv(\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?)/.exec(String(exit.stdout))?.[1];
  if (exit.end === 'timed-out' || exit.end === 'stopped')
    throw new ToolFailed({ cause: exit.end, message: `The job ended before ${program} started. Nothing was changed.` });
  const { minimumVersion } = stackTool(program);
  throw new ToolFailed({
    cause: 'tool-missing',
    message: `${program} is not on the PATH. Install version ${minimumVersion} or newer.`,
  });
}
