import { join, relative } from 'node:path';
import { listed, quoted } from '../../../shared/errors/quoted.ts';
import { planWithPath } from '../../../shared/plan/plan-path.ts';
import { configuredPlans, defaultPlanName } from '../checkout/plan-name.ts';
import { pathInRepository } from '../checkout/pushed.ts';
import { findRemote } from '../checkout/remote.ts';
import type { Context } from '../model/context.ts';
import type { DriftInput } from '../model/input.ts';
import { ReadRefused } from './refused-read.ts';

/**
 * Sets `plan` to the file that `--member` selects. With `--stack`, members are the plans in lockkeeper.yaml; locally there is only one.
 * @throws ReadRefused if the member is unknown or ambiguous.
 */
export async function resolveMember(input: DriftInput, { cwd }: Pick<Context, 'cwd'>): Promise<DriftInput> {
  const { member, stack, plan } = input;
  if (stack === undefined) {
    if (member === undefined || member === defaultPlanName) return input;
    throw new ReadRefused('no-drift-read', `Unknown member ${quoted(member)}. Without --stack, use ${defaultPlanName} or the id of a stack line.`);
  }
  const { root } = await findRemote(cwd);
  const plans = await configuredPlans(root);
  const names = listed(plans.map(({ name }) => name));
  const found = member === undefined ? planWithPath(plans, pathInRepository(root, cwd, plan)) : plans.find(({ name }) => name === member);
  if (found) return { ...input, plan: relative(cwd, join(root, found.path)) };
  if (member !== undefined) throw new ReadRefused('no-drift-read', `lockkeeper.yaml has no plan ${quoted(member)}. Available plans: ${names}.`);
  if (plans.length > 1) throw new ReadRefused('member-required', `lockkeeper.yaml has several plans: ${names}. Select one with --member.`);
  return input;
}
