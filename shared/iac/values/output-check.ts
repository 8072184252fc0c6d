import type { ToolWork } from '../../model/iac/tool-work.ts';
import { didYouMean } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';

/** The outputs that a stack declares, and those of them that its plan knows to be null. */
export interface OutputNames {
  readonly declared: readonly string[];
  readonly nulls: readonly string[];
}

export const nullOutputsMessage = (names: readonly string[]): string =>
  `Another line uses ${listed(names)}, which the stack leaves null. Give the output a value, or remove the reference.`;

/** Returns an error message if the line names an output that the stack lacks, or uses one that is null. */
export function findOutputError(
  { outputs }: Pick<ToolWork, 'outputs'>,
  { declared, nulls }: OutputNames,
): string | undefined {
  const unknown = outputs?.named.find((name) => !declared.includes(name));
  if (unknown !== undefined) {
    const known = declared.length === 0 ? 'none' : listed(declared, 'and', 20);
    return `\`outputs\` names ${quoted(unknown)}${didYouMean(unknown, declared)}, but the stack has no such output. It has ${known}.`;
  }
  const unset = nulls.filter((name) => outputs?.used.includes(name));
  return unset.length === 0 ? undefined : nullOutputsMessage(unset);
}
