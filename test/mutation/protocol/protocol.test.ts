import { isDeepStrictEqual } from 'node:util';
import { beforeAll, expect, test } from 'vitest';
import { variants } from '../../simulation/model/variants.ts';
import { runScript } from '../../support/run-script.ts';
import { gateMutants } from '../gate-mutants.ts';
import { coreMutants, protocolMutants } from './protocol.ts';
import { simulate } from './simulate.ts';

const simulated = protocolMutants.flatMap(({ caughtBy, ...mutant }) =>
  'suite' in caughtBy ? [] : [{ ...mutant, caughtBy }],
);
const delegated = protocolMutants.flatMap(({ caughtBy, ...mutant }) =>
  'suite' in caughtBy ? [{ ...mutant, ...caughtBy }] : [],
);

let violations: Record<string, readonly string[]>;
beforeAll(async () => {
  violations = await runScript('test/mutation/protocol/run.ts');
});

test('all 58 core safeguards have a mutant', () => {
  expect(coreMutants).toHaveLength(58);
});

test.each([...new Map(simulated.map(({ caughtBy }) => [JSON.stringify(caughtBy), caughtBy]))])(
  '%s passes without a mutant',
  async (_label, target) => {
    expect(await simulate(target)).toEqual([]);
  },
);

test.each(simulated.map(({ name, breaks }) => [name, breaks]))('%s: violates %s', (name, invariant) => {
  expect(violations[name]).toContainEqual(expect.stringMatching(`^${invariant}: `));
  // An edit that only crashes the product proves nothing. A case may still throw a plain Error when the mutant left its script.
  expect(violations[name]).not.toContainEqual(expect.stringMatching(/^thrown: (?!Error:)/));
});

test.each(delegated)('$name: the $suite suite has the same mutant for $breaks', ({ suite, edits, breaks }) => {
  const counterpart = (suite === 'gate' ? gateMutants : variants).find((mutant) =>
    isDeepStrictEqual(mutant.edits, edits),
  );
  expect(String(counterpart?.breaks)).toMatch(new RegExp(`\\b${breaks}\\b`));
});
