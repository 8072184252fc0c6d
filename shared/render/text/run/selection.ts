import type { ReportedSelection } from '../../../model/run/purpose/selection.ts';
import { plain } from '../escape.ts';

const maxLeftOut = 10;

/**
 * Says what a partial run covers, one sentence for each flag. Empty for a run of the whole plan.
 * @param quote escapes a line id or an address for the reader's surface.
 */
export function selectionTexts(
  selection: ReportedSelection | undefined,
  quote: (text: string) => string = plain,
): string[] {
  if (!selection) return [];
  const { only, target, replace, leftOut } = selection;
  const list = (names: readonly string[], all = names.length): string =>
    `${names.map((name) => quote(name)).join(', ')}${all > names.length ? ` and ${all - names.length} more` : ''}`;
  return [
    `Partial release: only ${list(only)} and what ${only.length === 1 ? 'it depends' : 'they depend'} on.`,
    ...(target ? [`Targets: ${list(target)}. Other changes of this stack are left out.`] : []),
    ...(replace ? [`Replaces on request: ${list(replace)}.`] : []),
    ...(leftOut?.count ? [`Left out: ${list(leftOut.lines.slice(0, maxLeftOut), leftOut.count)}.`] : []),
  ];
}
