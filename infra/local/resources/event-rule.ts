import { z } from 'zod';
import { patternSchema } from '../events/pattern.ts';
import { targetSchema } from '../events/targets.ts';
import { arn } from '../template/endpoints.ts';
import { named } from './identity.ts';
import type { ResourceKind } from './kind.ts';

const properties = z.looseObject({
  EventPattern: patternSchema,
  EventBusName: z.string().default('default'),
  State: z.string().default('ENABLED'),
  Targets: z.array(targetSchema).default([]),
});

/** An EventBridge rule that matches events by pattern. */
export const eventRule: ResourceKind = {
  types: ['AWS::Events::Rule'],
  identity: named('Name', (name) => ({ Arn: arn('events', `rule/${name}`) })),
  create(resource, { bus, targets }) {
    const rule = properties.parse(resource.properties);
    if (rule.State === 'DISABLED') return;
    for (const target of rule.Targets) targets.check(resource.id, target);
    bus.addRule({ busName: rule.EventBusName, pattern: rule.EventPattern, targets: rule.Targets });
  },
};
