import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { scopeName, scopeOwner, shortSlugOf } from './scope.ts';

const branch = (name: string, defaultBranch: string | undefined = 'main') =>
  scopeName({ pullRequest: undefined, branch: name, defaultBranch });

describe('a scope', () => {
  it('has a short slug that never changes', () => {
    expect(['main', 'pr-42', branch('abc')].map(shortSlugOf)).toEqual(['main', 'pr-42', 'b-ba7816bf8f']);
  });

  it('is the pull request’s number wherever there is one, even from a branch called main', () => {
    expect(scopeName({ pullRequest: 42, branch: 'main', defaultBranch: 'main' })).toBe('pr-42');
  });

  it('is main only on the default branch, regardless of its name', () => {
    expect(branch('trunk', 'trunk')).toBe('main');
    expect(branch('main', 'trunk')).toBe('branch-main');
    expect(branch('master', 'main')).toBe('branch-master');
  });

  it('is never main if the default branch is unknown', () => {
    expect(scopeName({ pullRequest: undefined, branch: 'main', defaultBranch: undefined })).toBe('branch-main');
  });

  it.each([
    ['feat-x', 'branch-feat-x'],
    ['feat/x', 'branch-feat~2Fx'],
    ['v1.2_rc', 'branch-v1.2_rc'],
    ['größe', 'branch-gr~C3~B6~C3~9Fe'],
    ['a#b', 'branch-a~23b'],
  ])('of the branch %s is %s', (name, scope) => {
    expect(branch(name)).toBe(scope);
  });

  it('maps back to its owner for any branch name', async () => {
    expect([scopeOwner('main'), scopeOwner('pr-42')]).toEqual(['default branch', { pullRequest: 42 }]);
    await fc.assert(
      fc.property(fc.string({ minLength: 1, unit: 'grapheme' }), (name) => {
        expect(scopeOwner(branch(name, ''))).toEqual({ branch: name });
      }),
    );
  });

  it.each(['', 'pr-0', 'pr-7x', 'branch-', 'branch-a/b', 'branch-~2f', 'branch-~FF', 'master'])(
    '%j has no owner',
    (name) => {
      expect(scopeOwner(name)).toBeUndefined();
    },
  );

  it('is unique per branch and needs no escaping', async () => {
    const names = fc.string({ minLength: 1, unit: 'grapheme' });
    await fc.assert(
      fc.property(names, names, (one, other) => {
        fc.pre(one !== other);
        expect(branch(one, '')).not.toBe(branch(other, ''));
        expect(branch(one, '')).toMatch(/^branch-[A-Za-z0-9._~-]+$/);
      }),
    );
  });
});
