/** Canary secrets that must never appear in responses or logs. */

import type { Random } from '../../../simulation/interleaving/random.ts';
import { indexOfSecret, spellings } from '../../../simulation/property/oracles/i1-no-secret.ts';
import { secrets } from '../../../simulation/property/plan.ts';
import { signingSecret } from '../../../support/harness/slack.ts';

/** The webhook signing secret for these tests. */
export const webhookSecret = 'canary-of-the-webhook-secret-4711';

/** The harness's `env://` secrets and provider credential. */
export const stackSecrets: Readonly<Record<string, string>> = {
  ...secrets,
  EXAMPLE_TOKEN: 'token-of-the-example-provider',
};

/** A value that only the input has: a literal in a plan, a token in a message. */
export const carried = 'sk-live-c4n4ry0f7h31npu7';

const wanted = [...new Set([webhookSecret, signingSecret, carried, ...Object.values(stackSecrets)].flatMap(spellings))];

/** Describes the first leaked canary, if any. */
export function canaryIn(output: unknown, ...more: readonly string[]): string | undefined {
  const text = stringsIn(output).join('\n');
  const at = indexOfSecret(text, [...wanted, ...more]);
  return at < 0 ? undefined : `I1: a secret leaked: … ${text.slice(Math.max(0, at - 100), at + 40)}`;
}

/** Randomly adds a canary as an extra field or a tool job variable. */
export function planted(value: unknown, random: Random): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || !random.chance(0.3)) return value;
  if ('variables' in value) return { ...value, variables: [{ name: 'LOCKKEEPER_TOOL_TOKEN', value: carried }] };
  return random.one<() => object>([
    () => ({ ...value, [carried]: true }),
    () => ({ ...value, note: carried }),
    () => ({ ...value, format: carried }),
    () => ({ ...value, step: carried }),
  ])();
}

/** Collects all strings and keys without escaping nested JSON again. */
function stringsIn(output: unknown): string[] {
  if (typeof output === 'string') return [output];
  if (typeof output !== 'object' || output === null) return [];
  if (Array.isArray(output) || output instanceof Set) return [...output].flatMap(stringsIn);
  return Object.entries(output).flatMap(([name, value]) => [name, ...stringsIn(value)]);
}
