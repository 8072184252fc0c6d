import { expect, it } from 'vitest';
import { ofType } from '../../test/support/template/reading.ts';
import { synthesizeTemplate } from '../template.ts';
import { awsTiming } from './timing.ts';

const without = synthesizeTemplate({ timing: awsTiming });
const template = synthesizeTemplate({ timing: awsTiming, console: true });
const ofConsole = (type: string) => ofType(template, type).filter(([id]) => id.startsWith('Console'));

it('is absent unless asked for, and changes no other resource than the controller [SEC-1060]', () => {
  expect(JSON.stringify(without)).not.toMatch(/console/i);
  const changed = Object.keys(without.Resources).filter(
    (id) => JSON.stringify(without.Resources[id]) !== JSON.stringify(template.Resources[id]),
  );
  expect(changed).toEqual([expect.stringMatching(/^FunctionsRunControllerFunction/)]);
});

it('has a throttled API of its own, whose log has no path, query or cookie [SEC-1061]', () => {
  const [api] = ofConsole('AWS::ApiGatewayV2::Api').map(([id]) => ({ Ref: id }));
  const [stage] = ofConsole('AWS::ApiGatewayV2::Stage').map(([, { Properties }]) => Properties);
  expect(stage).toMatchObject({
    ApiId: api,
    DefaultRouteSettings: { ThrottlingRateLimit: 20, ThrottlingBurstLimit: 40 },
    AccessLogSettings: { Format: expect.not.stringMatching(/path|query|header|cookie/i) },
  });
  expect(ofConsole('AWS::ApiGatewayV2::Route').map(([, { Properties }]) => Properties)).toMatchObject(
    ['GET /', 'GET /{path+}', 'POST /{path+}'].map((RouteKey) => ({ RouteKey, ApiId: api })),
  );
});

it('reads only its own secret, which no other role can read [SEC-1062]', () => {
  const [own = 'missing'] = ofConsole('AWS::SecretsManager::Secret').map(([id]) => id);
  const roles = ofType(template, 'AWS::IAM::Role').map(([id, role]) => ({ id, text: JSON.stringify(role) }));
  const readers = roles.filter(({ text }) => text.includes(own));
  expect(readers.map(({ id }) => id)).toEqual([expect.stringMatching(/^Console/)]);
  expect(readers[0]?.text.match(/\{"Action":[^{]*(secretsmanager|ssm):.*?\}\}/g)).toEqual([
    `{"Action":"secretsmanager:GetSecretValue","Effect":"Allow","Resource":{"Ref":"${own}"}}`,
  ]);
  // The controller reads `<prefix>/*/*`.
  expect(template.Resources[own]?.Properties?.['Name']).toBe('lockkeeper/console');
});

it('retains nothing, so that it can be added again under the same names', () => {
  const added = Object.entries(template.Resources).filter(([id]) => !(id in without.Resources));
  expect(new Set(added.map(([, { DeletionPolicy = 'Delete' }]) => DeletionPolicy))).toEqual(new Set(['Delete']));
});
