import { codedError, LockkeeperError } from '../../errors/error.ts';
import type { Scalar } from '../../model/config/plan.ts';
import type { Op, OutputSpec } from '../../model/op/op.ts';
import { isValue, type ResolvedParams, type Value } from '../../model/op/value.ts';

/** Returns a single-valued parameter, or undefined if it is omitted. */
export function oneValue(params: ResolvedParams, name: string): Value | undefined {
  const node = Object.hasOwn(params, name) ? params[name] : undefined;
  if (node === undefined) return undefined;
  if (isValue(node)) return node;
  throw invalid(`\`${name}\` must be a single value.`);
}

/** Returns a map parameter's entries in file order. Empty if it is omitted. */
export function manyValues(params: ResolvedParams, name: string): [string, Value][] {
  const node = Object.hasOwn(params, name) ? params[name] : undefined;
  if (node === undefined) return [];
  if (Array.isArray(node) || isValue(node)) throw invalid(`\`${name}\` must be a map of names to values.`);
  return Object.entries(node).map(([key, entry]) => {
    if (!isValue(entry)) throw invalid(`\`${name}.${key}\` must be a single value.`);
    return [key, entry];
  });
}

/**
 * Returns a parameter for use in a resource key. Keys are stored and displayed in plain text.
 * @throws LockkeeperError SECRET_IN_IDENTITY for a sensitive value; PARAM_INVALID if it is `keep` or missing.
 */
export function keyText(params: ResolvedParams, name: string): string {
  const value = oneValue(params, name);
  if (value === undefined) throw invalid(`\`${name}\` is missing.`);
  if (value.kind === 'keep') throw invalidParam(name, `identifies the resource, so it cannot be \`keep\`.`);
  if (value.kind === 'unresolved' || value.sensitive) {
    throw new LockkeeperError({
      code: 'SECRET_IN_IDENTITY',
      message: `\`${name}\` identifies the resource, so it cannot come from a secret.`,
      details: { param: name },
    });
  }
  return known(value, name);
}

/** Returns the value as a string. Safe in `apply`, which the engine calls only when all values are known. */
export function known(value: Value, name: string): string {
  if (value.kind === 'known') return String(value.value satisfies Scalar);
  throw codedError('INTERNAL', `\`${name}\` was used before its value was known (${value.kind}).`);
}

/** An op's `identity`, for a provider whose settings have no aliases. */
export const identityFrom =
  (...keys: readonly string[]): Op['identity'] =>
  async ({ provider }) =>
    Object.fromEntries(keys.map((key) => [key, String(provider[key])]));

export const invalid = (message: string): LockkeeperError => new LockkeeperError({ code: 'PARAM_INVALID', message });

/** Refuses one parameter. @param what completes the sentence that starts with its name. */
export const invalidParam = (param: string, what: string): LockkeeperError =>
  new LockkeeperError({ code: 'PARAM_INVALID', message: `\`${param}\` ${what}`, details: { param } });

/** Refuses `keep` where there is nothing to keep. @param missing a clause such as "the flag does not exist". */
export const nothingToKeep = (param: string, missing: string, advice: string): LockkeeperError =>
  new LockkeeperError({
    code: 'PARAM_INVALID',
    message: `\`${param}\` is \`keep\`, but ${missing}. ${advice}`,
    details: { param, missing },
  });

export const plainOutput = (about: string): OutputSpec => ({ available: 'immediate', about });
export const secretOutput = (about: string): OutputSpec => ({ available: 'immediate', sensitive: true, about });
export const deployOutput = (about: string): OutputSpec => ({ available: 'external', event: 'deploy', about });
