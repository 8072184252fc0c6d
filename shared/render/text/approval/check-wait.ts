/** Describes a wait for checks. Some names come from CI, so escape the text for display. */

import { type CheckWait, checkStates, type UnmetCheck } from '../../../model/run/check-wait.ts';
import { listed, quoted } from '../../../text/quoted.ts';
import { formatUtc } from '../../../time/timestamps.ts';

/** For example "`test` failed; `image` from `github-actions` has not started". */
export const unmetText = (unmet: readonly UnmetCheck[]): string =>
  unmet
    .map((check) => `${quoted(check.name)}${check.app ? ` from ${quoted(check.app)}` : ''} ${stateText(check)}`)
    .join('; ');

function stateText({ state, running, after }: UnmetCheck): string {
  if (running) return `has no final result while CI is running${running.length > 0 ? ` ${listed(running)}` : ''}`;
  return after ? `was skipped after ${listed(after, 'and')} did not pass` : checkStates[state].text;
}

/** A sentence to append to another, or nothing. */
export const foundText = ({ found = [] }: Pick<CheckWait, 'found'>): string =>
  found.length > 0 ? ` Checks found: ${listed(found)}.` : '';

export const checkWaitTitle = ({ unmet }: CheckWait): string =>
  `Waiting for checks: ${[...new Set(unmet.map(({ name }) => name))].join(', ')}`;

/** The title, with what may explain a long wait. */
export function checkWaitProgress(wait: CheckWait): string {
  const running = [...new Set(wait.unmet.flatMap((check) => check.running ?? []))];
  const [label, names] = wait.found?.length ? ['found', wait.found] : ['CI is running', running];
  return `${checkWaitTitle(wait)}${names.length > 0 ? ` (${label}: ${names.join(', ')})` : ''}`;
}

export const checkWaitText = (wait: CheckWait): string =>
  `Waits for checks: ${unmetText(wait.unmet)}.${foundText(wait)} The wait times out at ${formatUtc(wait.until)}.`;
