import type { CommandRecord } from '../../../events/command-record.ts';
import { codedError } from '../../errors/error.ts';
import type { Policy } from '../../model/config/policy.ts';
import type { MoveTarget } from '../../model/run/purpose/purpose.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { listedPlan } from './stored-plans.ts';

/** Where a `move` transfers to. @throws LockkeeperError PLAN_MISSING */
export function moveTargetIn({ plans }: Policy, { to = '', as }: Pick<CommandRecord, 'to' | 'as'>): MoveTarget {
  const plan = listedPlan(plans, to);
  if (plan) return { plan, ...(as === undefined ? {} : { line: as }) };
  const message = `lockkeeper.yaml on the default branch has no plan ${quoted(to)}. It lists ${listed(plans.map(({ name }) => name))}.`;
  throw codedError('PLAN_MISSING', message, 'Pass a listed plan to --to, or add the file to `plans` first.');
}
