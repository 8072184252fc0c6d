/** The ledger's record of what a command line has to remove. It outlives the attempt that it came from. */

import { definedFields } from '../../json/defined-fields.ts';
import type { CommandAttempt, CommandRecord, Teardown, UsedResources } from './command-entry.ts';

/** An attempt's part of its teardown. Undefined if the line had no `destroy`. */
export function teardownOf(attempt: CommandAttempt, origin: Teardown['origin']): Teardown | undefined {
  const { run, at, destroy, commit, checkout, sources, uses, sealed } = attempt;
  return destroy && { run, at, origin, destroy, commit, ...definedFields({ checkout, sources, uses, sealed }) };
}

/** The teardowns of the attempts that have ended, in the order in which they run. Up to 0.2.0, `last` was the only record. */
export function teardownsOf({ teardowns, last }: CommandRecord): readonly Teardown[] {
  if (teardowns || !last) return teardowns ?? [];
  const teardown = teardownOf(last, 'succeeded');
  return listOf(teardown && { ...teardown, ...(last.outcome !== 'succeeded' && { unrecorded: [] }) });
}

/** Also includes that of an attempt whose end has not been recorded. */
export const possibleTeardowns = (command: CommandRecord): Teardown[] => [
  ...teardownsOf(command),
  ...listOf(command.begun && teardownOf(command.begun, 'tried')),
];

const listOf = (one: Teardown | undefined): Teardown[] => (one ? [one] : []);

/** Without `uses`, as up to 0.2.0, only the sources of credentials are known. */
export const resourcesUsedBy = ({ uses, sources = [] }: Teardown): readonly UsedResources[] =>
  uses ?? sources.map(({ adapter, account, keys }) => ({ adapter, account, keys, by: 'credentials' }));
