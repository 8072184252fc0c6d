import { dropCondition, type Edit, insertBefore, replace, setCondition, setValue, skip } from './edits.ts';

/** The dashboard with one of its safeguards taken out, and what the interleavings of `test/weave` say of it. */
export interface WeaveMutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  readonly says: RegExp;
  /** The first seed that is played: a few before the one that finds it, where that is a late one. */
  readonly from?: number;
}

export const weaveMutants: readonly WeaveMutant[] = [
  {
    name: 'only the newest edit is looked at',
    edits: [insertBefore('dashboard.edit-history', '$0 = $0.slice(0, 2);')],
    says: /a tick is lost/,
  },
  {
    name: 'the body is written without a look at what stands there',
    edits: [insertBefore('dashboard.edit-history', '$0 = [];')],
    says: /a tick is lost/,
  },
  {
    name: 'of two people’s ticks the last one counts',
    edits: [replace('dashboard.all-requesters', '$target ? $_ : $_', 'false')],
    says: /a tick is lost/,
  },
  {
    name: 'our own edit is read as a person’s',
    edits: [replace('dashboard.ignore-own-edits', '$_.ours', 'false')],
    says: /a tick is lost|nobody's tick/,
  },
  {
    name: 'whoever ticks may',
    edits: [skip('dashboard.authorize'), setCondition('dashboard.reauthorize', 'true')],
    says: /had no say/,
  },
  {
    name: 'what is done is not held against what was ticked',
    edits: [setValue('effects.compare', 'true')],
    says: /not among what was (ticked|decided) \(I7\)/,
  },
  {
    name: 'a tick starts a run whenever it is told of',
    edits: [
      replace('dashboard.process-once', '$request.state === $_', "$request.state !== 'refused'"),
      skip('dashboard.join-run'),
      replace('dashboard.reuse-run', '$_ || $target', 'false'),
      skip('dashboard.stale-request'),
    ],
    says: /started twice/,
  },
  {
    name: 'a box of an older page starts a run',
    edits: [skip('dashboard.late-request')],
    says: /had been answered/,
    from: 250,
  },
  {
    name: 'an older fact takes a newer one’s place',
    edits: [setValue('dashboard.row-order', '() => false')],
    says: /an older fact/,
  },
  {
    name: 'the mark is taken away before the body is written',
    edits: [replace('dashboard.claim', '{ set: $_ }', "{ ...$$, remove: ['dirty', 'status', 'since'] }")],
    says: /the body: it is not what the table says|a tick is lost/,
  },
  {
    name: 'the mark is taken away although something was marked meanwhile',
    edits: [dropCondition('dashboard.clear-dirty', 'dirty')],
    says: /the body: it is not what the table says|a tick is lost/,
    from: 385,
  },
];
