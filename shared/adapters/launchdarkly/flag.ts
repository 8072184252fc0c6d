/** A feature flag's variations and its individual targets in one environment. */
import { z } from 'zod';
import { requestOf } from '../../errors/details.ts';
import { LockkeeperError, withHint } from '../../errors/error.ts';
import type { OpCall } from '../../model/op/call.ts';
import { path } from '../http/requests.ts';
import { writeNotShown } from '../http/write-errors.ts';

const variation = z.object({ _id: z.string().min(1), name: z.string().optional(), value: z.unknown() });
export type Variation = z.infer<typeof variation>;

const targetLists = z
  .array(z.object({ values: z.array(z.string()), variation: z.int(), contextKind: z.string().default('user') }))
  .default([]);
const flagResponse = z.object({
  variations: z.array(variation),
  environments: z
    .record(z.string(), z.object({ on: z.boolean(), targets: targetLists, contextTargets: targetLists }))
    .default({}),
});

export interface Target {
  readonly flag: string;
  readonly kind: string;
  readonly key: string;
}

export interface Flag {
  readonly on: boolean;
  readonly variations: readonly Variation[];
  readonly targets: readonly (Target & { readonly variation: Variation })[];
}

export const labelOf = ({ flag, kind, key }: Target): string => `LaunchDarkly target ${kind} ${key} of flag ${flag}`;
export const servedTo = (flag: Flag | undefined, { kind, key }: Target): Variation | undefined =>
  flag?.targets.find((one) => one.kind === kind && one.key === key)?.variation;

/**
 * @param expected a variation that a simulated flag should have.
 * @throws LockkeeperError PROVIDER_NOT_FOUND for an unknown flag or environment.
 */
export async function readFlag(call: OpCall, flag: string, expected?: string): Promise<Flag> {
  const headers = call.simulated && expected ? { 'x-simulated-variation': encodeURIComponent(expected) } : {};
  const { project = '', environment = '' } = call.identity;
  const request = { method: 'GET', path: path`/flags/${project}/${flag}`, query: { env: environment } } as const;
  return flagOf(await call.http.send({ ...request, headers, answer: flagResponse }), flag, environment);
}

/** Users are listed in `targets`, and all other kinds in `contextTargets`. */
function flagOf({ variations, environments }: z.infer<typeof flagResponse>, flag: string, environment: string): Flag {
  const config = Object.hasOwn(environments, environment) ? environments[environment] : undefined;
  if (!config) {
    const message = `LaunchDarkly flag ${flag} has no environment ${environment}. Set \`providers.launchdarkly.environment\` to an environment's key.`;
    throw new LockkeeperError({ code: 'PROVIDER_NOT_FOUND', message });
  }
  const targets = [...config.targets, ...config.contextTargets].flatMap(
    ({ values, variation: index, contextKind: kind }) => {
      const variation = variations[index];
      return variation ? values.map((key) => ({ flag, kind, key, variation })) : [];
    },
  );
  return { on: config.on, variations, targets };
}

/** Adds, moves or removes a target in one atomic semantic patch. `from` and `to` are variation ids. An add is never resent; its intent finds it. */
export async function moveTarget(
  call: OpCall,
  target: Target,
  from: string | undefined,
  to: string | undefined,
): Promise<void> {
  if (from === to) return;
  const { project = '', environment = '' } = call.identity;
  const instructions = Object.entries({ removeTargets: from, addTargets: to }).flatMap(([kind, variationId]) =>
    variationId === undefined ? [] : [{ kind, contextKind: target.kind, values: [target.key], variationId }],
  );
  const response = await call.http
    .send({
      method: 'PATCH',
      path: path`/flags/${project}/${target.flag}`,
      contentType: 'application/json; domain-model=launchdarkly.semanticpatch',
      body: { environmentKey: environment, comment: `Lockkeeper: ${call.context.scope}`, instructions },
      idempotent: from !== undefined,
      answer: flagResponse,
    })
    .catch((error: unknown) => Promise.reject(explain(error, call)));
  if (servedTo(flagOf(response, target.flag, environment), target)?._id !== to) throw writeNotShown(labelOf(target));
}

const conflictPauseMs = 2_000;

/** 409 means a concurrent change to the flag, so the line is inspected again. 405 means that LaunchDarkly wants an approval of its own. */
function explain(error: unknown, call: OpCall): unknown {
  if (!(error instanceof LockkeeperError)) return error;
  const { message, details } = error.problem;
  const { status } = requestOf(error.problem);
  if (status === 409)
    return new LockkeeperError(
      { code: 'PROVIDER_AGAIN', message, details: { ...details, busy: true, at: call.now() + conflictPauseMs } },
      { cause: error },
    );
  const hint =
    "This environment requires approvals in LaunchDarkly. Make the change there, or let the token's role bypass required approvals.";
  return status === 405 ? withHint(error, hint) : error;
}
