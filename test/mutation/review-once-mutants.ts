import { replace, setCondition, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

const anyTerms = setValue('once.same-terms', 'candidates');
const anyRevision = setValue('once.revision', 'true');
const noRejections = setValue('once.rejection', '[]');

/** Removed safeguards of `approve_on_pull_request`. Those named `model:` are caught by the search over all orders. */
export const reviewOnceMutants: readonly GateMutant[] = [
  { name: 'an approval carries over to any plan', edits: [anyTerms], breaks: 'I7', test: 'SEC-361' },
  { name: 'model: an approval carries over to any plan', edits: [anyTerms], breaks: 'I7', test: 'MUT-368' },
  { name: 'terms leave out a line’s definition', edits: [setValue('once.definition', "''")], test: 'SEC-368' },
  { name: 'terms leave out the tree', edits: [setValue('once.tree', 'false')], breaks: 'I7', test: 'SEC-362' },
  {
    name: 'an incomplete preview can be approved',
    edits: [replace('once.incomplete', '$_.length === 0', 'true')],
    test: 'SEC-366',
  },
  {
    name: 'a preview with unknown outputs has a green check',
    edits: [skip('preview.incomplete-check')],
    test: 'MUT-7170',
  },
  {
    name: 'a preview’s approval covers any later stage',
    edits: [setValue('stage.same-effects', '() => true')],
    breaks: 'I7',
    test: 'SEC-7171',
  },
  {
    name: 'a preview’s approval outlives a stale plan',
    edits: [setCondition('stage.only-after-wait', '!last')],
    breaks: 'I12',
    test: 'MUT-7172',
  },
  { name: 'a later stage repeats a change', edits: [setValue('stage.used-once', 'false')], test: 'MUT-7173' },
  { name: 'a release plans with assumed outputs', edits: [skip('upstream.release-waits')], test: 'MUT-7174' },
  { name: 'a job saves a plan with assumed outputs', edits: [skip('upstream.never-saved')], test: 'SEC-7175' },
  { name: 'a force push keeps the approval', edits: [anyRevision], test: 'SEC-363' },
  { name: 'model: a force push keeps the approval', edits: [anyRevision], test: 'MUT-367' },
  {
    name: 'a squash clears a pull request’s author',
    edits: [setValue('once.authors', 'others($0.own)')],
    test: 'SEC-364',
  },
  {
    name: 'the merger approves the preview afterwards',
    edits: [setCondition('once.before-merge', 'false')],
    test: 'MUT-361',
  },
  { name: 'a rejection stays behind', edits: [noRejections], breaks: 'P7', test: 'SEC-367' },
  { name: 'model: a rejection stays behind', edits: [noRejections], breaks: 'P7', test: 'MUT-366' },
  { name: 'a copy outlives its withdrawn approval', edits: [skip('once.follow-source')], test: 'MUT-362' },
  { name: 'every release takes a preview’s approvals', edits: [setValue('once.taken', 'false')], test: 'MUT-363' },
  { name: 'carrying renews an approval', edits: [setValue('once.lifetime', 'request')], test: 'SEC-365' },
  { name: 'an expired approval carries over', edits: [setValue('once.expired', 'undefined')], test: 'MUT-364' },
  {
    name: 'an unapproved plan hides changes',
    edits: [replace('once.difference', "$_ === 'approve'", 'true')],
    test: 'MUT-365',
  },
  {
    name: 'a request that shows only a difference hides a loss of data',
    edits: [
      replace(
        'view.whole-forecast',
        '$_($target, $_)',
        '({ ...$$, lines: $$.approvalRequest?.difference ? [] : $$.lines })',
      ),
    ],
    test: 'MUT-1120',
  },
];
