/** The CDK validates the example's template, which takes many seconds. */
import { createRequire } from 'node:module';
import type { Stack } from 'aws-cdk-lib';
import { Template } from 'aws-cdk-lib/assertions';
import { expect, test } from 'vitest';
import { busEvents } from '../../../events/bus-events.ts';
import { fencesOf } from './fences.ts';

const page = 'docs/reference/events.md';
const types = Object.keys(busEvents);

test('the webhook example synthesizes a rule that sends these events, and keeps those it cannot deliver', () => {
  const example = fencesOf(page).find(({ info }) => info === 'ts')?.body ?? '';
  const script = example.replace(
    /^import (\{.*\}) from ('.*');$/gm,
    (_, names: string, from: string) => `const ${names.replaceAll(' as ', ': ')} = require(${from});`,
  );
  const stack = new Function('require', `${script}\nreturn stack;`)(createRequire(import.meta.url)) as Stack;
  const template = Template.fromStack(stack);
  template.hasResourceProperties('AWS::Events::ApiDestination', { HttpMethod: 'POST' });
  template.hasResourceProperties('AWS::IAM::Policy', {
    PolicyDocument: { Statement: [{ Action: 'events:InvokeApiDestination' }] },
  });
  template.resourceCountIs('AWS::SQS::QueuePolicy', 1);
  expect(JSON.stringify(template.toJSON())).toContain('{{resolve:secretsmanager:release-webhook-key');
  const [{ Properties: rule } = {}] = Object.values(template.findResources('AWS::Events::Rule'));
  expect(rule).toMatchObject({ EventPattern: { source: ['lockkeeper'] }, Targets: [{ DeadLetterConfig: {} }] });
  const wanted: (string | { prefix: string })[] = rule.EventPattern['detail-type'];
  const isSent = (type: string): boolean =>
    wanted.some((one) => (typeof one === 'string' ? one === type : type.startsWith(one.prefix)));
  expect([...types, 'run.settled', 'plan.stale', 'drift.found'].filter(isSent)).toEqual(types);
});
