import { formatAttributePath } from '../../../json/attribute-path.ts';
import type { SetApart } from '../../format/record.ts';
import { byKey } from '../parsing/disclose.ts';
import { isRevisionMark } from './aws-computed.ts';
import type { WhyLeftAlone } from './left-alone.ts';
import { isCollectionOfParts } from './parts.ts';
import type { RefreshResult } from './refreshed.ts';

/** Sets apart the edits that the configuration ignores, and drops those that it has adopted. */
export function withoutEditsLeftAlone(
  { address, type }: { readonly address: string; readonly type: string },
  { edits, setApart }: RefreshResult,
  why: WhyLeftAlone,
): RefreshResult {
  const all = edits
    .flatMap((edit) => (isCollectionOfParts(type, edit.segments[0]) ? [edit] : byKey(edit)))
    .map((edit) => ({ edit, path: formatAttributePath(edit.segments), verdict: why(address, edit.segments) }));
  const ignored = all
    .filter(({ verdict }) => verdict === 'ignored')
    .map(({ path }): SetApart => ({ path, reason: 'ignored', by: 'configuration' }));
  const left = all.filter(({ verdict }) => verdict !== 'ignored' && verdict !== 'adopted');
  const isExplained = left.length < all.length && left.every(({ path }) => isRevisionMark(type, path));
  const counters = isExplained ? left.map(({ path }): SetApart => ({ path, reason: 'computed' })) : [];
  return { edits: isExplained ? [] : left.map(({ edit }) => edit), setApart: [...setApart, ...ignored, ...counters] };
}
