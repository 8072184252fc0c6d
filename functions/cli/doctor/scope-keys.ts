import { codes } from '../../../shared/errors/codes.ts';
import type { Table } from '../../../shared/ports/table.ts';
import { count } from '../../../shared/render/text/labels.ts';
import { isAccountedFor, type Keys, keyUses } from '../../../shared/secrets/key-ring.ts';
import { keysOfScope, listScopes } from '../../../shared/store/keys/key-use.ts';
import { inBatches } from '../../../shared/table/write.ts';
import { type Finding, failure } from './report.ts';

/** After a copy, scopes need previous keys that the state's own record does not name. @param holder what holds the keys. */
export async function checkScopeKeys(table: Table, repository: string, keys: Keys, holder: string): Promise<Finding[]> {
  const stopped = await inBatches(await listScopes(table, [repository]), async (at) => {
    const needed = await keysOfScope(table, at);
    const isKnown = keyUses.every((use) => needed[use].every((id) => isAccountedFor(keys[use], id)));
    return isKnown ? [] : [`${at.environment} (${at.scope})`];
  });
  const [first, ...more] = new Set(stopped.flat());
  if (first === undefined) return [];
  const others = more.length > 0 ? ` and ${count(more.length, 'other scope')}` : '';
  const says = `runs in ${first}${others} would stop, because ${holder} lacks a key that they need`;
  return [failure('state key', says, ...codes.KEY_CHANGED.advice)];
}
