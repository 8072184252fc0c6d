import { z } from 'zod';
import { type Target, targetSchema } from '../events/targets.ts';
import { arn } from '../template/endpoints.ts';
import { unsupported } from '../template/unsupported.ts';
import { named } from './identity.ts';
import type { ResourceKind } from './kind.ts';

const properties = z.looseObject({
  State: z.string().default('ENABLED'),
  Target: targetSchema.extend({ RoleArn: z.string().optional() }),
});

/** An EventBridge Scheduler schedule. */
export const schedule: ResourceKind = {
  types: ['AWS::Scheduler::Schedule'],
  identity: named('Name', (name) => ({ Arn: arn('scheduler', `schedule/default/${name}`) })),
  async create(resource, { schedules, targets, roles }) {
    const { State, Target } = properties.parse(resource.properties);
    if (State === 'DISABLED') return;
    targets.check(resource.id, Target);
    refuseUnknown(resource.id, Target.Input);
    const role = await roles.assume('scheduler', Target.RoleArn);
    const action = Target.Arn.includes(':sqs:') ? 'sqs:SendMessage' : 'lambda:InvokeFunction';
    schedules.set(resource.id, () => {
      if (!role.refusal(action, Target.Arn)) targets.deliverAll([timed(Target)], {});
    });
  },
};

const scheduledTime = '<aws.scheduler.scheduled-time>';

/** Substitutes the current time for the scheduled-time context attribute. */
function timed(target: Target): Target {
  const now = new Date().toISOString().replace(/\.\d+Z$/, 'Z');
  return target.Input === undefined ? target : { ...target, Input: target.Input.replaceAll(scheduledTime, now) };
}

function refuseUnknown(owner: string, input = ''): void {
  const unknown = /<aws\.scheduler\.[a-z-]+>/.exec(input.replaceAll(scheduledTime, ''))?.[0];
  if (unknown !== undefined) throw unsupported(owner, `the context attribute ${unknown} is not supported`);
}
