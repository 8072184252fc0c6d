import { count } from '../text/labels.ts';
import { type HeaderState, headerStateOf, type Tally } from './tally.ts';

const headerLabels: Readonly<Record<HeaderState, string>> = {
  'first-run': 'not scanned yet',
  failing: 'a failure needs attention',
  deploying: 'a deployment is in progress',
  pending: 'changes are pending',
  drift: 'drift detected',
  'in-sync': 'everything is in sync',
};

/** The status image, if a base URL is configured. GitHub fetches the URL, so it contains no repository data. */
export function statusBanner(tally: Tally, address: string | undefined): string {
  if (address === undefined) return '';
  const state = headerStateOf(tally);
  const alt = `Lockkeeper: ${headerLabels[state]}. ${plainCounts(tally)}`;
  return [
    '<p align="center"><picture>',
    `<source media="(prefers-color-scheme: dark)" srcset="${address}/${state}-dark.svg">`,
    `<img src="${address}/${state}-light.svg" width="880" alt="${alt}">`,
    '</picture></p>\n\n',
  ].join('\n');
}

/** Row counts by state. Drift and rare states are omitted when zero. */
export const countsLine = (tally: Tally): string => `${countsOf(tally, (text) => `**${text}**`).join(' · ')}\n`;

const plainCounts = (tally: Tally): string => `${countsOf(tally, (text) => text).join(', ')}.`;

function countsOf({ states, destructive, failed }: Tally, strong: (text: string) => string): string[] {
  const some = (n: number, text: string) => (n === 0 ? [] : [text]);
  return [
    strong(`${states.pending} pending`),
    ...some(states.drift, `${states.drift} drifted`),
    `${states.deploying} deploying`,
    `${states['preview-failed']} failed to plan`,
    `${states['in-sync']} in sync`,
    ...some(states.unknown, `${states.unknown} not scanned`),
    ...some(failed, `${count(failed, 'failed run')}`),
    ...some(destructive, `⚠️ ${strong(`${destructive} with destructive changes`)}`),
  ];
}
