import { type Edit, insertBefore, replace, setCondition, setValue, skip } from './edits.ts';

/** A removed dashboard safeguard that the interleaving tests must catch. */
export interface DashboardMutant {
  readonly name: string;
  readonly edits: readonly Edit[];
  /** The oracle must report one of these codes. */
  readonly codes: readonly string[];
}

export const dashboardMutants: readonly DashboardMutant[] = [
  {
    name: 'only the newest edit is read',
    edits: [insertBefore('dashboard.edit-history', '$0 = $0.slice(0, 2);')],
    codes: ['lost-request'],
  },
  {
    name: 'the body is overwritten without reading its edits',
    edits: [insertBefore('dashboard.edit-history', '$0 = [];')],
    codes: ['lost-request'],
  },
  {
    name: 'only the last of two requesters counts',
    edits: [replace('dashboard.all-requesters', '$target ? $_ : $_', 'false')],
    codes: ['lost-request'],
  },
  {
    name: 'Lockkeeper’s own edit counts as a user’s',
    edits: [replace('dashboard.ignore-own-edits', '$_.ours', 'false')],
    codes: ['lost-request', 'phantom-request'],
  },
  {
    name: 'requesters are not authorized',
    edits: [skip('dashboard.authorize'), setCondition('dashboard.reauthorize', 'true')],
    codes: ['unauthorized'],
  },
  {
    name: 'effects are not compared with the request',
    edits: [setValue('effects.compare', 'true')],
    codes: ['unapproved-effect'],
  },
  {
    name: 'every delivery of a request starts a run',
    edits: [
      replace('dashboard.process-once', '$request.state === $_', "$request.state !== 'refused'"),
      skip('dashboard.join-run'),
      replace('dashboard.reuse-run', '$_ || $target', 'false'),
      skip('dashboard.stale-request'),
    ],
    codes: ['duplicate-run'],
  },
  {
    name: 'a checkbox on an outdated page starts a run',
    edits: [skip('dashboard.late-request')],
    codes: ['late-request'],
  },
  {
    name: 'an older row replaces a newer one',
    edits: [setValue('dashboard.row-order', '() => false')],
    codes: ['row-regressed'],
  },
  {
    name: 'the dirty flag is cleared before the body is written',
    edits: [replace('dashboard.claim', '{ set: $_ }', "{ ...$$, remove: ['dirty', 'status', 'since'] }")],
    codes: ['stale-body', 'lost-request'],
  },
];
