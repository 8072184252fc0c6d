import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type Clone, cloned } from '../checkout/clone.fixture.ts';
import { wrongTargetError } from '../checkout/project/configured-installation.ts';
import { parseCommandLine } from '../command-line.ts';
import type { CommandSpec } from '../command-specs/spec.ts';
import type { CommandName } from '../command-table.ts';
import { commandTable } from '../command-table.ts';
import type { Invocation } from '../model/input.ts';
import { checkTarget } from './check-target.ts';

const policy = { 'lockkeeper.yaml': 'version: 1\nstack: Releases\n' };
let clone: Clone;
beforeEach(() => {
  clone = cloned(policy);
});
afterEach(() => clone.remove());

const invocation = (...argv: string[]): Invocation =>
  (parseCommandLine(argv, '0') as { invocation: Invocation }).invocation;
const where = (...argv: string[]) =>
  checkTarget(
    invocation(...argv),
    clone.folder,
    (commandTable[argv[0] as CommandName] as CommandSpec).access === 'read' ? 'read' : 'write',
  );

describe('a repository assigned to an installation', () => {
  it.each(['plan', 'apply', 'destroy'])('refuses %s without --installation and suggests the flag', async (command) => {
    const refused = where(command);
    await expect(refused).rejects.toMatchObject({
      code: 'STACK_EXISTS',
      problem: { hint: expect.stringContaining('--installation Releases'), details: { stack: 'Releases' } },
    });
  });

  it.each([['validate'], ['show'], ['runs'], ['receipt'], ['log', 'abc']])(
    'allows the read-only command %s',
    async (...argv) => {
      expect(await where(...argv)).toBeUndefined();
    },
  );

  it('allows --sim', async () => {
    expect(await where('apply', '--sim')).toBeUndefined();
  });

  it('allows --local and reports the bypass', async () => {
    expect(await where('apply', '--local')).toBe('Releases');
  });

  it('allows --installation', async () => {
    expect(await where('apply', '--installation', 'Releases')).toBeUndefined();
  });

  it('is detected from the working tree, HEAD or the default branch [SEC-95]', async () => {
    clone.write({ 'lockkeeper.yaml': 'version: 1\n' });
    await expect(where('apply')).rejects.toMatchObject({ code: 'STACK_EXISTS' });
    clone.commit({});
    await expect(where('apply')).rejects.toMatchObject({ code: 'STACK_EXISTS' });
    clone.git('push', '--quiet', 'origin', 'main');
    expect(await where('apply')).toBeUndefined();
    clone.write(policy);
    await expect(where('apply')).rejects.toMatchObject({ code: 'STACK_EXISTS' });
  });

  it('is detected even if the policy is invalid', async () => {
    clone.write({ 'lockkeeper.yaml': 'version: 1\ninstallation: Other\nenvironmnts: {}\n' });
    await expect(where('apply')).rejects.toMatchObject({ problem: { details: { stack: 'Other' } } });
  });

  it('refuses another installation', () => {
    expect(wrongTargetError('Releases', 'Other')).toMatchObject({
      code: 'STACK_EXISTS',
      problem: { hint: 'Use --installation Releases.' },
    });
  });
});

describe('--installation', () => {
  it.each([['--sim'], ['--local'], ['--state-dir', 'elsewhere'], ['--concurrency', '3'], ['--memory', '4GiB']])(
    'cannot be combined with %s',
    async (...flags) => {
      await expect(where('apply', '--installation', 'Releases', ...flags)).rejects.toMatchObject({
        code: 'USAGE',
        message: expect.stringContaining(String(flags[0])),
      });
    },
  );
});
