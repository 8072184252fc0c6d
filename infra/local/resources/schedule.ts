import { z } from 'zod';
import { type Target, targetSchema } from '../events/targets.ts';
import { arn } from '../template/endpoints.ts';
import { unsupported } from '../template/unsupported.ts';
import { identityOf, physicalName } from './identity.ts';
import type { ResourceKind } from './kind.ts';

const properties = z.looseObject({
  ScheduleExpression: z.string(),
  State: z.string().default('ENABLED'),
  Target: targetSchema.extend({ RoleArn: z.string().optional() }),
});

/** An EventBridge Scheduler schedule. */
export const schedule: ResourceKind = {
  types: ['AWS::Scheduler::Schedule'],
  identity(declared) {
    const name = physicalName(declared, 'Name');
    return identityOf(name, name, { Arn: arn('scheduler', `schedule/default/${name}`) });
  },
  async create(resource, { schedules, targets, roles }) {
    const { ScheduleExpression, State, Target } = properties.parse(resource.properties);
    if (State === 'DISABLED') return;
    targets.check(resource.id, Target);
    refuseUnknown(resource.id, Target.Input);
    const role = await roles.assume('scheduler', Target.RoleArn);
    const action = Target.Arn.includes(':sqs:') ? 'sqs:SendMessage' : 'lambda:InvokeFunction';
    const fire = (): void => {
      if (!role.refusal(action, Target.Arn)) targets.deliverAll([timed(Target)], {});
    };
    schedules.add({ id: resource.id, expression: ScheduleExpression, fire });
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
