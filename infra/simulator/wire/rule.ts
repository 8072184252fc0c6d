import { z } from 'zod';
import { providers } from '../registry/providers.ts';
import { isRule } from './glob.ts';

const pattern = z
  .string()
  .refine(isRule, { error: 'must read `METHOD /glob`, for example `POST /projects/*/branches`' });

const fail = z.strictObject({
  /** The response body uses the provider's error format. */
  status: z.int().min(400).max(599).default(503),
  /** Sent as Retry-After: a number of seconds, or a text (an HTTP date) as it is. */
  retryAfter: z.union([z.number().min(0), z.string().min(1)]).optional(),
  message: z.string().optional(),
  code: z.string().optional(),
});

/** Kinds of malformed response. */
const nonsenses = ['html', 'truncated', 'empty', 'shape', 'null'] as const;
export type Nonsense = (typeof nonsenses)[number];

/** What a rule can do to a request, by priority. At most one applies. */
export const actions = ['hold', 'hang', 'kill', 'drop', 'reset', 'nonsense', 'fail'] as const;
const effects = ['latencyMs', ...actions] as const;

/**
 * A fault rule. `on` defaults to all writes. It ignores `skip` requests, then applies `times` times (default: once, or
 * always for latency).
 */
export const ruleSchema = z
  .strictObject({
    provider: z.enum(providers).optional(),
    on: z.union([pattern, z.array(pattern).min(1)]).optional(),
    times: z.int().min(1).optional(),
    skip: z.int().min(0).optional(),
    /** Milliseconds before anything else happens to the request. */
    latencyMs: z.number().min(0).optional(),
    /** Parked before it is performed, until `release`. */
    hold: z.literal(true).optional(),
    /** Never performed and never answered. */
    hang: z.literal(true).optional(),
    /** Performs the request, sends SIGKILL to the given pid and closes the socket. */
    kill: z.int().min(2).optional(),
    /** Performed, then the socket is destroyed. */
    drop: z.literal(true).optional(),
    /** Not performed; the socket is destroyed. */
    reset: z.literal(true).optional(),
    /** Performs the request and returns a malformed 200. */
    nonsense: z.enum(nonsenses).optional(),
    /** Not performed; answered with an error. */
    fail: fail.optional(),
  })
  .refine((rule) => effects.filter((effect) => rule[effect] !== undefined).length === 1, {
    error: `needs exactly one of ${effects.join(', ')}`,
  });

export type RuleInput = z.input<typeof ruleSchema>;
export type Rule = z.output<typeof ruleSchema>;
