import { withCachedPackages } from '../cache/package-cache.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { stackJob } from '../stack/stack-job.ts';
import { versionArgument } from '../toolchain/launchers.ts';
import { openToolchain } from '../toolchain/toolchain.ts';
import { creatingDriver } from './creating-driver.ts';
import { pulumiDriver } from './driver.ts';
import { managerOfProject } from './package-manager.ts';

export const pulumiJob = stackJob({
  open(job) {
    const manager = managerOfProject(job.tree, job.work.root.path);
    const toolchain = openToolchain(job, job.tree, manager);
    const run = toolchain.runIn(job.root);
    const driver = (job.work.root.creates ? creatingDriver : pulumiDriver)({ ...job, run });

    /** Without its manager, Pulumi would install with npm and ignore the lock file. */
    async function requireManager(): Promise<void> {
      if (!manager) return;
      await run({
        program: manager.name,
        args: [versionArgument(manager.name)],
        lines: job.log.append,
        mergesErrors: true,
      });
      const advice = toolchain.advice();
      // Not `tool-missing`: the registry may be back for a retry.
      if (advice) throw new ToolFailed({ cause: 'init-failed', message: `\`pulumi install\` was not run.${advice}` });
    }

    return {
      ...driver,
      prepare: (approved) =>
        withCachedPackages(job, job.tree, () => requireManager().then(() => driver.prepare(approved))),
    };
  },
});
