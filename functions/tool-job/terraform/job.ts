import { globSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { resolvePath, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { parseHcl } from '../../../shared/iac/hcl/parse.ts';
import { callsTo, type Expression, expressionsIn, namesOf, nodesIn } from '../../../shared/iac/hcl/syntax.ts';
import { optionalText } from '../../../shared/iac/terraform/configuration/module-files.ts';
import { analyzeUsage, type Stack } from '../../../shared/iac/usage/usage.ts';
import { tryParseObject } from '../../../shared/json/json-value.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { rejectGaps } from '../stack/check-source.ts';
import type { StackContext, StackDriver, StackSupport } from '../stack/driver.ts';
import { stackJob } from '../stack/stack-job.ts';
import { terraformDriver } from './driver.ts';
import { plannedState } from './output/planned-state.ts';
import { rethrowMistake } from './upstream/certain-failure.ts';
import { acceptAssumptions } from './upstream/plan-assuming.ts';

export const supportFor = (createDriver: (job: StackContext) => StackDriver): StackSupport => ({
  checkSource: dropWorkspaceChoice,
  plannedWith,
  open(job) {
    const driver = createDriver(job);
    return {
      ...driver,
      async prepare(approved) {
        acceptAssumptions(job);
        await driver.prepare(approved).catch(rethrowMistake);
        checkFetchedModules(job.tree, job.root, job.work);
      },
    };
  },
});

export const terraformJob = stackJob(supportFor(terraformDriver));

/** A plain Terraform plan is a zip whose copy of the state names the version that wrote it. */
export function plannedWith(savedPlan: string): unknown {
  return tryParseObject(plannedState(savedPlan) ?? '')?.['terraform_version'];
}

/** A committed `.terraform/environment` would select a workspace. The ledger identifies a stack by its line's workspace, so only the line may set it. */
export function dropWorkspaceChoice(tree: SourceTree, source: string, { root, environment, destroys }: Stack): void {
  const file = tree.files.get(resolvePath(tree, '.', `${root.path}/.terraform/environment`) ?? '');
  if (file === undefined) return;
  rmSync(join(source, file.path));
  if (
    destroys ||
    root.stack ||
    environment['TF_WORKSPACE'] ||
    ['', 'default'].includes(new TextDecoder().decode(file.body).trim())
  )
    return;
  throw new ToolFailed({
    cause: 'source-unusable',
    message: `${file.path} is committed and selects a workspace. Set \`workspace\` on the line, or remove the file.`,
  });
}

/** After `init`: a downloaded module may read the root's files through `path.root`. @throws ToolFailed `source-unusable` */
export function checkFetchedModules(tree: SourceTree, root: string, stack: Stack): void {
  if (tree.gaps.size === 0) return;
  const reads = globSync('.terraform/modules/**/*.{tf,tofu}', { cwd: root })
    .flatMap((file) => callsTo(/file/, expressionsIn(parseHcl(file, optionalText(join(root, file))))))
    .filter(({ args }) => nodesIn(args.slice(0, 1)).some(isRootFolder));
  if (reads.length > 0) rejectGaps(analyzeUsage(tree, stack, reads).gaps);
}

const isRootFolder = (node: Expression): boolean => ['path.root', 'path.cwd'].includes(namesOf(node).join('.'));
