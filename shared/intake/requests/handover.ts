import type { CommandRecord } from '../../../events/command-record.ts';
import { codedError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { RunOptions } from '../../model/run/run-request.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { listedPlan } from './stored-plans.ts';

/** The options that turn a prune into a `forget` or `move`. Empty for other commands. @throws LockkeeperError PLAN_MISSING */
export function handoverOptions(
  { plans }: Policy,
  verb: string,
  { to = '', as, orphans }: Pick<CommandRecord, 'to' | 'as' | 'orphans'>,
): Pick<RunOptions, 'forget' | 'orphans' | 'moveTo'> {
  if (verb !== 'move') return verb === 'forget' ? { forget: true, ...(orphans && { orphans }) } : {};
  const plan = listedPlan(plans, to);
  if (plan) return { moveTo: { plan, ...(as === undefined ? {} : { line: as }) } };
  const message = `lockkeeper.yaml on the default branch has no plan ${quoted(to)}. It lists ${listed(plans.map(({ name }) => name))}.`;
  throw codedError('PLAN_MISSING', message, 'Pass a listed plan to --to, or add the file to `plans` first.');
}
