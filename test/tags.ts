/**
 * Tags are stable ids in square brackets in test titles. docs/contributing/guarantees.md cites the SEC tags and
 * mutants cite the MUT tags.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFiles } from './suites.ts';

/** Every tag, with its file relative to the repository root. */
export const tags: readonly { readonly id: string; readonly file: string }[] = testFiles.flatMap((file) => {
  const ids = readFileSync(join(import.meta.dirname, '..', file), 'utf8').match(/(?<=\[)(?:SEC|MUT)-\d+(?=\])/g) ?? [];
  return ids.map((id) => ({ id, file }));
});

export const findTaggedFiles = (id: string): string[] => tags.filter((tag) => tag.id === id).map(({ file }) => file);
