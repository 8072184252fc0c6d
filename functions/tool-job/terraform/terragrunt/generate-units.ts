/** Terragrunt Stacks: a line's `path` may name a unit that exists only after `terragrunt stack generate`. */
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { foldersUp, type SourceTree } from '../../../../shared/iac/checkout/tree.ts';
import { type FoundUnit, findUnits, unitsIn } from '../../../../shared/iac/terraform/commands/exclusion.ts';
import { stackFile, terragruntEnvironment } from '../../../../shared/iac/terraform/commands/terragrunt.ts';
import { optionalText } from '../../../../shared/iac/terraform/configuration/module-files.ts';
import type { ToolWork } from '../../../../shared/model/iac/tool-work.ts';
import { pathInSource } from '../../checkout/source.ts';
import { ToolFailed } from '../../diagnostics/tool-failed.ts';
import type { ToolLog } from '../../diagnostics/tool-log.ts';
import type { JobContext } from '../../driver/driver.ts';
import { isSuccess, type RunTool } from '../../process/run-tool.ts';
import { provideRepository } from '../../stack/git-folder.ts';
import { callFailed } from '../output/call-result.ts';

type Job = JobContext<ToolWork>;

/** Undefined if the commit has no stack file, and no `setup` could write one. */
export function unitGenerator(job: Job, tree: SourceTree): (() => Promise<void>) | undefined {
  const hasStacks = [...tree.folders.values()].some((names) => names.has(stackFile));
  return hasStacks || job.work.setup ? () => generateUnits(job) : undefined;
}

/**
 * Generates only the stacks of the unit and of what it depends on. Other stack files may be templates, which fail without their `values`.
 * @throws ToolFailed `init-failed`, `source-unusable`
 */
async function generateUnits(job: Job): Promise<void> {
  const { source, work, log } = job;
  const run = job.runIn(source);
  provideRepository(source);
  const generated: string[] = [];
  const units = new Set([work.root.path]);
  for (const unit of units) {
    await generateStacksAbove(job, unit, generated);
    if (!isUnit(join(source, unit))) continue;
    const own = (await listUnits(run, log, join(source, unit))).find(({ path }) => path === '.');
    for (const path of (own?.dependencies ?? []).map((other) => posix.join(unit, other)))
      if (!/^\.\.(?:\/|$)/.test(path)) units.add(path);
  }
  const [stack] = generated;
  if (stack === undefined || isUnit(join(source, work.root.path))) return;
  const known = (await listUnits(run, log, join(source, stack)))
    .map(({ path }) => posix.join(stack, path))
    .filter((path) => isUnit(join(source, path)));
  const list = `${known.slice(0, 10).join(', ').slice(0, 2000)}${known.length > 10 ? ' and others' : ''}`;
  throw new ToolFailed({
    cause: 'source-unusable',
    message: log.mask(
      `${posix.join(stack, stackFile)} generates no unit ${work.root.path}. ${list ? `Set \`path\` to one of ${list}.` : 'It has no units.'}`,
    ),
  });
}

/** Nearest first, until the unit exists. A committed copy of a generated unit may be out of date, so it is generated again. */
async function generateStacksAbove(job: Job, unit: string, generated: string[]): Promise<void> {
  const { source, log } = job;
  const above = foldersUp(unit).slice(1);
  if (above.some((folder) => generated.includes(folder)) && isUnit(join(source, unit))) return;
  const outside = above.filter((folder) => !folder.split('/').includes('.terragrunt-stack'));
  for (const folder of outside.filter(
    (other) => !generated.includes(other) && existsSync(join(source, other, stackFile)),
  )) {
    const mayOwn =
      outside.length < above.length ||
      optionalText(join(source, folder, stackFile)).includes('no_dot_terragrunt_stack');
    if (!mayOwn) continue;
    const end = await job.runIn(pathInSource(source, source, folder, 'folder'))({
      program: 'terragrunt',
      args: ['stack', 'generate'],
      environment: { ...terragruntEnvironment, TG_NO_FILTERS_FILE: 'true' },
      lines: log.append,
      mergesErrors: true,
    });
    if (!isSuccess(end)) throw callFailed(end, 'init-failed', `terragrunt stack generate in ${folder}`);
    generated.push(folder);
    if (isUnit(join(source, unit))) return;
  }
}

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
