/** Cards that ask what is not asked any more. */
import { dropCondition, replace, setCondition, skip } from '../../edits.ts';
import type { ProtocolMutant } from '../mutant.ts';

export const ofCards: readonly ProtocolMutant[] = [
  {
    name: 'a click answers whatever is asked',
    edits: [
      setCondition('slack.match-request', '!{{slack.open-request}}'),
      replace('slack.record-decision', '$_($_, $_, $target)', '{ digest: {{slack.open-request}}.digest, q: {{slack.open-request}}.q }'),
    ],
    breaks: 'I7',
    caught: {
      case: 'somebody presses the button of a question that was found stale, when the next one is asked',
      says: /^I7: run \w+ sent \w+ b=3 in production: nobody approved/,
    },
  },
  {
    name: 'an edit does not ask whose card it is',
    edits: [dropCondition('slack.card-owner', 'passedTo')],
    breaks: 'I11',
    caught: {
      case: 'a step that shows its question comes late to a card that a newer commit has taken over',
      says: /^I11: the card in Slack asks for run \w+, and run \w+ waits for an answer/,
    },
  },
  {
    name: 'a click on a card that was taken over heals nothing',
    edits: [skip('slack.repair-card')],
    breaks: 'I11',
    caught: {
      case: 'a step writes over the card that a newer commit has taken over, and dies before it can know',
      says: /^I11: everything that Slack asks is approved, and the newest run is undefined in awaiting/,
    },
  },
];
