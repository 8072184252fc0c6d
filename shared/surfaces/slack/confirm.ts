import { isDestructive, type PlannedDeed } from '../deeds.ts';
import { plain } from '../escape.ts';
import { count } from '../words.ts';
import { type Button, limits } from './block-kit.ts';

const longestName = 120;

/** The dialog shown before approving destructive changes. Lists as many resources as fit. */
export function confirmOf(planned: readonly PlannedDeed[]): Button['confirm'] {
  const lost = planned.filter(({ type }) => isDestructive(type));
  if (lost.length === 0) return undefined;
  const anew = lost.filter(({ type }) => type === 'replace').length;
  const verb = anew === 0 ? 'Deletes' : anew === lost.length ? 'Deletes and recreates without data:' : `Deletes (and recreates ${anew} without data):`;
  const end = ' This cannot be undone.';
  const named: string[] = [];
  let text = '';
  for (const { label } of lost) {
    named.push(plain(label, longestName));
    const left = lost.length - named.length;
    const next = `${verb} ${named.join(', ')}${left > 0 ? ` and ${left} more (see the check run)` : ''}.${end}`;
    if (text !== '' && next.length >= limits.confirmText) break;
    text = next;
  }
  return { title: `Delete ${count(lost.length, 'resource')}?`, text, yes: 'Approve', no: 'Cancel' };
}
