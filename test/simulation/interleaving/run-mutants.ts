/** Prints the first violation of each dashboard mutant in the test's sample as JSON, in one process so that files are loaded once. */
import { dashboardMutants } from '../../mutation/dashboard-mutants.ts';
import { createGraphLoader } from '../../mutation/graphs.ts';
import { sampleSeeds } from './sample.ts';

const load = createGraphLoader(dashboardMutants.map(({ edits }) => edits));

const found: Record<string, string> = {};
for (const [graph, { name }] of dashboardMutants.entries()) {
  const { search } = await load<typeof import('./search.ts')>(graph, 'test/simulation/interleaving/search.ts');
  found[name] = (await search({ seeds: sampleSeeds })).broken.join('\n');
}
console.log(JSON.stringify(found));
