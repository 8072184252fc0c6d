import { rootType } from './change.ts';
import type { PulumiStep } from './event.ts';
import { folded } from './fold.ts';
import { cameTrue } from './state.ts';

/** Returns the addresses where an update deviated from its preview. Unknown values match anything, and steps that never ran are ignored. */
export function differsFrom(foretold: readonly PulumiStep[], done: readonly PulumiStep[]): string[] {
  const expected = new Map(folded(foretold).map((one) => [one.address, one]));
  return folded(done)
    .filter(({ step, actions }) => step.type !== rootType && actions.some((action) => action !== 'none' && action !== 'read'))
    .filter(({ address, actions, step }) => {
      const one = expected.get(address);
      return one === undefined || one.actions.join() !== actions.join() || !cameTrue(one.step.now?.inputs, step.now?.inputs);
    })
    .map(({ address }) => address);
}
