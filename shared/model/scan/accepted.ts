/** A drift record has no status for an accepted edit. It is `in-sync`, and its attributes count as filtered out. */

import type { DriftFields } from '../../drift/format/record.ts';
import { formatUtc } from '../../time/timestamps.ts';
import type { ScannedResource } from './scanned-line.ts';

const start = 'accepted until ';

export const acceptedDetail = ({ until, reason }: NonNullable<ScannedResource['accepted']>): string =>
  `${start}${formatUtc(until)}, ${reason}`;

export const isAcceptedEdit = ({ status, attributesUnobserved: why }: DriftFields): boolean =>
  status === 'in-sync' && why?.reason === 'filtered' && why.detail?.startsWith(start) === true;
