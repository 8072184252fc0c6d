import type { Problem } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import { type Run, runScope } from '../../model/run/run.ts';
import { changedRun } from '../../model/run/run-change.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type GrantedLease, grantLease, type Lease } from '../../store/lease/lease.ts';
import { isoTime } from '../../time/timestamps.ts';
import { awaitLease } from '../control/run-lease.ts';
import { closeEarly } from '../finish/close-early.ts';

/** Acquires the lease. If it is held, the run waits or fails according to its `busy` option, and the result is undefined. */
export async function takeLease(ports: Ports, run: Run): Promise<GrantedLease | undefined> {
  if (run.request.options.busy === 'wait') return awaitLease(ports, run);
  const grant = await grantLease(ports, runScope(run), run.id, { ttl: run.settings.leaseTtlMs });
  if (grant.granted) return grant;
  await closeEarly(ports, run, 'failed', leaseHeld(grant.current));
  return undefined;
}

/** Applies the lease duration from policy. */
export function withLeaseTtl(run: Run, policy: Policy): Run {
  const { leaseTtlMs } = environmentPolicy(policy, run.environment);
  return leaseTtlMs === undefined ? run : changedRun(run, { settings: { leaseTtlMs } });
}

export function leaseHeld(lease: Lease): Problem {
  const [since, until] = [lease.grantedAt, lease.expiresAt].map(isoTime);
  const message = `Run ${lease.holder} has held the lease since ${since}. It expires at ${until} unless renewed.`;
  return { code: 'LOCK_HELD', message, details: { holder: lease.holder, since, until } };
}
