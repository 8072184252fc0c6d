import { isPlainMap } from '../../json/json-value.ts';
import type { Params, PlanPath } from '../../model/config/plan.ts';
import { valueAt } from '../../yaml/shape-problems.ts';
import type { Violation } from '../placeholder-rules.ts';
import { validateValues } from '../value-rules.ts';

const membersAt = (params: Params, path: string): [string, unknown][] => {
  const found = valueAt(params, path.split('.'));
  return isPlainMap(found) ? Object.entries(found) : [];
};

/** An HTTP line that sets a variable has its name among the identifying values, and its value in a field such as `value`. Checks them as a pair. */
export function literalVariableSecret(params: Params, path: PlanPath): Violation | undefined {
  const inPaths = ['read.path', 'read.graphql.data_path'].map((at) =>
    String(valueAt(params, at.split('.')))
      .split('/')
      .at(-1),
  );
  const item = isPlainMap(params['item']) ? valueAt(params, ['item', String(params['key_field'])]) : params['item'];
  const identifying = ['vars', 'find.match', 'read.graphql.variables'].flatMap((at) =>
    membersAt(params, at).map(([, value]) => value),
  );
  const names = [...identifying, ...inPaths, item].filter(
    (name): name is string => typeof name === 'string' && /^\w+$/.test(name),
  );
  const members = [
    ...Object.entries(params),
    ...['fields', 'item', 'create.body', 'create.graphql.variables'].flatMap((at) => membersAt(params, at)),
  ];
  const values = members.filter(
    ([field, value]) => /value$/i.test(field) && typeof value !== 'object' && !String(value).startsWith('{fields.'),
  );
  const pairs = names.flatMap((name) => values.flatMap(([, value]) => validateValues({ [name]: value }, path, 'line')));
  return pairs.find(({ code }) => code === 'SECRET_LITERAL');
}
