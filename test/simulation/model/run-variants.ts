/** Prints the first violation for each variant, in one process so that files are loaded once. Pass a variant's name to see its trace. */
import { createGraphLoader } from '../../mutation/graphs.ts';
import { formatTrace } from './trace.ts';
import { survivors, variants } from './variants.ts';

const all = [...variants, ...survivors];
const load = createGraphLoader(all.map(({ edits }) => edits));

const [only] = process.argv.slice(2);
const found: Record<string, readonly string[]> = {};
for (const [at, { name, setting }] of all.entries()) {
  if (only !== undefined && only !== name) continue;
  const { explore } = await load<typeof import('./explore.ts')>(at, 'test/simulation/model/explore.ts');
  const explored = await explore(setting, { states: setting.states, first: true });
  found[name] = explored.found.map(({ breaks }) => breaks);
  if (only !== undefined) for (const one of explored.found.slice(0, 1)) console.error(formatTrace(one));
}
if (only !== undefined && Object.keys(found).length === 0) throw new Error(`there is no variant ${only}`);
console.log(JSON.stringify(found));
