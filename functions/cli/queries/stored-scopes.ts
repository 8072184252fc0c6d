import { orUndefined } from '../../../shared/errors/error.ts';
import type { Objects, ObjectVersion, VersionPage } from '../../../shared/ports/objects.ts';
import type { ScopeAddress } from '../../../shared/table/keys.ts';

/** A scope's folder under `receipts/`, with its versions by key and then newest first. */
export interface StoredScope {
  readonly path: string;
  readonly versions: readonly ObjectVersion[];
}

/**
 * Lists the bucket page by page. Unlike the table and the policy, it still has every plan and scope that ever had a
 * receipt.
 */
export async function* storedScopes(objects: Objects, repository: string): AsyncGenerator<StoredScope> {
  let scope: { path: string; versions: ObjectVersion[] } | undefined;
  let page: VersionPage | undefined;
  do {
    page = await objects.list(`receipts/${encodeURIComponent(repository)}/`, page?.next);
    // The S3 console stores an empty object for each folder that it creates.
    for (const version of page.versions.filter(({ key }) => !key.endsWith('/'))) {
      const path = pathOfKey(version.key);
      if (scope && scope.path !== path) yield scope;
      if (scope?.path !== path) scope = { path, versions: [] };
      scope.versions.push(version);
    }
  } while (page.next);
  if (scope) yield scope;
}

export const pathOfKey = (key: string): string => key.split('/').slice(1, 5).join('/');

export function addressOfPath(path: string): ScopeAddress {
  const [repository = '', plan = '', environment = '', scope = ''] = path
    .split('/')
    .map((part) => orUndefined(() => decodeURIComponent(part)) ?? part);
  return { repository, plan, environment, scope };
}
