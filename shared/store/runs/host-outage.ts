import { isOutage, problemOf } from '../../errors/error.ts';
import type { Run } from '../../model/run/run.ts';
import type { Outage } from '../../model/run/run-approval.ts';
import { runAttribute } from '../../model/run/run-codec.ts';
import { policyPath } from '../../policy/policy.ts';
import type { CodeHost } from '../../ports/code-host.ts';
import { present } from '../../ports/table.ts';
import type { Ports } from '../../runtime/ports.ts';
import { runKey } from '../../table/keys.ts';
import { write } from '../../table/write.ts';

/** How long GitHub must be unavailable before break-glass approval is allowed. */
export const breakGlassAfterMs = 5 * 60_000;
/** Failed probes further apart than this count as separate outages. */
const maxProbeGapMs = 3 * 60_000;

/** Ports whose code host records whether its calls got a response. */
export interface WatchedHost {
  readonly ports: Ports;
  /** Refusals (403, 404, rate limits) are not outages. */
  readonly isOutage: (error: unknown) => boolean;
  /** At least one call was made, and every call got a response. */
  readonly hasResponded: () => boolean;
  /** Undefined if the policy was not read. `text` is absent if the default branch has no policy file. */
  readonly policy: () => { readonly text?: string } | undefined;
}

export function watchCodeHost(ports: Ports): WatchedHost {
  const outageErrors = new Set<unknown>();
  let [answered, policy]: [boolean, { readonly text?: string } | undefined] = [false, undefined];
  const watch = async (call: () => unknown): Promise<unknown> => {
    try {
      const found = await call();
      answered = true;
      return found;
    } catch (error) {
      if (isOutage(problemOf(error).code)) outageErrors.add(error);
      else answered = true;
      throw error;
    }
  };
  const readsPolicy = ({ file, defaultTip }: CodeHost): Pick<CodeHost, 'file' | 'defaultTip'> => {
    let tip: string | undefined;
    return {
      async defaultTip(repository) {
        tip = await defaultTip(repository);
        if (tip === undefined) policy = {};
        return tip;
      },
      async file(repository, path, commit) {
        const found = await file(repository, path, commit);
        if (path === policyPath && commit === tip)
          policy = found === undefined || found === 'not-a-file' ? {} : { text: Buffer.from(found).toString('utf8') };
        return found;
      },
    };
  };
  const wrapped = (part: object): object =>
    Object.fromEntries(
      Object.entries(part).map(([name, one]) => {
        if (typeof one === 'function')
          return [name, (...asked: unknown[]) => watch(() => (one as (...args: unknown[]) => unknown)(...asked))];
        return [name, name === 'channels' ? wrapped(one as object) : one];
      }),
    );
  const watched = wrapped({ ...ports.codeHost, ...readsPolicy(ports.codeHost) });
  return {
    ports: { ...ports, codeHost: watched as CodeHost },
    isOutage: (error) => outageErrors.has(error),
    hasResponded: () => answered && outageErrors.size === 0,
    policy: () => policy,
  };
}

/** Records a failed probe, extending the current outage or starting a new one. */
export function extendOutage(run: Run, now: number): Outage {
  const { outage } = run.approval;
  return { since: outage && now - outage.last <= maxProbeGapMs ? outage.since : now, last: now };
}

export const allowsBreakGlass = ({ since, last }: Outage): boolean => last - since >= breakGlassAfterMs;

export const outageProbeSeconds = 60;

/** Stops duplicate messages from each scheduling their own probe. */
export const isProbeDue = ({ approval }: Run, now: number): boolean =>
  approval.outage === undefined || now - approval.outage.last >= (outageProbeSeconds * 1000) / 2;

/** Resets the outage timer after a response. Leaves the run's version unchanged so concurrent steps can still save. A race can only delay break-glass. */
export async function clearOutage(ports: Pick<Ports, 'table' | 'ids'>, { id, approval }: Run): Promise<void> {
  if (approval.outage) await write(ports, runKey(id), { remove: [runAttribute('approval.outage')] }, present);
}
