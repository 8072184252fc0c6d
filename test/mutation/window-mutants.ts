import { replace, setValue } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

export const ignoreWindows = replace('window.binds', '$target ? $_ : $_', 'true');
export const trustAnyHotfix = replace('hotfix.eligible', '$_.allowed', 'true');
export const expireAtClosedWindow = replace('window.keeps-approval', 'Math.max($first, $_)', '$first');

/** Removed safeguards of release windows, hotfixes and votes on holds. */
export const windowMutants: readonly GateMutant[] = [
  { name: 'no window binds a run', edits: [ignoreWindows], breaks: 'P7', test: 'SEC-342' },
  { name: 'allow beats deny', edits: [replace('window.deny-wins', '$target && $_', 'true')], test: 'MUT-342' },
  {
    name: 'the approval check uses the windows from the time of planning',
    edits: [replace('window.current-policy', 'await $_', '({})')],
    breaks: 'P7',
    test: 'MUT-343',
  },
  {
    name: 'an unprotected environment ignores its windows',
    edits: [replace('window.unprotected', '$_ && $target', 'false')],
    test: 'MUT-344',
  },
  { name: 'an approval expires at a closed window', edits: [expireAtClosedWindow], test: 'MUT-345' },
  {
    name: 'a request outlives its withdrawn approval',
    edits: [replace('window.unapproved-expires', '$target ? $_ : $_', 'false')],
    test: 'MUT-346',
  },
  { name: 'a hotfix is not checked again', edits: [trustAnyHotfix], breaks: 'P7', test: 'SEC-344' },
  {
    name: 'a late hotfix comment covers a newer commit',
    edits: [setValue('hotfix.comment-time', 'Infinity')],
    test: 'SEC-346',
  },
  {
    name: 'an author’s vote lifts a hold',
    edits: [replace('hold.authors', '$_($_, $target)', '({ ...$$, own: [] })')],
    test: 'SEC-633',
  },
  {
    name: 'a vote lifts a later hold',
    edits: [replace('hold.vote-covers', '$_.covers', '() => true')],
    test: 'SEC-634',
  },
];
