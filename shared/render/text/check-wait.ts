/** Describes a wait for checks. Names come from the policy, never from CI. Escape the text for display. */

import { type CheckWait, checkStates, type UnmetCheck } from '../../model/run/check-wait.ts';
import { quoted } from '../../text/quoted.ts';
import { formatUtc } from '../../time/timestamps.ts';

/** For example "`test` failed; `image` from `github-actions` has not started". */
export const unmetText = (unmet: readonly UnmetCheck[]): string =>
  unmet
    .map(({ name, app, state }) => `${quoted(name)}${app ? ` from ${quoted(app)}` : ''} ${checkStates[state].text}`)
    .join('; ');

export const checkWaitTitle = ({ unmet }: CheckWait): string =>
  `Waiting for checks: ${[...new Set(unmet.map(({ name }) => name))].join(', ')}`;

export const checkWaitText = ({ unmet, until }: CheckWait): string =>
  `Waits for checks: ${unmetText(unmet)}. The wait times out at ${formatUtc(until)}.`;
