import { canonicalJson } from '../../json/canonical-json.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { LiveResource, ResourceChange } from '../../model/op/resource.ts';
import type { LineSpec } from '../../model/run/lines/line-spec.ts';

/** A destroy reads only the ledger, so a new `destroy: keep`, delete request, credential or recipe must be recorded even if the resource is unchanged. */
export function hasOutdatedSettings(
  entry: Entry,
  { recipe, provider }: LineSpec,
  { recall }: LiveResource,
  { unread = [] }: ResourceChange,
): boolean {
  if (recall === undefined) return false;
  if (unread.length > 0 && !entry.sent) return true;
  return (
    canonicalJson([entry.recall ?? null, entry.recipe ?? null, entry.provider]) !==
    canonicalJson([recall, recipe ?? null, provider])
  );
}
