import { expect, test } from 'vitest';
import { completeBody, maskWarnings, type Update } from '../http-api/unmanaged/body.ts';
import { keycloak } from './keycloak.ts';

const client = { clientId: 'shop', publicClient: false, bearerOnly: false, serviceAccountsEnabled: true };
const authorizing = { authorizationServicesEnabled: true };

const update = (live: object, own: object): Update => ({
  endpoint: { method: 'PUT', path: '/clients/1' },
  encoding: 'json',
  section: 'update',
  settings: {},
  live: { ...client, ...live },
  own,
  declared: own,
  managed: Object.keys(own),
});

test.each([{ publicClient: true }, { bearerOnly: true }, { serviceAccountsEnabled: false }])(
  '%j is refused while authorization services stay on',
  (own) => {
    expect(() => completeBody(update(authorizing, own))).toThrow('authorization policies');
    expect(completeBody(update(authorizing, { ...own, authorizationServicesEnabled: false })).own).toMatchObject(own);
    expect(completeBody(update({}, own)).own).toEqual(own);
  },
);

test('a plan warns of a client that would lose its secret, but a restore may make it public', () => {
  const toPublic = update({ secret: 'canary-0001' }, { publicClient: true });
  const warnings = JSON.stringify(maskWarnings(toPublic));
  expect(warnings).toContain('delete its secret');
  expect(warnings).not.toContain('canary');
  expect(completeBody(toPublic).own).toEqual({ publicClient: true });
});

test.each([
  ['delete its service account', { serviceAccountsEnabled: false }],
  ['add client scopes', { protocol: 'openid-connect' }],
])('an update is refused if Keycloak would %s, until someone makes the change there', (says, own) => {
  const lossy = update({ protocol: 'saml' }, own);
  expect(() => keycloak.beforeUpdate?.(lossy)).toThrow(says);
  expect(maskWarnings(lossy)[0]?.message).toContain(says);
  expect(maskWarnings(update(own, own))).toEqual([]);
});
