import type { Provider } from '../registry/providers.ts';
import { covers } from './glob.ts';
import { actions, type Rule, type RuleInput, ruleSchema } from './rule.ts';

/** A rule and its remaining counts. */
export interface ActiveRule {
  readonly id: number;
  readonly rule: Rule;
  skip: number;
  /** Undefined: it never runs out. */
  times: number | undefined;
  /** Whether the rule has matched a request. */
  met?: true;
}

/** The latency and action that apply to one request. */
export interface Faults {
  readonly latencyMs: number;
  readonly rule?: Rule;
}

export interface Rulebook {
  rules: ActiveRule[];
  next: number;
}

export function emptyRulebook(): Rulebook {
  return { rules: [], next: 1 };
}

/** Adds a rule and returns its id. @throws ZodError if it is invalid. */
export function addRule(book: Rulebook, input: RuleInput): number {
  const rule = ruleSchema.parse(input);
  const id = book.next++;
  const times = rule.times ?? (rule.latencyMs === undefined ? 1 : undefined);
  book.rules.push({ id, rule, skip: rule.skip ?? 0, times });
  return id;
}

/** Removes the given rules, or all, and returns those that never matched. */
export function dropRules(book: Rulebook, ids?: readonly number[]): Rule[] {
  const dropped = book.rules.filter(({ id }) => ids === undefined || ids.includes(id));
  book.rules = book.rules.filter((active) => !dropped.includes(active));
  return dropped.filter(({ met }) => met === undefined).map(({ rule }) => rule);
}

/**
 * Selects and consumes the rules for a request. The newest latency rule wins.
 * @param reads the `GET` paths that a GraphQL query stands for.
 */
export function matchRules(
  book: Rulebook,
  provider: Provider,
  method: string,
  path: string,
  reads: readonly string[] = [],
): Faults {
  const matching = book.rules.filter((active) => concerns(active.rule, provider, method, path, reads));
  const latency = matching.filter((active) => active.rule.latencyMs !== undefined).at(-1);
  const latencyMs = latency === undefined || !use(book, latency) ? 0 : (latency.rule.latencyMs ?? 0);
  for (const effect of actions) {
    for (const active of matching) {
      if (active.rule[effect] !== undefined && use(book, active)) return { latencyMs, rule: active.rule };
    }
  }
  return { latencyMs };
}

function concerns(rule: Rule, provider: Provider, method: string, path: string, reads: readonly string[]): boolean {
  if (rule.provider !== undefined && rule.provider !== provider) return false;
  if (rule.on === undefined) return method !== 'GET' && method !== 'HEAD' && reads.length === 0;
  const patterns = typeof rule.on === 'string' ? [rule.on] : rule.on;
  return patterns.some(
    (pattern) => covers(pattern, method, path) || reads.some((read) => covers(pattern, 'GET', read)),
  );
}

/** True when the rule takes effect now; false while it lets requests pass. */
function use(book: Rulebook, active: ActiveRule): boolean {
  if (active.skip > 0) {
    active.skip -= 1;
    return false;
  }
  active.met = true;
  if (active.times === undefined) return true;
  active.times -= 1;
  if (active.times <= 0) book.rules = book.rules.filter((other) => other !== active);
  return true;
}
