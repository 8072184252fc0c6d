import { LockkeeperError } from '../../errors/error.ts';

/**
 * Builds a request path, escaping each value so that an id cannot address another resource.
 * @example path`/projects/${project}/branches/${branch}`
 * @throws LockkeeperError PROVIDER_INVALID if a value is empty, `.` or `..`, which could make a DELETE target the whole collection.
 */
export function path(fixed: TemplateStringsArray, ...parts: readonly string[]): string {
  return fixed.reduce((built, text, index) => built + segment(parts[index - 1] ?? '') + text);
}

function segment(part: string): string {
  if (part === '' || part === '.' || part === '..') {
    throw new LockkeeperError({
      code: 'PROVIDER_INVALID',
      message: `Cannot build the request path: an id is ${part === '' ? 'empty' : `\`${part}\``}.`,
    });
  }
  return encodeURIComponent(part);
}
