import type { StackChange, Targeting } from '../../model/iac/tool-work.ts';
import { quoted } from '../../text/quoted.ts';

export const namedAddresses = ({ target = [], replace = [] }: Targeting = {}): string[] => [...target, ...replace];

/** With `=`, no address can be read as another flag. @param dashes what the tool's flags start with. */
export const targetingArgs = ({ target = [], replace = [] }: Targeting = {}, dashes: '-' | '--'): string[] => [
  ...target.map((address) => `${dashes}target=${address}`),
  ...replace.map((address) => `${dashes}replace=${address}`),
];

/** A module or a resource covers its instances. */
const covers = (target: string, address: string): boolean =>
  address === target || address.startsWith(`${target}.`) || address.startsWith(`${target}[`);

/**
 * Terraform reports success for an address that matches nothing, so a typing error would pass for a release.
 * @param known the addresses of the plan and the state, changed or not.
 */
export function findTargetError(
  { target, replace = [], isApplied }: Targeting,
  changes: readonly StackChange[],
  known: readonly string[],
): string | undefined {
  if (isApplied) return undefined;
  const unknown = target?.find((one) => !known.some((address) => covers(one, address)));
  if (unknown !== undefined) return `--target ${quoted(unknown)} matches no resource of the stack.`;
  const created = new Set(changes.filter(({ actions }) => actions.includes('create')).map(({ address }) => address));
  const kept = replace.find((address) => !created.has(address));
  return kept === undefined ? undefined : `--replace ${quoted(kept)} ${whyKept(kept, target, known)}.`;
}

function whyKept(address: string, target: Targeting['target'], known: readonly string[]): string {
  const instance = known.find((one) => covers(address, one));
  if (instance === undefined) return 'matches no resource of the stack';
  if (!known.includes(address)) return `must name one resource instance, such as ${quoted(instance)}`;
  return target && !target.some((one) => covers(one, address))
    ? 'is outside of --target, so the tool would not replace it'
    : 'names a resource that the tool would not create again';
}
