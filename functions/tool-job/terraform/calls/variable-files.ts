import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { variableValues } from '../../../../shared/iac/terraform/commands/variables.ts';
import { readDeclarations } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import { type Json, toPlainJson } from '../../../../shared/json/json-value.ts';
import { pathInSource } from '../../checkout/source.ts';
import type { StackContext } from '../../stack/driver.ts';

/** A file that the line names, absolute. It is relative to the line's `path`, which under Terragrunt is not where the tool runs. */
export const lineFile = ({ source, work }: StackContext, file: string): string =>
  pathInSource(source, pathInSource(source, source, work.root.path, 'folder'), file, 'file');

/** Values go into files because any process can read another's arguments. */
export function privateJson({ folder }: StackContext, name: string, values: object): string {
  const file = join(folder, name);
  writeFileSync(file, JSON.stringify(values), { mode: 0o600 });
  return file;
}

/** The line's `var_files`, then its `variables`, which win. */
export function variableFiles(job: StackContext): string[] {
  const { work, root } = job;
  const values = variableValues(work, readDeclarations(root, work.tool));
  return [...work.root.varFiles.map((file) => lineFile(job, file)), privateJson(job, 'line.tfvars.json', values)];
}

const plannedVariables = z.object({
  variables: z.record(z.string(), z.object({ value: z.custom<Json>().optional() })),
});

/**
 * Terraform needs variables next to a saved plan only if some are ephemeral. OpenTofu also needs them to decrypt the plan, and fails if
 * `terraform.tfvars` or `TF_VAR_*` alone give another value than was planned. The last file repeats planned values, in case a secret was rotated.
 */
export function applyVariableFiles(job: StackContext, plan: Json): string[] {
  const { work, root } = job;
  const { variables } = readDeclarations(root, work.tool);
  if (work.tool !== 'tofu' && ![...variables.values()].some(({ ephemeral }) => ephemeral)) return [];
  const planned = Object.entries(plannedVariables.safeParse(plan).data?.variables ?? {})
    .filter(
      ([name, { value }]) =>
        (Object.hasOwn(work.variables, name) || typeof value === 'string') && !variables.get(name)?.ephemeral,
    )
    .map(([name, { value = null }]) => [name, toPlainJson(value)]);
  return [...variableFiles(job), privateJson(job, 'planned.tfvars.json', Object.fromEntries(planned))];
}
