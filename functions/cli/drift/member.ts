import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ReadRefused } from '../../../shared/iac/definition/refused-read.ts';
import { defaultPlanName } from '../../../shared/model/config/plan.ts';
import { planWithPath } from '../../../shared/plan/plan-path.ts';
import { listed, quoted } from '../../../shared/text/quoted.ts';
import { pathInRepository } from '../checkout/git/pushed.ts';
import { findRemote } from '../checkout/git/remote.ts';
import { listedPlans } from '../checkout/project/listed-plans.ts';
import { configuredPlans, isFile } from '../checkout/project/plan-name.ts';
import { resolveCheckout } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { DriftInput } from '../model/input.ts';

/**
 * Sets `plan` to the file that `--member` selects. Members are the plans in lockkeeper.yaml. Locally, `main` also stands for the selected file.
 * @throws ReadRefused if the member is unknown or ambiguous.
 */
export async function resolveMember(input: DriftInput, { cwd }: Pick<Context, 'cwd'>): Promise<DriftInput> {
  const { member, installation, plan } = input;
  if (installation === undefined) {
    if (member === undefined || (member === defaultPlanName && isFile(cwd, plan))) return input;
    const checkout = await resolveCheckout(cwd);
    const { plans } = await listedPlans(checkout);
    const found = plans.find(({ name }) => name === member);
    if (found) return { ...input, plan: relative(realpathSync(cwd), join(realpathSync(checkout.folder), found.path)) };
    if (member === defaultPlanName || member === plan) return input;
    const names = plans.length === 0 ? defaultPlanName : plans.map(({ name }) => name).join(', ');
    const message = `Unknown member ${quoted(member)}. Without --installation, use ${names} or the id of a stack line.`;
    throw new ReadRefused('no-drift-read', message);
  }
  const { root } = await findRemote(cwd);
  const plans = await configuredPlans(root);
  const names = listed(plans.map(({ name }) => name));
  const found =
    member === undefined
      ? planWithPath(plans, pathInRepository(root, cwd, plan))
      : plans.find(({ name }) => name === member);
  if (found) return { ...input, plan: relative(cwd, join(root, found.path)) };
  if (member !== undefined)
    throw new ReadRefused('no-drift-read', `lockkeeper.yaml has no plan ${quoted(member)}. Available plans: ${names}.`);
  if (plans.length > 1)
    throw new ReadRefused('member-required', `lockkeeper.yaml has several plans: ${names}. Select one with --member.`);
  return input;
}
