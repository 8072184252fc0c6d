import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createPieceFinder } from './pieces.ts';
import { createRedactor } from './redactor.ts';

const random = (seed: string) => createHash('sha512').update(seed).digest('base64url');
const token = `CANARY${random('a')}${random('b')}`;
const password = `CANARY ${random('c').replace(/(.{7})/g, '$1\\&ü!')}`;

function masked(text: string, ...secrets: string[]) {
  const redactor = createRedactor();
  for (const secret of secrets) redactor.register(secret);
  return redactor.maskOutput(text);
}

const hex = (secret: string) => Buffer.from(secret).toString('hex');
const wrap = (text: string, width: number) => text.match(new RegExp(`.{${width}}`, 'g')) ?? [];

describe.each([token, password])('a secret in pieces', (secret) => {
  const encodings = {
    plain: wrap(secret, 20),
    Base64: wrap(Buffer.from(secret).toString('base64'), 24),
    'Base64 after a name': wrap(Buffer.from(`name:${secret}`).toString('base64url'), 40).slice(1),
    hex: wrap(hex(secret).toUpperCase(), 32),
    od: wrap(hex(secret), 32).map((line) => wrap(line, 2).join(' ')),
    xxd: wrap(hex(secret), 32).map((line) => wrap(line, 4).join(' ')),
  };
  const frames = {
    'after a prefix': (line: string) => `[log] ${line}`,
    'between other lines': (line: string) => `${line}\r\nworking…`,
    'in JSON': (line: string) => JSON.stringify({ text: line }),
  };
  for (const [encoding, lines] of Object.entries(encodings))
    it.each(Object.entries(frames))(`is masked as ${encoding}, %s`, (_, frame) => {
      const expected = lines.map(() => frame('[REDACTED]')).join('\n');
      expect(masked(lines.map(frame).join('\n'), secret).replace(/(\[REDACTED])+/g, '$1')).toBe(expected);
    });
});

it('keeps short pieces, indentation, and the host of a URL', () => {
  const url = 'postgres://shop:CANARY-1@orders.eu-central-1.example.test:5432/shop?sslmode=require';
  const config = `CANARY-2 ${' '.repeat(20)}name: CANARY-3 and the rest`;
  const text = `${token.slice(30, 45)}\nCannot reach "orders.eu-central-1.example.test".\nGet "https://cluster.example.test:6443/api"\n${' '.repeat(20)}name: x`;
  expect(
    masked(
      text,
      token,
      url,
      config,
      '{"a": "CANARY-4", "server": "https://cluster.example.test:6443", "b": "CANARY-5"}',
    ),
  ).toBe(text);
});

it('masks a secret with colour codes inside', () => {
  expect(masked(`<${token.replace(/(.{5})(?=.)/g, '$1\u001b[01;31m\u001b[K')}>`, token)).toBe('<[REDACTED]>');
});

it('masks a long piece of a repetitive secret', () => {
  const secret = `CANARY-${'ab'.repeat(20_000)}-${token}`;
  expect(masked(`<${'ab'.repeat(100_000)}>`, secret)).toBe('<[REDACTED]>');
});

it.each(['', 'u', 'uu'])('finds exactly 16 characters in Base64, after "%s"', (prefix) => {
  for (const at of [30, 31, 32])
    expect(createPieceFinder([token])(btoa(`${prefix}${token.slice(at, at + 16)}!`))).toHaveLength(1);
});

it.each([
  [JSON.stringify({ email: 'deploy@shop.iam.gserviceaccount.com', key: token }), 'reader@blog.iam.gserviceaccount.com'],
  [`postgres://shop:${token}@db.example.test/storefront_production?sslmode=require`, 'storefront_production'],
  [`name: arn:aws:eks:eu-central-1:123456789012:cluster/a\ntoken: ${token}`, 'arn:aws:sqs:eu-central-1:123456789012:b'],
  [`Server=db;Database=storefront_production;Password=${token};`, 'storefront_production'],
  [`app:${token}@tcp(db:3306)/storefront_production?parseTime=true`, 'storefront_production'],
  [`host=db dbname=analyticsproduction2024 password=${token} sslmode=require`, 'analyticsproduction2024'],
  [JSON.stringify({ password: token, dsn: 'tcp://db/storefront_production/a', by: 'a@b' }), 'storefront_production'],
  [`postgres://app:${token}@db/storefront_production?user=app@server`, 'storefront_production'],
  [`a: b\ndb: {password: ${token}, name: storefront_production}`, 'storefront_production'],
  [`a=b\nsasl.password=${token} topic.name=storefront_production`, 'storefront_production'],
  [`secret:\n  name: storefront_production # main\n  password: ${token}`, 'storefront_production'],
])('in a value, finds only the secret part of %s', (secret, ordinary) => {
  const piecesIn = createPieceFinder([secret]);
  expect([piecesIn(ordinary), piecesIn(token.slice(40, 60))]).toEqual([[], [{ start: 0, end: 20 }]]);
});

it.each([
  'https://store.example.test/a?sv=1&sig=@&x=1',
  'https://api.example.test/?api_key=@',
  'Server=db;secret=@;User=a',
  '<db><password>@</password></db>',
  'MODE=prod\nURL=postgres://app:@@db.example.test/x',
  '{"user": "a", "password": "@"}',
  "user: a\npassphrase: '@'",
  "<?php\nreturn ['password' => '@'];",
  'MODE=prod\nDB_PASSWORD=@',
  'secret:\n  password: |2\n    @\nhost: b',
  'user: a\npassword: >-\n  @\nhost: b',
])('finds a piece of the credential in %s', (form) => {
  const spaced = form.includes('://') ? [] : ['several plain words with spaces'];
  for (const credential of ['Xk3-pQ9!mN2/vB7&zR4-tY8!CANARY', ...spaced])
    expect(createPieceFinder([form.replace('@', credential)])(credential.slice(3, 23))).toHaveLength(1);
});
