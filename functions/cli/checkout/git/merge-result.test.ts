import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { cloned } from '../clone.fixture.ts';
import { checkOutMerge } from './merge-result.ts';

/** A checkout of a branch that left `main` before its last commit. */
function behind(onBranch: Record<string, string>) {
  const clone = cloned({ a: '1', b: '1' });
  onTestFinished(clone.remove);
  const base = clone.commit({ a: 'main' });
  clone.git('push', 'origin', 'main');
  clone.git('switch', '--create', 'topic', 'main~');
  return { clone, base, head: clone.commit(onBranch) };
}

it('keeps what the default branch has gained, and moves no branch', async () => {
  const { clone, base, head } = behind({ b: 'topic' });

  const merged = await checkOutMerge(clone.folder, head, 'main');

  expect(merged).toEqual({ base, commit: clone.git('rev-parse', 'HEAD') });
  expect(['a', 'b'].map((name) => readFileSync(join(clone.folder, name), 'utf8'))).toEqual(['main', 'topic']);
  expect(clone.git('rev-parse', 'main', 'topic')).toBe(`${base}\n${head}`);
});

it('refuses a conflict, and leaves no half-merged file', async () => {
  const { clone, head } = behind({ a: 'topic' });

  await expect(checkOutMerge(clone.folder, head, 'main')).rejects.toMatchObject({ code: 'STALE' });
  expect(clone.git('status', '--porcelain')).toBe('');
});

it('does not discard an edit that an earlier step made', async () => {
  const { clone, head } = behind({ b: 'topic' });
  clone.write({ b: 'edited' });

  await expect(checkOutMerge(clone.folder, head, 'main')).rejects.toMatchObject({ code: 'CODE_HOST' });
  expect(readFileSync(join(clone.folder, 'b'), 'utf8')).toBe('edited');
});
