import { describe, expect, it } from 'vitest';
import { rootNode } from '../../json/json-node.ts';
import { markPlan } from '../readers/terraform-plan.ts';
import { createMasking, type Masking } from './masking.ts';

const image = 'quay.io/prometheus/kube-rbac-proxy:v1';

describe.each<[string, (secret: unknown, names: string[]) => Masking['maskText']]>([
  [
    'before',
    (secret, names) => {
      const masking = createMasking();
      masking.publish(names);
      masking.mark(secret);
      return masking.maskText;
    },
  ],
  [
    'after',
    (secret, names) => {
      const masking = createMasking();
      masking.mark(secret);
      masking.publish(names);
      return masking.maskText;
    },
  ],
])('with names that are published %s the secret', (_, maskOf) => {
  const source = { access: 'proxy', type: 'prometheus', orgId: 1, editable: false, bind: 'sunshine' };

  it.each([source, JSON.stringify(source), JSON.stringify([source], undefined, 20)])(
    'only the settings that a name has stay readable: %#',
    (secret) => {
      const mask = maskOf(secret, [image]);
      const readable = [image, '1', `${' '.repeat(30)}{`, '"editable": false,', '"type": "prometheus",'];

      expect(readable.map(mask)).toEqual(readable);
      expect(mask('-psunshine')).toBe('-p[REDACTED]');
      expect(mask(JSON.stringify(source))).not.toContain('sunshine');
    },
  );

  it.each<[string, unknown, string]>([
    ['a whole secret', 'prometheus', 'prometheus'],
    ['a short whole secret', '1', '1'],
    ['a whole secret that is also a part', [source, 'prometheus'], 'prometheus'],
    ['a part that is also a whole secret', ['prometheus', source], 'prometheus'],
    ['a whole secret as JSON', '"prometheus"', 'prometheus'],
    ['a password', { ...source, password: 'prometheus' }, 'prometheus'],
    ['a short password', { password: 1 }, '1'],
    ['one of several passwords', { passwords: { ada: ['proxy'] } }, 'proxy'],
    ['the value of a named password', { name: 'DB_PASSWORD', value: 'proxy' }, 'proxy'],
    ['a token', { bind: 'x7Kq92mZ' }, 'x7Kq92mZ'],
    ['a passphrase', { bind: 'correct-horse-battery-staple' }, 'correct-horse-battery-staple'],
    ['a long number', { bind: 482193 }, '482193'],
    ['a password’s line', 'user: ada\npassword: proxy\n', 'password: proxy'],
  ])('%s stays masked, even if a name has it [SEC-7190]', (_, secret, text) => {
    expect(maskOf(secret, [image, text])(text)).toBe('[REDACTED]');
  });

  it('a document is no name', () => {
    expect(maskOf(source, [JSON.stringify(source)])('sunshine')).toBe('[REDACTED]');
  });
});

it('a Terraform configuration shows which parts of a sensitive value are settings', () => {
  const login = { engine: 'postgres', port: 5432, region: 'eu-west-1', user: 'sunshine', pool: 'moonlight' };
  const expressions = { engine: { constant_value: 'postgres' }, port: { constant_value: 5432 } };
  const masking = createMasking();
  markPlan(
    rootNode({
      variables: { region: { value: 'eu-west-1' }, login: { value: login } },
      configuration: {
        root_module: {
          resources: [{ address: 'a_b.c', expressions: { ...expressions, data: { constant_value: login } } }],
          variables: { login: { sensitive: true }, other: { sensitive: true, default: 'moonlight' } },
        },
      },
    }),
    masking,
  );

  expect(masking.maskText(Object.values(login).join(' '))).toBe('postgres 5432 eu-west-1 [REDACTED] [REDACTED]');
});
