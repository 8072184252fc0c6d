import { registry } from '../../../../shared/adapters/registry.ts';
import { quoted } from '../../../../shared/errors/quoted.ts';
import type { ActiveLine } from '../../../../shared/model/config/plan.ts';
import type { StackLine } from '../../../../shared/model/op/op.ts';
import { resolveParams } from '../../../../shared/plan/resolve.ts';
import { parseReference } from '../../../../shared/secrets/reference.ts';
import { linesOf, type PlanFile, readPlanFile } from '../../checkout/plan-file.ts';
import { defaultPlanName } from '../../checkout/plan-name.ts';
import { contextOf, releaseOf } from '../../checkout/release.ts';
import type { Surroundings } from '../../model/context.ts';
import type { DriftInput } from '../../model/input.ts';
import { withEnvironment } from '../read-request.ts';
import { ReadRefused } from '../refused-read.ts';

export interface FoundStack {
  readonly line: StackLine;
  readonly environment: string;
  /** The repository's top folder. */
  readonly root: string;
}

/** Whether `--member` names a stack line in the local plan file. @throws LockkeeperError if the plan file is invalid. */
export function isStackLine({ member, stack, plan }: Pick<DriftInput, 'member' | 'stack' | 'plan'>, { cwd }: Pick<Surroundings, 'cwd'>): boolean {
  if (member === undefined || member === defaultPlanName || stack !== undefined) return false;
  return readPlanFile(cwd, plan).plan.lines.some(({ id, adapter, op }) => id === member && registry.find(adapter, op)?.stack !== undefined);
}

/** @throws ReadRefused if the line is not active in the environment. */
export async function stackAtHand(invocation: DriftInput, { cwd, environment, redactor }: Surroundings): Promise<FoundStack> {
  const { member = '' } = invocation;
  const file = readPlanFile(cwd, invocation.plan);
  const placed = withEnvironment(invocation, environment, environmentsOf(file, member));
  const release = await releaseOf(placed, environment, cwd);
  const active = linesOf(file, contextOf(release)).find(({ id }) => id === member);
  const stack = active && registry.find(active.adapter, active.op)?.stack;
  if (!active || !stack) throw new ReadRefused('no-drift-read', `The plan has no line ${quoted(member)} in ${release.environment}.`);
  const secret = (reference: string): string | undefined => secretAtHand(reference, environment);
  for (const reference of active.secrets) redactor.register(secret(reference) ?? '', reference);
  return { line: stack.of(resolved(active, secret)), environment: release.environment, root: release.folder };
}

const environmentsOf = ({ plan }: PlanFile, member: string): readonly string[] => plan.lines.find(({ id }) => id === member)?.environments ?? plan.environments;

/** Other lines' outputs are unknown here, so those variables stay unset and the stack's own defaults apply. */
const resolved = ({ params }: ActiveLine, secret: (reference: string) => string | undefined) =>
  resolveParams(params, { output: () => ({ value: undefined, sensitive: true }), secret });

/** A local read resolves only `env://` secrets, and contacts no secret manager. */
function secretAtHand(reference: string, environment: Surroundings['environment']): string | undefined {
  const parsed = parseReference(reference);
  return parsed?.scheme === 'env' ? environment[parsed.name] : undefined;
}
