import { expect, test } from 'vitest';
import { kindsByType } from '../local/resources/kinds.ts';
import type { Endpoints } from '../local/template/endpoints.ts';
import { templateSchema } from '../local/template/template.ts';
import { modelOf } from '../local/template/template-model.ts';
import { synthesizeTemplate } from '../template.ts';
import { awsTiming } from './timing.ts';

const template = templateSchema.parse(synthesizeTemplate({ timing: awsTiming }));

test.each([
  [{ ControlConcurrency: '10', LineConcurrency: '50' }, [10, 50, 2, 2]],
  [{ ControlConcurrency: '2', LineConcurrency: '4' }, ['2', '4', 2, 2]],
])('the parameters %j limit the queue mappings to %j', (parameters, limits) => {
  const mappings = modelOf(template, kindsByType, {} as Endpoints, parameters).resources.filter(
    ({ type }) => type === 'AWS::Lambda::EventSourceMapping',
  );
  expect(mappings.map(({ properties }) => properties['ScalingConfig'])).toEqual(
    limits.map((MaximumConcurrency) => ({ MaximumConcurrency })),
  );
});
