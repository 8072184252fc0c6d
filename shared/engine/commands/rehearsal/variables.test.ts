import { expect, test } from 'vitest';
import { createRedactor } from '../../../redact/redactor.ts';
import { findConnections } from './connections.ts';
import { isComplete } from './source.ts';
import { placeholder, rehearsalVariables } from './variables.ts';

const [host, password] = ['ep-live.example', 'canary/of:live'];
const login = `app:${encodeURIComponent(password)}`;
const copy = { host: 'ep-copy.example', port: 5432, password: 'of@copy' };

/** @param secrets variables whose values come from secrets. */
function onCopy(secrets: Record<string, string>, literals: Record<string, string> = {}): Record<string, string> {
  const redactor = createRedactor();
  for (const value of Object.values(secrets)) redactor.register(value);
  const env = { ...secrets, ...literals };
  const sources = findConnections(env)
    .filter(isComplete)
    .filter(({ address }) => address.host === host);
  const given = Object.entries(env).map(([name, value]) => [`env.${name}`, { value, sensitive: name in secrets }]);
  const logins = Object.fromEntries(sources.map(({ variable }) => [variable, copy]));
  const { variables } = rehearsalVariables(Object.fromEntries(given), sources, logins, redactor.contains);
  return Object.fromEntries(Object.entries(variables).map(([path, { value }]) => [path.slice('env.'.length), value]));
}

test.each([
  [`postgres://${login}@${host}/shop`, 'postgres://app:of%40copy@ep-copy.example/shop'],
  [
    `postgresql+asyncpg://${login}@${host}:5432/shop?sslmode=require&schema=billing`,
    'postgresql+asyncpg://app:of%40copy@ep-copy.example:5432/shop?sslmode=require&schema=billing',
  ],
  [`ecto://${login}@${host.toUpperCase()}/shop`, 'ecto://app:of%40copy@ep-copy.example/shop'],
  [
    `jdbc:postgresql://${host}/shop?user=app&password=${encodeURIComponent(password)}`,
    'jdbc:postgresql://ep-copy.example/shop?user=app&password=of%40copy',
  ],
  [
    `postgres://${login}@${host}/shop?options=endpoint%3Dep-live&hostaddr=192.0.2.1&sslpassword=x`,
    'postgres://app:of%40copy@ep-copy.example/shop',
  ],
  [
    `host=${host} user=app password='${password}' dbname=shop sslmode=require`,
    'host=ep-copy.example user=app password=of@copy dbname=shop sslmode=require',
  ],
])('%s leads to the copy', (given, expected) => {
  expect(onCopy({ URL: given })).toEqual({ URL: expected });
});

test('the parts of a connection lead to the copy, even if each is a secret', () => {
  const kept = { DB_PORT: '5432', DB_USER: 'owner', DB_NAME: 'shop', DB_SSLMODE: 'require' };
  expect(onCopy({ DB_HOST: host, DB_PASSWORD: password, ...kept })).toEqual({
    DB_HOST: copy.host,
    DB_PASSWORD: copy.password,
    ...kept,
  });
});

test('a URL takes its login from the variables beside it', () => {
  expect(
    onCopy({ FLYWAY_PASSWORD: password }, { FLYWAY_URL: `jdbc:postgresql://${host}/shop`, FLYWAY_USER: 'app' }),
  ).toEqual({
    FLYWAY_URL: 'jdbc:postgresql://ep-copy.example/shop',
    FLYWAY_USER: 'app',
    FLYWAY_PASSWORD: copy.password,
  });
});

test('every other secret, and any other text with the host or password, is withheld [MUT-1140]', () => {
  const url = `postgres://${login}@${host}/shop`;
  const secrets = {
    KEY: 'canary-key',
    CONFIG: JSON.stringify({ url }),
    CACHE_URL: 'redis://u:canary-cache@cache.example',
  };
  const literals = { FLAGS: `--host ${host}`, HEADER: 'Bearer canary-key' };
  expect(
    onCopy({ URL: `${url}?application_name=canary-key`, ...secrets }, { ...literals, MODE: 'production' }),
  ).toEqual({
    URL: 'postgres://app:of%40copy@ep-copy.example/shop',
    ...Object.fromEntries(Object.keys({ ...secrets, ...literals }).map((name) => [name, placeholder])),
    MODE: 'production',
  });
});

test.each([
  ['several hosts', `postgres://${login}@${host}:5432,other.example:5432/shop`],
  ['a document', JSON.stringify({ url: `postgres://${login}@${host}/shop` })],
  ['no password', `postgres://app@${host}/shop`],
])('a connection with %s is found, and cannot be redirected', (_what, value) => {
  expect(findConnections({ URL: value }).map((one) => [one.isPostgres, isComplete(one)])).toEqual([[true, false]]);
});
