import type { CheckboxMarker } from '../../model/dashboard/checkbox.ts';
import { formatCheckboxMarker, parseCheckboxes } from '../../model/dashboard/marker.ts';
import type { IssueEdit } from '../../ports/code-host.ts';

export interface CheckboxEdit {
  readonly marker: CheckboxMarker;
  /** False if the user unchecked the checkbox. */
  readonly checked: boolean;
  readonly by: { readonly login: string; readonly type: string };
  readonly at: string;
}

/**
 * Derives who checked or unchecked each checkbox from the issue's edit history. A webhook payload can mix several users' edits; the history
 * attributes each one, even if Lockkeeper overwrote it. Unchecking cancels the earlier checks.
 * @param edits newest first; the oldest is only the baseline. An edit that follows a missing revision cannot be attributed.
 */
export function findCheckboxEdits(edits: readonly IssueEdit[]): CheckboxEdit[] {
  // mutation-point: dashboard.edit-history
  const done = new Map<string, CheckboxEdit[]>();
  const states = edits.toReversed();
  states.forEach(({ body, by, at }, index) => {
    const before = states[index - 1]?.body;
    // mutation-point: dashboard.ignore-own-edits
    if (body === null || by === null || by.ours || before === null || before === undefined) return;
    const was = new Map(parseCheckboxes(before).map(({ marker, checked }) => [formatCheckboxMarker(marker), checked]));
    for (const { marker, checked } of parseCheckboxes(body)) {
      const text = formatCheckboxMarker(marker);
      // A newly inserted checkbox is attributed to the editor. The caller validates its marker.
      if (checked === (was.get(text) ?? false)) continue;
      const one = { marker, checked, by: { login: by.login, type: by.type }, at };
      // mutation-point: dashboard.all-requesters
      done.set(text, checked ? [...(done.get(text) ?? []), one] : [one]);
    }
  });
  return [...done.values()].flat();
}
