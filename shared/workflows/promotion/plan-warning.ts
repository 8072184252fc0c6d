import { type Problem, withAdvice } from '../../errors/error.ts';
import type { LoadedPlan } from '../../lifecycle/plan/load-plan.ts';
import { isHeld, nextStepAt } from '../../model/promotion/promotion.ts';
import { hasPurpose } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import type { Run } from '../../model/run/run.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import type { Ports } from '../../runtime/ports.ts';
import { readStage } from '../../store/promotion/stage.ts';
import { findEvidence, isReleasedHere } from './evidence.ts';

/** Tells a plan that an apply of its commit would be refused. A preview of a merge has no commit to promote yet. */
export async function promotionWarnings(ports: Ports, run: Run, { policy, hash }: LoadedPlan): Promise<Problem[]> {
  const { after } = environmentPolicy(policy, run.environment);
  if (!after || traitsOf(run).isUnmerged || hasPurpose(run, 'exec')) return [];
  const upstream = await readStage(ports.table, { ...run, environment: after.environment });
  const { candidate } = upstream;
  // An apply would end this soak itself.
  if (candidate?.commit === run.commit && isHeld(candidate) && nextStepAt(candidate) <= ports.clock.now()) return [];
  const finding = findEvidence(run, after, hash, upstream);
  if (finding.is !== 'missing' || (await isReleasedHere(ports, run, hash))) return [];
  return [withAdvice(finding.problem, 'An apply is refused until then.')];
}
