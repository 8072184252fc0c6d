/** How every approval channel says that a plan undoes outside edits. Names are code spans, as in messages, and the caller must escape the texts. */
import type { Overwrite } from '../../../model/approval/differences.ts';
import { count, formatUtc } from '../labels.ts';

export const overwritesTitle = (total: number): string =>
  `Overwrites ${count(total, 'change')} made outside Lockkeeper`;

const [maxPaths, maxNameLength] = [3, 100];

const span = (name: string): string => `\`${name.replaceAll('`', '’')}\``;

export function overwriteText({ line, label, kind, action, paths, scannedAt, rechecked }: Overwrite): string {
  // An address has the resource's name at its end.
  const name = label.length > maxNameLength ? `…${label.slice(-maxNameLength).toWellFormed()}` : label;
  const subject = `${span(name)} (line ${span(line)})`;
  const source = scannedAt === undefined ? '' : ` Found by the scan of ${formatUtc(scannedAt)}.`;
  if (kind === 'missing') {
    const result = action === 'create' || action === 'replace' ? 'is created again' : 'the plan still updates it';
    return `${subject} was deleted outside Lockkeeper, and ${result}.${source}`;
  }
  const more = paths.length > maxPaths ? ` and ${paths.length - maxPaths} more` : '';
  const where = paths.length === 0 ? '' : `: ${paths.slice(0, maxPaths).map(span).join(', ')}${more}`;
  const overwritten =
    rechecked && action === 'update' ? 'the update can overwrite the edit' : 'the edit is overwritten';
  const result = action === 'delete' ? 'is deleted with the edit' : overwritten;
  return `${subject} was edited outside Lockkeeper, and ${result}${where}.${source}`;
}
