import { expect, it } from 'vitest';
import { createMasking } from '../../../drift/format/masking.ts';
import { rootNode } from '../../../json/json-node.ts';
import { markState } from './findings.ts';

it('masks a structured secret, except the settings that name a resource or are its numbers', () => {
  const login = { engine: 'postgres', port: 5432, user: 'sunshine' };
  const secret = {
    '4dabf18193072939515e22adb298388d': '1b47061264138c4ac30d75fd1eb44270',
    plaintext: JSON.stringify(login),
  };
  const inputs = { login: secret, port: 5432, copy: 'sunshine' };
  const masking = createMasking();

  markState(
    rootNode({ resources: [{ urn: 'urn:pulumi:dev::shop::aws:rds/instance:Instance::postgres', inputs }] }),
    masking,
  );

  expect(masking.maskText(Object.values(login).join(' '))).toBe('postgres 5432 [REDACTED]');
});
