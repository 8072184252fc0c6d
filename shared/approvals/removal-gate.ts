import { advised } from '../errors/advice.ts';
import { type Problem, problemOf } from '../errors/error.ts';
import type { Policy } from '../model/config/policy.ts';
import type { LedgerLine } from '../model/ledger/entry.ts';
import { traitsOf } from '../model/run/purpose/purpose-traits.ts';
import { environmentsOf, type Run } from '../model/run/run.ts';
import { alwaysProtected, isProtected } from '../policy/policy.ts';
import type { Ports } from '../runtime/ports.ts';
import { fetchPolicyText, parsePolicyText } from '../store/repositories/load-policy.ts';
import { listedLines } from '../text/quoted.ts';
import { mustPlanForWindow, removesPreview } from './window-gate.ts';

/** Whether a removal may proceed (`free`), requires approval (`asked`) or is refused. */
export type RemovalGate = { readonly is: 'free' } | ProtectedRemoval | RefusedRemoval;
export interface ProtectedRemoval {
  readonly is: 'asked';
  readonly policy: Policy;
  /** The policy file's text, if the file exists. */
  readonly text?: string;
  readonly protects: readonly string[];
}
interface RefusedRemoval {
  readonly is: 'refused';
  readonly problem: Problem;
}

/**
 * Decides from the ledger entries, not the current plan, whether a removal requires approval. One protected line is enough, and a run that
 * once required approval still does.
 * If the policy is invalid, lines recorded as protected are refused and others may be removed, so one bad commit cannot keep every preview
 * alive. Code host errors are thrown and retried.
 */
export async function removalGate(
  ports: Pick<Ports, 'codeHost' | 'timing' | 'clock' | 'registry'>,
  run: Run,
  ledger: readonly LedgerLine[],
): Promise<RemovalGate> {
  if (traitsOf(run).retires) return { is: 'free' };
  const held = ledger.filter((line) => line.entries.length > 0);
  if (held.length === 0 && run.settings.protects === undefined) return { is: 'free' };
  const known = await loadPolicyIfValid(ports, run);
  if (known === undefined) return gateWithoutPolicy(run, held);
  const { policy } = known;
  const written = held
    .flatMap((line) => environmentsOf(run, line))
    .filter((environment) => isProtected(policy, environment));
  const protects = [...new Set([...(run.settings.protects ?? []), ...written])].sort();
  const unmerged = protects.length > 0 ? ports.registry.unmergedPlugin?.() : undefined;
  if (unmerged) return { is: 'refused', problem: unmerged };
  const waits = run.settings.gated || (!removesPreview(run) && mustPlanForWindow(ports, run, policy));
  return protects.length === 0 && !waits ? { is: 'free' } : { is: 'asked', ...known, protects };
}

function gateWithoutPolicy(run: Run, held: readonly LedgerLine[]): RemovalGate {
  const guarded = held
    .filter((line) => line.protected === true || environmentsOf(run, line).includes(alwaysProtected))
    .map(({ line }) => line);
  if (guarded.length === 0 && run.settings.protects === undefined) return { is: 'free' };
  const what = guarded.length === 0 ? 'it' : listedLines(guarded);
  const message = `Removing ${what} requires approval in a protected environment, which is not possible while lockkeeper.yaml is invalid.`;
  return {
    is: 'refused',
    problem: {
      code: 'ENV_NOT_APPROVED',
      message,
      ...advised('Nothing was removed.', { verb: 'retry', first: 'fix lockkeeper.yaml on the default branch' }),
    },
  };
}

async function loadPolicyIfValid(
  ports: Pick<Ports, 'codeHost' | 'timing'>,
  run: Run,
): Promise<Pick<ProtectedRemoval, 'policy' | 'text'> | undefined> {
  try {
    const text = await fetchPolicyText(ports, run.repository);
    return { policy: parsePolicyText(ports, text), ...(text === undefined ? {} : { text }) };
  } catch (error) {
    if (problemOf(error).code !== 'POLICY_INVALID') throw error;
    return undefined;
  }
}
