import type { SimRequest, SimResponse } from '../../../infra/simulator/kit/message.ts';

/** Spec violations of a request or response, or `unchecked` if the spec does not cover it. */
export type Validation = readonly string[] | 'unchecked';

/** Validates traffic against one provider's spec. */
export interface SpecValidator {
  request(request: SimRequest): Validation;
  answer(request: SimRequest, answer: SimResponse): Validation;
}

/** The matched operation and its path parameters. */
export interface Place<T> {
  readonly operation: T;
  readonly parameters: Readonly<Record<string, string>>;
}

/** Finds the operation by method and path, preferring the most specific match. */
export function placeOf<T>(
  operations: readonly { readonly method: string; readonly path: string; readonly operation: T }[],
  request: SimRequest,
): Place<T> | undefined {
  const fitting = operations
    .filter(({ method }) => method === request.method)
    .map(({ path, operation }) => ({
      operation,
      fixed: path.replaceAll(/\{\w+\}/g, '').length,
      parameters: match(path, request.path),
    }))
    .filter((one): one is typeof one & { parameters: Record<string, string> } => one.parameters !== undefined);
  return fitting.toSorted((a, b) => b.fixed - a.fixed)[0];
}

/** GitHub parameters that may contain slashes, which OpenAPI cannot express. */
const withSlashes = ['path', 'ref', 'basehead', 'branch'];
/** What follows a commit's hash is another route. */
const anyPath = '(?![0-9a-f]{40}/).+';

function match(template: string, path: string): Record<string, string> | undefined {
  const source = template
    .replaceAll(/[.+^$()|[\]\\]/g, '\\$&')
    .replaceAll(/\{(\w+)\}/g, (_, name: string) => `(?<${name}>${withSlashes.includes(name) ? anyPath : '[^/]+'})`);
  const groups = new RegExp(`^${source}$`).exec(path);
  return groups === null
    ? undefined
    : Object.fromEntries(Object.entries(groups.groups ?? {}).map(([name, text]) => [name, decodeURIComponent(text)]));
}
