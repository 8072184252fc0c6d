import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { cloned } from '../checkout/clone.fixture.ts';
import { inputSchema, readStep, type Step } from './inputs.ts';

const clone = cloned({ 'web/release.plan.yml': '', 'web/src/app.ts': '' });
afterAll(clone.remove);

function read(inputs: Record<string, string>): Step {
  const environment = Object.fromEntries(
    Object.entries(inputs).map(([name, value]) => [`INPUT_${name.toUpperCase()}`, value]),
  );
  return readStep({ environment, cwd: clone.folder, version: '1' });
}

it('has the inputs and defaults of action.yml', () => {
  const declared: Record<string, { default?: string }> = parse(
    readFileSync(new URL('../../../action.yml', import.meta.url), 'utf8'),
  ).inputs;
  expect(Object.keys(inputSchema.shape)).toEqual(Object.keys(declared));
  expect(
    read(
      Object.fromEntries(
        Object.entries(declared).map(([name, input]) => [name, input.default?.replace(/^\$\{\{.*/, '') ?? '']),
      ),
    ),
  ).toEqual(read({}));
});

it('finds the plan file as the CLI does, and names it from the repository root', () => {
  expect(read({ 'working-directory': 'web/src' })).toMatchObject({
    root: clone.folder,
    invocation: { plan: 'web/release.plan.yml' },
  });
});

it('never reads a value as a flag', () => {
  expect(read({ command: 'apply', branch: '--reconcile', environment: '--help' }).invocation).toMatchObject({
    branch: '--reconcile',
    reconcile: false,
  });
});

it('reads `stack` as `installation`, and refuses two different names', () => {
  const step = read({ command: 'plan', installation: 'Releases' });
  expect(step).toMatchObject({ inputs: { installation: 'Releases' }, invocation: { installation: 'Releases' } });
  expect(read({ command: 'plan', stack: 'Releases' })).toEqual(step);
  expect(read({ command: 'plan', installation: 'Releases', stack: 'Releases' })).toEqual(step);
  expect(() => read({ installation: 'Releases', stack: 'Old' })).toThrow(/`installation`.*Releases.*`stack`.*Old/);
});

it.each([
  ['command', 'reject', 'Input `command`'],
  ['command', 'approve', 'Input `digest`: it is empty'],
  ['digest', 'a'.repeat(64), 'it needs the command approve'],
  ['command', 'destroy', 'needs `pr` or `branch`'],
  ['dry-run', 'true', 'it needs the command rollback'],
  ['reason', 'down', 'it needs the command rollback'],
  ['wait', 'maybe', 'Input `wait`'],
  ['wait-timeout', '10m', 'a number of seconds'],
  ['memory', '4096', 'Input `memory`: expected a size'],
  ['role-duration-seconds', '60', '900'],
  ['role-to-assume', 'deployer', 'ARN'],
  ['working-directory', 'api', 'is not a folder'],
  ['plan', '../other.yaml', 'outside the repository'],
  ['pr', 'abc', 'positive integer'],
])('rejects %s: %s', (name, value, message) => {
  expect(() => read({ [name]: value })).toThrow(message);
});

it('`memory` is the command’s budget', () => {
  expect(read({ command: 'plan', memory: '4GiB' }).invocation.memory).toBe(2 ** 32);
});

it('reads one line or address from each row, and only for plan and apply', () => {
  const selection = { only: 'net', target: 'a.b["x, y"]\r\n\n  module.m\n' };
  expect(read({ command: 'apply', 'working-directory': 'web', ...selection }).invocation).toMatchObject({
    only: ['net'],
    target: ['a.b["x, y"]', 'module.m'],
  });
  expect(() => read({ command: 'destroy', pr: '7', ...selection })).toThrow(
    '`only`: it needs the command plan or apply',
  );
});

it.each([{ command: 'rollback', 'dry-run': 'true' }, { command: 'plan-rollback' }])(
  'reads %j as a dry run',
  (given) => {
    expect(read({ ...given, environment: 'production', reason: '--to "it’s" down' }).invocation).toMatchObject({
      command: 'rollback',
      dryRun: true,
      reason: '--to "it’s" down',
    });
  },
);

it('passes the inputs of a rollback, and refuses them for another command', () => {
  const inputs = {
    command: 'rollback',
    environment: 'production',
    to: '3f2a9c8',
    include: 'a, b\nc',
    reconcile: 'true',
  };
  expect(read(inputs).invocation).toMatchObject({
    env: 'production',
    to: '3f2a9c8',
    include: ['a', 'b', 'c'],
    reconcile: true,
  });
  expect(() => read({ ...inputs, environment: '' })).toThrow(/`environment`: rollback needs it/);
  expect(() => read({ ...inputs, command: 'apply' })).toThrow(/`to`: it needs the command rollback/);
});
