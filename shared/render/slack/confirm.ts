import { plain } from '../text/escape.ts';
import { count } from '../text/labels.ts';
import { isDestructive, type PlannedChange } from '../text/planned-changes.ts';
import { type Button, limits } from './block-kit.ts';

const maxNameLength = 120;

/** The dialog shown before approving destructive changes. Lists as many resources as fit. */
export function confirmationDialog(planned: readonly PlannedChange[]): Button['confirm'] {
  const destructive = planned.filter(({ type }) => isDestructive(type));
  if (destructive.length === 0) return undefined;
  const replaced = destructive.filter(({ type }) => type === 'replace').length;
  const verb =
    replaced === 0 ? 'Deletes' : replaced === destructive.length ? 'Deletes and recreates without data:' : `Deletes (and recreates ${replaced} without data):`;
  const end = ' This cannot be undone.';
  const named: string[] = [];
  let text = '';
  for (const { label } of destructive) {
    named.push(plain(label, maxNameLength));
    const left = destructive.length - named.length;
    const next = `${verb} ${named.join(', ')}${left > 0 ? ` and ${left} more (see the check run)` : ''}.${end}`;
    if (text !== '' && next.length >= limits.confirmText) break;
    text = next;
  }
  return { title: `Delete ${count(destructive.length, 'resource')}?`, text, yes: 'Approve', no: 'Cancel' };
}
