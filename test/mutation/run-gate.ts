/** Runs each gate mutant's test with and without its edits and prints the failures as JSON. Usage: `node test/mutation/run-gate.ts [mutant name]`. */
import { findTaggedFiles } from '../tags.ts';
import type { GateMutant } from './gate-mutant.ts';
import { gateMutants } from './gate-mutants.ts';
import { createGraphLoader } from './graphs.ts';

/** The test's failure message with and without the mutant, or undefined if it passed. */
export interface GateResult {
  readonly mutated: string | undefined;
  readonly baseline: string | undefined;
}

const [only] = process.argv.slice(2);
const mutants = only === undefined ? gateMutants : gateMutants.filter(({ name }) => name === only);

const shim = 'test/mutation/vitest-shim.ts';
const load = createGraphLoader([...mutants.map(({ edits }) => edits), []], { vitest: shim });
const baselineGraph = mutants.length;

async function runTest(graph: number, tag: string): Promise<string | undefined> {
  for (const file of findTaggedFiles(tag)) await load(graph, file);
  const { runTaggedTests } = await load<typeof import('./vitest-shim.ts')>(graph, shim);
  return runTaggedTests(tag);
}

/** Mutants that one test catches share its baseline. */
const baselines = new Map<string, string | undefined>();

/** The CLI's tests go first. They start programs very often, which gets slower as loading more mutants makes this process larger. */
const isCli = ({ test }: GateMutant): number =>
  Number(findTaggedFiles(test).some((file) => file.startsWith('functions/cli/')));
const inOrder = [...mutants.entries()].sort(([, a], [, b]) => isCli(b) - isCli(a));

const results: Record<string, GateResult> = {};
for (const [graph, { name, test }] of inOrder) {
  if (!baselines.has(test)) baselines.set(test, await runTest(baselineGraph, test));
  results[name] = { mutated: await runTest(graph, test), baseline: baselines.get(test) };
}
if (Object.keys(results).length === 0) throw new Error(`Unknown mutant: ${only}`);
console.log(JSON.stringify(results));
