/** Carries a plan and everything it depends on from the plan job to the apply job. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isConfigurationFile } from '../../../../shared/iac/terraform/configuration/declarations.ts';
import { optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import type { Json } from '../../../../shared/json/json-value.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { StackContext } from '../../stack/driver.ts';
import { type PlanBundle, packBundle, unpackBundle } from '../../stack/plan-bundle.ts';
import { changedFiles, modulesDigest, snapshotFiles } from '../../stack/plan-files.ts';
import { folderTaken, isInSpareFolder, jobFolder } from '../../stack/stack-folder.ts';
import type { Calls } from '../calls/calls.ts';
import { lockFileOf } from '../calls/locked-providers.ts';
import { overrideFile } from '../prepare/workspace.ts';

/** Turns the tool's plan file and its JSON form into the bytes that are stored. */
export type SavePlan = (plan: Buffer, json: Json) => Buffer;

/** Call after `init` and before `plan`. */
export function watchPlan(job: StackContext, { data }: Calls): SavePlan {
  const before = snapshotFiles(job);
  const modules = modulesDigest(data);
  return (plan, json) => {
    const files = changedFiles(job, before, archivesOf(document.safeParse(json).data ?? {}));
    return packBundle({
      plan,
      files,
      modules,
      lockFile: optionalText(lockFileOf(job)),
      ownFolder: true,
      ...(namesJobFolder(job, json) ? { boundTo: jobFolder(job) } : {}),
    });
  };
}

/** In a preview, points a module at the job's assumed states. */
export const upstreamFile = 'lockkeeper_upstream.tf';

const ownFiles: ReadonlySet<string> = new Set([overrideFile, upstreamFile]);

/** Whether the plan holds the job's absolute path. Variables and generated code count too, because provisioners read them. */
function namesJobFolder(job: StackContext, json: Json): boolean {
  const plan = document.safeParse(json).data ?? {};
  const values = JSON.stringify([archivesOf(plan), plan.variables, plan.resource_changes, plan.output_changes]);
  const configuration = readdirSync(job.root, { withFileTypes: true })
    .filter((entry) => entry.isFile() && isConfigurationFile(entry.name) && !ownFiles.has(entry.name))
    .map(({ name }) => readFileSync(join(job.root, name), 'utf8'));
  return [values, ...configuration].some((text) => text.includes(`${jobFolder(job)}/`));
}

/** A plan must not name a spare job folder, because the apply runs in the stack's own. @throws ToolFailed `busy` */
export function rejectPlanOfSpareFolder(job: StackContext, { shown }: Calls): void {
  if (isInSpareFolder(job) && [...shown.values()].some(({ json }) => namesJobFolder(job, json))) throw folderTaken(job);
}

/** Whether an earlier version made the plan in the common job folder. Its bare plan files are zips. @throws ToolFailed `plan-altered` */
export function predatesStackFolders(saved: Buffer): boolean {
  const bundle = unpackBundle(saved);
  return bundle ? !bundle.ownFolder : saved.subarray(0, 2).toString() === 'PK';
}

const stateModule = z.object({
  resources: z
    .array(z.object({ mode: z.string(), type: z.string(), values: z.record(z.string(), z.unknown()).nullish() }))
    .optional(),
  get child_modules() {
    return z.array(stateModule).optional();
  },
});

const change = z.object({ after: z.unknown().optional() });

/** Data sources that were read during the plan are in its prior state. */
const document = z.object({
  prior_state: z.object({ values: z.object({ root_module: stateModule.optional() }).optional() }).optional(),
  resource_changes: z.array(z.object({ change })).optional(),
  output_changes: z.record(z.string(), change).optional(),
  variables: z.unknown().optional(),
});

const archivesOf = ({ prior_state }: z.infer<typeof document>): string[] =>
  archivesIn(prior_state?.values?.root_module ?? {});

const archivesIn = ({ resources = [], child_modules = [] }: z.infer<typeof stateModule>): string[] => [
  ...resources
    .filter(({ mode, type }) => mode === 'data' && type === 'archive_file')
    .map(({ values }) => String(values?.['output_path'])),
  ...child_modules.flatMap(archivesIn),
];

/** Call after `init`. @throws ToolFailed `state-moved`, which leads to a new plan and a new approval; `busy` */
export function rejectChangedInputs(job: StackContext, { data }: Calls, { modules, boundTo }: PlanBundle): void {
  if (modules !== modulesDigest(data))
    throw new ToolFailed({
      cause: 'state-moved',
      message: 'A fetched module has changed since the plan was made. Nothing was applied.',
    });
  if (boundTo === undefined || boundTo === jobFolder(job)) return;
  if (isInSpareFolder(job)) throw folderTaken(job);
  throw new ToolFailed({
    cause: 'state-moved',
    message: 'The plan names files by absolute path, and was made in another temporary folder. Nothing was applied.',
  });
}
