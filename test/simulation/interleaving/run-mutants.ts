/** Prints the first violation of each dashboard mutant as JSON, in one process so that files are loaded once. */
import { dashboardMutants } from '../../mutation/dashboard-mutants.ts';
import { createGraphLoader } from '../../mutation/graphs.ts';

const load = createGraphLoader(dashboardMutants.map(({ edits }) => edits));

const found: Record<string, string> = {};
for (const [graph, { name, firstSeed = 0 }] of dashboardMutants.entries()) {
  const { search, defaultCount } = await load<typeof import('./search.ts')>(
    graph,
    'test/simulation/interleaving/search.ts',
  );
  found[name] = (await search({ from: firstSeed, count: defaultCount })).broken.join('\n');
}
console.log(JSON.stringify(found));
