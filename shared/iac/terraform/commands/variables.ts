/** How a line's variables reach Terraform and OpenTofu. */

import { parseEmbeddedJson } from '../../../drift/format/masking.ts';
import { parseExact } from '../../../json/exact-json.ts';
import type { Tool, ToolWork } from '../../../model/iac/tool-work.ts';
import { isAtLeast } from '../../values/version.ts';
import type { Declarations } from '../configuration/declarations.ts';

/**
 * The content of the line's `.tfvars.json` file. Lists and maps travel as JSON text and are decoded here, unless the root expects that text:
 * it declares a `string`, or leaves the type open and calls `jsondecode` itself.
 */
export function variableValues(
  { variables, structured = {} }: Pick<ToolWork, 'variables' | 'structured'>,
  declared: Declarations,
): Record<string, unknown> {
  function decodes(name: string): boolean {
    const type = declared.variables.get(name)?.type ?? 'any';
    if (type === 'any') return Object.hasOwn(structured, name) && !declared.decoded.has(name);
    return ['list', 'set', 'tuple', 'map', 'object'].includes(type);
  }
  function converted(name: string, value: unknown): unknown {
    // YAML has hexadecimal and octal numbers; the tool does not.
    if (declared.variables.get(name)?.type === 'number' && /^0(x[\da-fA-F]+|o[0-7]+)$/.test(String(value)))
      return BigInt(String(value)).toString();
    return decodes(name) && parseEmbeddedJson(String(value)) !== undefined ? parseExact(String(value)) : value;
  }
  return Object.fromEntries(Object.entries(variables).map(([name, value]) => [name, converted(name, value)]));
}

/** Adds `-var-file` to a command other than `plan` and `apply` if this version evaluates variables there: in backends, module sources or encryption. */
export function withEarlyVariables(
  args: readonly string[],
  files: readonly string[],
  tool: Tool,
  version: string,
): readonly string[] {
  const [since, commands] =
    tool === 'tofu' ? ['1.8.0', ['init', 'show', 'state', 'workspace']] : ['1.15.0', ['init', 'show', 'state']];
  return isAtLeast(version, since) && commands.includes(args[0] ?? '') ? withVarFiles(args, files) : args;
}

/** Flags go after the subcommand and before positional arguments. */
export const withVarFiles = (args: readonly string[], files: readonly string[]): string[] =>
  args.toSpliced(
    args[0] === 'state' || args[0] === 'workspace' ? 2 : 1,
    0,
    ...files.map((file) => `-var-file=${file}`),
  );
