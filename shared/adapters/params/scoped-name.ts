import { sha256 } from '../../json/sha256.ts';
import type { ReleaseContext } from '../../model/config/plan.ts';

const maxLength = 63;

/** `lockkeeper-<environment>-<scope>` in lower case and dashes. A name that had to be altered gets a hash, so that two scopes never share one. */
export function scopedName({ environment, scope }: ReleaseContext): string {
  const exact = `lockkeeper-${environment}-${scope}`;
  const dashed = exact
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .replace(/-$/, '');
  return dashed === exact && exact.length <= maxLength
    ? exact
    : `${dashed.slice(0, maxLength - 9).replace(/-$/, '')}-${sha256(exact).slice(0, 8)}`;
}
