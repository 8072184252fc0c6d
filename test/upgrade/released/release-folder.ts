/** Where a release's fixtures are. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';

export const checkout = join(import.meta.dirname, '../../..');

/** The releases that every recorder of `vitest.config.ts` has recorded, as version and folder. */
export const releases = [['0.3.0', 'f8009abe2']] as const;

const fixturePath = (folder: string, name: string): string => join(import.meta.dirname, folder, name);

export function readJsonFixture(folder: string, name: string): unknown {
  const bytes = readFileSync(fixturePath(folder, name));
  return JSON.parse(String(name.endsWith('.br') ? brotliDecompressSync(bytes) : bytes));
}

export function extractFixture(folder: string, name: string, into: string): void {
  execFileSync('tar', ['-xzf', fixturePath(folder, name), '--no-same-owner', '-C', into]);
}

/** @throws Error if the fixture exists, or the product differs from the commit in `RELEASE`. */
export function newFixturePath(name: string): string {
  const commit = process.env['RELEASE'];
  assert(commit, 'Set RELEASE to the commit of the release.');
  const product = ['events', 'functions', 'infra', 'shared'];
  const changed = execFileSync('git', ['-C', checkout, 'diff', '--name-only', commit, '--', ...product]);
  assert.equal(String(changed), '', `The product is not that of ${commit}.`);
  const path = fixturePath(commit, name);
  assert(!existsSync(path), `${name} exists. A fixture is never recorded again.`);
  mkdirSync(join(path, '..'), { recursive: true });
  return path;
}
