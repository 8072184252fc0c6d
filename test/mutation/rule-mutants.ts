import { insertBefore, replace, setValue, skip } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** Removed safeguards of rule matching. */
export const ruleMutants: readonly GateMutant[] = [
  { name: 'a replacement is no deletion', edits: [skip('rules.replace-deletes')], test: 'SEC-348' },
  { name: 'a path rule misses a whole resource', edits: [skip('rules.whole-resource')], test: 'SEC-349' },
  {
    name: 'one allowed path covers the others',
    edits: [insertBefore('rules.every-path', 'paths = paths.slice(0, 1);')],
    test: 'SEC-350',
  },
  { name: 'an allow rule follows its line id', edits: [skip('rules.binding')], breaks: 'I7', test: 'SEC-351' },
  { name: 'an allow rule needs no opt-in', edits: [setValue('rules.opt-in', '[]')], breaks: 'I7', test: 'SEC-352' },
  {
    name: 'a renamed line counts as the writer of its resources',
    edits: [replace('rules.written-by-line', '$_ && $_', 'true')],
    breaks: 'I7',
    test: 'SEC-353',
  },
  { name: 'references are not compared', edits: [setValue('rules.references', '[]')], breaks: 'I7', test: 'SEC-354' },
  { name: 'an allow rule needs no merge', edits: [setValue('rules.merged', 'false')], breaks: 'I7', test: 'SEC-377' },
  {
    name: 'an allow rule undoes a rejection',
    edits: [setValue('rules.after-rejection', 'undefined')],
    breaks: 'I7',
    test: 'SEC-378',
  },
  { name: 'allow beats deny and review', edits: [setValue('rules.strictest', '[]')], breaks: 'I7', test: 'MUT-348' },
  { name: 'an allow rule covers unknown values', edits: [skip('rules.unknown')], test: 'MUT-349' },
  { name: 'a line without a plan needs no review', edits: [setValue('rules.unplanned', 'undefined')], test: 'MUT-350' },
];
