/** What a settle stores that comes late. */
import { type Edit, setValue, skip } from '../../edits.ts';
import type { ProtocolMutant } from '../mutant.ts';

const linkedOnTop: Edit = skip('receipt.newer-fence');

export const ofReceipts: readonly ProtocolMutant[] = [
  {
    name: 'a receipt is linked on top of a newer one',
    edits: [linkedOnTop],
    breaks: 'I6',
    caught: { case: 'a settle comes late to its own receipt', says: /^I6: run \w+ has settled last, and the newest receipt is of \w+/ },
  },
  {
    name: 'whoever has lost the lease links a receipt again',
    edits: [linkedOnTop, skip('receipt.lease-lost')],
    breaks: 'I6',
    caught: { case: 'a settle comes late to the newest receipt', says: /^I6: run \w+ has settled last, and the newest receipt is of \w+/ },
  },
  {
    name: 'a head is written whatever it is by then',
    edits: [setValue('head.write-condition', "{ is: 'present' }")],
    breaks: 'I9',
    caught: { case: 'a settle comes late to the head', says: /^I9: commit \w+ was applied last, and the head names \w+/ },
  },
];
