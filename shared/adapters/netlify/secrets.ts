/** At Netlify, "secret" is a permanent flag of the whole variable, and covers the values of every deploy context. */
import { advised } from '../../errors/advice.ts';
import { LockkeeperError } from '../../errors/error.ts';
import type { PlannedVariable } from '../params/named-variable.ts';
import type { Slot } from './slot.ts';
import { type Variable, valueIn } from './variables.ts';

/**
 * Whether writing the slot must also turn an existing variable into a secret.
 * @throws LockkeeperError PROVIDER_CONFLICT if that would hide values that the line does not manage.
 */
export function needsConversion(variables: readonly Variable[], slot: Slot & PlannedVariable): boolean {
  const variable = variables.find(({ key }) => key === slot.name);
  if (!slot.secret || slot.value.kind === 'keep' || !variable || variable.is_secret) return false;
  const own = valueIn(variables, slot);
  // mutation-point: netlify.convert-own-only
  if (variable.values.every(({ id }) => id === own?.id)) return true;
  throw new LockkeeperError({
    code: 'PROVIDER_CONFLICT',
    message: `Netlify variable \`${slot.name}\` also has readable values for other deploy contexts or branches. Making it secret would hide those for good.`,
    ...advised({ verb: 'apply', first: 'mark the variable as secret at Netlify, or leave it out of `sensitive`' }),
    details: { adapter: 'netlify', name: slot.name },
  });
}
