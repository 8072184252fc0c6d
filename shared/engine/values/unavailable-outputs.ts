import type { Problem } from '../../errors/error.ts';
import { declaredOutputs } from '../../model/op/declared-outputs.ts';
import type { Op } from '../../model/op/op.ts';
import type { OutputReasons, Outputs } from '../../model/op/resource.ts';
import type { LineResult } from '../../model/run/lines/line-result.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';
import { hasConsumers } from './outputs.ts';

const unexplained: OutputReasons[string] = {
  message: 'The provider did not return it.',
  hint: 'Check the resource at the provider, and that the credential may read this value.',
};

/** Lists the immediate outputs that a finished line lacks. No event will bring them, so a line that needs one must not wait. */
export function unavailableOutputs(
  op: Op,
  line: LineSpec,
  outputs: Outputs,
  reasons: OutputReasons = {},
): Pick<LineResult, 'unavailable'> {
  if (!hasConsumers(line)) return {};
  const problems: [string, Problem][] = [];
  for (const [name, { available, once }] of Object.entries(declaredOutputs(op, line.params))) {
    if (available !== 'immediate' || once || Object.hasOwn(outputs, name)) continue;
    const { message: why, hint } = { ...unexplained, ...reasons[name] };
    const reference = `${line.id}.${name}`;
    const message = `Output ${reference} has no value. ${why}`;
    problems.push([name, { code: 'OUTPUT_UNAVAILABLE', message, ...(hint && { hint }), details: { reference } }]);
  }
  return problems.length === 0 ? {} : { unavailable: Object.fromEntries(problems) };
}
