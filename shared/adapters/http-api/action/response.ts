import { badResponse, type LockkeeperError } from '../../../errors/error.ts';
import type { Outputs } from '../../../model/op/resource.ts';
import type { ResolvedParams } from '../../../model/op/value.ts';
import { asScalar, entriesAt, sameJson, textAt, toJsonValue } from '../../params/value-tree.ts';
import { valueAt } from '../pointer.ts';

/** Outputs are stored in the line's ledger item. */
const maxOutputBytes = 8192;

/** Checks `expect` and returns the outputs. Errors name fields but never values, because a response may contain secrets. */
export function readResponse(given: ResolvedParams, response: unknown): Outputs {
  const result = valueAt(response, textAt(given, 'request', 'graphql', 'data_path') ?? '');
  for (const [field, wanted] of entriesAt(given, 'expect')) {
    const found = valueAt(result, field);
    if (!sameJson(found, toJsonValue(wanted, `expect.${field}`)))
      throw rejected(
        `does not match \`expect\`: \`${field}\` ${found === undefined ? 'is missing' : 'has another value'}`,
      );
  }
  const outputs = entriesAt(given, 'outputs').map(([name]) => {
    const field = textAt(given, 'outputs', name) ?? '';
    const found = valueAt(result, field);
    if (found === undefined || found === null)
      throw rejected(`has no value at \`${field}\` for the output \`${name}\``);
    return [name, asScalar(found)] as const;
  });
  if (Buffer.byteLength(JSON.stringify(outputs)) > maxOutputBytes)
    throw rejected(`gives more than ${maxOutputBytes} bytes of outputs`);
  return Object.fromEntries(outputs);
}

const rejected = (problem: string): LockkeeperError =>
  badResponse(`The request was sent, but its response ${problem}. The next apply sends it again.`);
