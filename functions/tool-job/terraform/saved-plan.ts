/** Carries a plan and everything it depends on from the plan job to the apply job. */
import { join } from 'node:path';
import { z } from 'zod';
import type { Json } from '../../../shared/json/json-value.ts';
import { optionalText } from '../../../shared/platform/terraform-files.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { StackContext } from '../stack/driver.ts';
import type { Calls } from './calls.ts';
import { type PlanBundle, packBundle } from './plan-bundle.ts';
import { changedFiles, jobFolder, modulesDigest, snapshotFiles } from './plan-files.ts';

export const lockFileOf = ({ root }: StackContext): string => join(root, '.terraform.lock.hcl');

/** Turns the tool's plan file and its JSON form into the bytes that are stored. */
export type SavePlan = (plan: Buffer, json: Json) => Buffer;

/** Call after `init` and before `plan`. */
export function watchPlan(job: StackContext, { data }: Calls): SavePlan {
  const before = snapshotFiles(job);
  const modules = modulesDigest(data);
  return (plan, json) => {
    const { prior_state, resource_changes } = document.safeParse(json).data ?? {};
    const archives = archivesIn(prior_state?.values?.root_module ?? {});
    const files = changedFiles(job, before, archives);
    const isBound = files.length > 0 && JSON.stringify([archives, resource_changes]).includes(`${jobFolder(job)}/`);
    return packBundle({
      plan,
      files,
      modules,
      lockFile: optionalText(lockFileOf(job)),
      ...(isBound ? { boundTo: jobFolder(job) } : {}),
    });
  };
}

const stateModule = z.object({
  resources: z
    .array(z.object({ mode: z.string(), type: z.string(), values: z.record(z.string(), z.unknown()).nullish() }))
    .optional(),
  get child_modules() {
    return z.array(stateModule).optional();
  },
});

/** Data sources that were read during the plan are in its prior state. */
const document = z.object({
  prior_state: z.object({ values: z.object({ root_module: stateModule.optional() }).optional() }).optional(),
  resource_changes: z.array(z.object({ change: z.object({ after: z.unknown().optional() }) })).optional(),
});

const archivesIn = ({ resources = [], child_modules = [] }: z.infer<typeof stateModule>): string[] => [
  ...resources
    .filter(({ mode, type }) => mode === 'data' && type === 'archive_file')
    .map(({ values }) => String(values?.['output_path'])),
  ...child_modules.flatMap(archivesIn),
];

/** Call after `init`. @throws ToolFailed `state-moved`, which leads to a new plan and a new approval; `source-unusable` */
export function rejectChangedInputs(job: StackContext, { data }: Calls, { modules, boundTo }: PlanBundle): void {
  if (modules !== modulesDigest(data))
    throw new ToolFailed({
      cause: 'state-moved',
      message: 'A fetched module has changed since the plan was made. Nothing was applied.',
    });
  if (boundTo === undefined || boundTo === jobFolder(job)) return;
  throw new ToolFailed({
    cause: 'source-unusable',
    message:
      'The plan names generated files by absolute path, and this job runs in another folder. Use `path.module` instead of `abspath` or `path.cwd`.',
  });
}
