import type { Tool } from '../model/iac/tool-work.ts';
import type { InCli, StackTool } from './definition/stack-tool.ts';
import { helm, kubectl } from './kubernetes/tools/tools.ts';
import { pulumi } from './pulumi/tool.ts';
import { terraform, terragrunt, tofu } from './terraform/tools.ts';

/** The description of each stack tool. The compiler demands a driver for each in `functions/tool-job/drivers.ts`. */
export const stackTools = { terraform, tofu, terragrunt, pulumi, helm, kubectl } satisfies Record<Tool, StackTool>;

export const allTools = (): StackTool[] => Object.values(stackTools);

/** The tool that an adapter's lines use by default. Undefined if they are not stacks. */
export const defaultToolOf = (adapter: string): StackTool | undefined =>
  allTools().find(({ op }) => op.adapter === adapter);

/** One tool for each op. */
export const defaultTools = (): StackTool[] => allTools().filter((tool) => defaultToolOf(tool.op.adapter) === tool);

/** Loads one part of every description. Tools of one op may share it, and it then counts once. */
export async function loadParts<Part>(partOf: (tool: StackTool) => InCli<Part>): Promise<Part[]> {
  return [...new Set(await Promise.all(allTools().flatMap((tool) => partOf(tool)?.() ?? [])))];
}

/** Undefined for a job that runs no stack tool, such as a command. */
export const findTool = (tool: string): StackTool | undefined => allTools().find(({ name }) => name === tool);

/** @throws Error for a tool that this version does not have. */
export function stackTool(name: Tool): StackTool {
  const tool = findTool(name);
  if (tool === undefined) throw new Error(`There is no stack tool ${name}.`);
  return tool;
}
