import { codedError } from '../../../errors/error.ts';
import { valueAt } from '../../../json/pointer.ts';
import { FailedCheck } from '../../../model/op/failed-check.ts';
import type { Outputs } from '../../../model/op/resource.ts';
import type { ResolvedParams } from '../../../model/op/value.ts';
import { asScalar, entriesAt, sameJson, textAt, toJsonValue } from '../../../plan/params/value-tree.ts';
import { isRoundedAt, outputProblem } from '../rounded.ts';

/** Outputs are stored in the line's ledger item. */
const maxOutputBytes = 8192;

/**
 * Checks `expect` and returns the outputs. Errors name fields but never values, because a response may contain secrets.
 * @throws FailedCheck
 */
export function readResponse(given: ResolvedParams, response: unknown): Outputs {
  const result = valueAt(response, textAt(given, 'request', 'graphql', 'data_path') ?? '');
  const fields = entriesAt(given, 'outputs').map(([name]) => [name, textAt(given, 'outputs', name) ?? ''] as const);
  const present = fields.flatMap(([name, field]) => {
    const found = valueAt(result, field);
    return found === undefined || found === null || isRoundedAt(result, field)
      ? []
      : [[name, asScalar(found)] as const];
  });
  const fits = Buffer.byteLength(JSON.stringify(present)) <= maxOutputBytes;
  const outputs = Object.fromEntries(present);
  const rejected = (problem: string): FailedCheck =>
    new FailedCheck(
      codedError(
        'PROVIDER_RESPONSE',
        `The request was sent, but its response ${problem}. The next apply sends it again.`,
        'Look up the result at the provider, and correct the cause there or in the line.',
      ),
      fits ? outputs : {},
    );
  for (const [field, wanted] of entriesAt(given, 'expect')) {
    const found = valueAt(result, field);
    if (!sameJson(found, toJsonValue(wanted, `expect.${field}`)))
      throw rejected(
        `does not match \`expect\`: \`${field}\` ${found === undefined ? 'is missing' : 'has another value'}`,
      );
  }
  for (const [field, choices] of entriesAt(given, 'expect_one_of')) {
    const accepted = [toJsonValue(choices, `expect_one_of.${field}`)].flat();
    if (!accepted.some((one) => sameJson(valueAt(result, field), one)))
      throw rejected(`has none of ${JSON.stringify(accepted)} at \`${field}\``);
  }
  for (const [name, field] of fields)
    if (!Object.hasOwn(outputs, name)) throw rejected(outputProblem(name, field, result));
  if (!fits) throw rejected(`gives more than ${maxOutputBytes} bytes of outputs`);
  return outputs;
}
