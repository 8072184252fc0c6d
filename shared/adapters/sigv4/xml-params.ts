import { isKeep, type Params } from '../../model/config/plan.ts';
import { invalidParam } from '../../plan/params/param.ts';
import { valueAt } from '../../yaml/shape-problems.ts';

/** An XML response has only text, so a number or boolean would never match what was written. @throws LockkeeperError */
export function requireTextForXml(params: Params): void {
  if (!['create', 'update', 'parent'].some((name) => valueAt(params, [name, 'content_type']) === 'application/xml'))
    return;
  const [first] = ['item', 'fields', 'find.match'].flatMap((path) =>
    typedPaths(valueAt(params, path.split('.')), path),
  );
  if (first) throw invalidParam(first, 'must be text, because AWS returns it in XML. Put it in quotes.');
}

function typedPaths(value: unknown, path: string): string[] {
  if (typeof value === 'number' || typeof value === 'boolean') return [path];
  if (typeof value !== 'object' || value === null || isKeep(value)) return [];
  return Object.entries(value).flatMap(([key, item]) => typedPaths(item, `${path}.${key}`));
}
