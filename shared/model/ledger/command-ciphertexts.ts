/** Every encrypted value of a command's entry, for those who change keys or need to know them. */

import { definedFields } from '../../json/defined-fields.ts';
import { objectKeyContext } from '../iac/encrypted-artifact.ts';
import { type CommandAttempt, type CommandEntry, commandContext } from './command-entry.ts';

/** @param convert gets each ciphertext with its associated data. */
export function withCiphertexts(
  command: CommandEntry,
  convert: (sealed: string, context: string) => string,
): CommandEntry {
  function converted<Holder extends Pick<CommandAttempt, 'run' | 'sealed' | 'checkout'>>(holder: Holder): Holder {
    const { sealed, checkout } = holder;
    return {
      ...holder,
      ...definedFields({
        sealed: sealed && convert(sealed, commandContext(holder)),
        checkout: checkout && { ...checkout, sealed: convert(checkout.sealed, objectKeyContext(checkout.object)) },
      }),
    };
  }
  const { last, begun, teardowns } = command;
  return {
    ...command,
    ...definedFields({
      last: last && converted(last),
      begun: begun && converted(begun),
      teardowns: teardowns?.map(converted),
    }),
  };
}

export const commandCiphertexts = ({ last, begun, teardowns = [] }: CommandEntry): (string | undefined)[] =>
  [last, begun, ...teardowns].flatMap((holder) => [holder?.sealed, holder?.checkout?.sealed]);
