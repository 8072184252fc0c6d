import { expect, test } from 'vitest';
import { parseComment } from './comment-commands.ts';

const parse = (flags: string) => parseComment(`/lockkeeper apply ${flags}`)?.command;

test.each([
  ['--target aws_instance.web["a b"]', 'aws_instance.web["a b"]'],
  ['--target=aws_instance.web["a b"]', 'aws_instance.web["a b"]'],
  [`-target='aws_instance.web["a b"]'`, 'aws_instance.web["a b"]'],
  ['--target "aws_instance.web[\\"a b\\"]"', 'aws_instance.web["a b"]'],
  ['--target "aws_instance.web["a b"]"', 'aws_instance.web["a b"]'],
  ['--target `aws_instance.web["a b"]`', 'aws_instance.web["a b"]'],
  ['—target aws_instance.web[“a b”]', 'aws_instance.web["a b"]'],
  [`--target module.m["it's"].a.b["x\\"] y"]`, `module.m["it's"].a.b["x\\"] y"]`],
  ['--target urn:pulumi:dev::shop::a:b:C$d:e:F::name', 'urn:pulumi:dev::shop::a:b:C$d:e:F::name'],
])('%s is one address', (flag, address) => {
  expect(parse(`--only net ${flag}`)).toEqual({
    release: { verb: 'apply', selection: { only: ['net'], target: [address] } },
  });
});

test('flags inside an address stay part of it', () => {
  expect(parse('--only net --replace a.b["x --env production -destroy"]')).toEqual({
    release: { verb: 'apply', selection: { only: ['net'], replace: ['a.b["x --env production -destroy"]'] } },
  });
});

test('lines are sorted and named once, and --env narrows the command', () => {
  expect(parse('--only b --env production --only a --only b')).toEqual({
    release: { verb: 'apply', selection: { only: ['a', 'b'] } },
    only: { env: 'production' },
  });
});

test.each([
  ['', 'needs --only'],
  ['--env production', 'needs --only'],
  ['net', 'not a flag'],
  ['--only', 'not a flag'],
  ['--only a b', 'not a flag'],
  ['--only a unless it fails', 'not a flag'],
  ['--only --target a.b', 'not a flag'],
  ['--only a -- -target=a.b', 'not a flag'],
  ['--only a --target a.b["x', 'unclosed quote'],
  ['--only a --var x=1', 'unknown or repeated'],
  ['--only a --env x --env y', 'unknown or repeated'],
  ['--only a --env ""', 'no valid value'],
  ['--only ""', 'must not be empty'],
  ["--only a --target '-destroy'", 'must not start with'],
  ['--only a --target a.b["\u202e"]', 'control characters'],
  ['--only a --only b --replace a.b', 'exactly one line'],
  ['--replace a.b', 'need --only'],
  [Array.from({ length: 101 }, (_, at) => `--only l${at}`).join(' '), 'at most 100'],
  [`--only a --target "${'["a"]'.repeat(7000)}`, 'too long'],
])('apply %#: invalid flags select nothing', (flags, fault) => {
  expect(parse(flags)).toEqual({ release: { verb: 'apply', fault: expect.stringContaining(fault) } });
});
