/**
 * Prints the first violation for each variant, in one process so that files are loaded once. Pass a variant's name to see its trace.
 * Before a merge, a search first follows the trace in `traces.json`, and explores everything only if that no longer fails. `--record` renews that file.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { createGraphLoader } from '../../mutation/graphs.ts';
import { searchSize } from '../../support/search-size.ts';
import { mostStates } from './settings.ts';
import { formatTrace } from './trace.ts';
import { survivors, variants } from './variants.ts';

const all = [...variants, ...survivors];
const load = createGraphLoader(all.map(({ edits }) => edits));

const {
  values,
  positionals: [only],
} = parseArgs({ options: { record: { type: 'boolean' } }, allowPositionals: true });
const tracesFile = new URL('traces.json', import.meta.url);
const traces = JSON.parse(readFileSync(tracesFile, 'utf8')) as Record<string, readonly string[] | undefined>;
const followsTraces = !values.record && searchSize({ short: 1, long: 0 }) === 1;
const found: Record<string, readonly string[]> = {};
for (const [at, { name, setting }] of all.entries()) {
  if (only !== undefined && only !== name) continue;
  const { explore } = await load<typeof import('./explore.ts')>(at, 'test/simulation/model/explore.ts');
  const [bounds, along] = [{ states: setting.states, first: true }, traces[name]];
  const followed = followsTraces && along ? await explore(setting, { ...bounds, along }) : undefined;
  const explored = followed?.found.length
    ? followed
    : await explore(
        setting,
        at < variants.length ? bounds : { ...bounds, states: Math.min(setting.states, mostStates) },
      );
  traces[name] = explored.found[0]?.story;
  found[name] = explored.found.map(({ breaks }) => breaks);
  if (only !== undefined) for (const one of explored.found.slice(0, 1)) console.error(formatTrace(one));
}
if (only !== undefined && Object.keys(found).length === 0) throw new Error(`there is no variant ${only}`);
if (values.record) writeFileSync(tracesFile, `${JSON.stringify(traces, null, 2)}\n`);
console.log(JSON.stringify(found));
