import { fullMemory, memoryCapName } from '../../../../infra/constructs/settings.ts';
import { sourceLimitsFor } from '../../../../shared/iac/checkout/source-size.ts';
import { formatSize } from '../../../../shared/input/limits.ts';
import type { Remedies } from '../../backends/remote/remedies.ts';
import { type Finding, warning } from '../report.ts';

/** In MB. A CloudFormation stack without the parameter has its default. */
export const memoryCapOf = (parameters: Readonly<Record<string, string>>): number =>
  Number(parameters[memoryCapName] ?? fullMemory);

export const requestMemory = `Service Quotas does not list this cap: ask AWS Support to raise Lambda’s “Function memory allocation” to at least ${fullMemory} MB.`;

/** Says what an installation with smaller functions cannot do. Empty at the full size. */
export function memoryFindings(parameters: Readonly<Record<string, string>>, remedies: Remedies): Finding[] {
  const cap = memoryCapOf(parameters);
  if (cap >= fullMemory) return [];
  const { packed, unpacked, files } = sourceLimitsFor(cap);
  const repositories = `stacks and commands need a repository of at most ${formatSize(packed)} packed, ${formatSize(unpacked)} unpacked and ${files} files`;
  return [
    warning(
      'memory',
      `functions have at most ${cap} MB: they are slower, a very large plan can run out of memory, and ${repositories}`,
      requestMemory,
      'Then restore the full size.',
      ...remedies.setMemory(fullMemory),
      'See docs/reference/limits.md#lambda-memory.',
    ),
  ];
}
