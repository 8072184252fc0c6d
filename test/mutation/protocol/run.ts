/** Prints the violations that each protocol mutant causes, as JSON. Usage: `node test/mutation/protocol/run.ts [mutant name]`. */
import { createGraphLoader } from '../graphs.ts';
import { protocolMutants } from './protocol.ts';

const load = createGraphLoader(protocolMutants.map(({ edits }) => edits));
const editKeys = protocolMutants.map(({ edits }) => JSON.stringify(edits));

const [only] = process.argv.slice(2);
const violations: Record<string, readonly string[]> = {};
for (const { name, edits, caughtBy } of protocolMutants) {
  if ('suite' in caughtBy || (only !== undefined && only !== name)) continue;
  // Mutants with the same edits share a graph.
  const graph = editKeys.indexOf(JSON.stringify(edits));
  const { simulate } = await load<typeof import('./simulate.ts')>(graph, 'test/mutation/protocol/simulate.ts');
  violations[name] = await simulate(caughtBy);
}
if (Object.keys(violations).length === 0) throw new Error(`No mutant named "${only}" has a crash case or scenario.`);
console.log(JSON.stringify(violations));
