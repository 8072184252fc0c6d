import { globSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { assumptionsIn, readAssumptions } from './assumptions-page.ts';

const root = join(import.meta.dirname, '..', '..');

describe('the assumptions of the fake cloud', () => {
  it('are listed for every provider', () => {
    const fakes = globSync('infra/simulator/*/routes.ts', { cwd: root }).sort();
    expect(readAssumptions().map(({ file }) => file)).toEqual(fakes);
    expect(
      readAssumptions().filter(({ assumptions, about }) => assumptions.length < 5 || !/against|based on/.test(about)),
    ).toEqual([]);
  });

  it('are numbered consecutively with one letter per provider', () => {
    const letters = readAssumptions().map(({ assumptions }) => {
      const letter = assumptions[0]?.id[0] ?? '';
      expect(assumptions.map(({ id }) => id)).toEqual(assumptions.map((_, at) => `${letter}${at + 1}`));
      return letter;
    });
    expect(new Set(letters).size).toBe(letters.length);
  });

  it.each([
    ['So it is. Verified.', 'yes'],
    ['So it is. Not verified.', 'no'],
    ['So it is. Shape verified, limit not.', 'in part'],
    ['So it is. Verified; the status (422) is not.', 'in part'],
    ['It is so. Verified. And so. Not verified.', 'in part'],
  ])('%s is read as %s', (text, verified) => {
    expect(assumptionsIn('f', `/**\n * A fake:\n *\n * - X1  ${text}\n */`).assumptions).toEqual([
      { id: 'X1', text, verified },
    ]);
  });

  it('must state their verification status', () => {
    expect(() => assumptionsIn('f', '/**\n * A fake:\n *\n * - X1  So it is.\n */')).toThrow(
      'f: X1 does not say whether it is verified',
    );
  });
});
