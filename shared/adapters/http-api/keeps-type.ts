import type { UnquotedParam } from '../../model/op/op.ts';
import { valueAt } from '../../yaml/shape-problems.ts';

/** Whether a parameter is sent as JSON or compared with a JSON response. Path variables, form bodies, map keys and delimited items are text. */
export function keepsType({ path, value, line, block }: UnquotedParam): boolean {
  const [first, second] = path;
  if (first === 'vars' || ((first === 'request' || first === 'undo') && second === 'headers')) return false;
  if (first === 'item') return (valueAt(line, ['shape']) ?? 'array') === 'array';
  const inBody =
    first === 'body' ||
    (['create', 'update', 'delete', 'request', 'undo'].includes(String(first)) && second === 'body');
  const api = valueAt(line, ['api']);
  const isForm =
    typeof api === 'string' &&
    (valueAt(line, ['provider', 'encoding']) ?? valueAt(block, [api, 'encoding'])) === 'form';
  return !(inBody && typeof value === 'number' && isForm);
}
