/** Pass this file to `node --import` to load the mutant named by LOCKKEEPER_MUTANT. Forked processes inherit it. */
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import { budgetMutants } from './budget-mutants.ts';
import { demoMutants } from './demo-mutants.ts';
import { guardMutants } from './guard-mutants.ts';
import { mutate } from './mutate.ts';

const name = process.env['LOCKKEEPER_MUTANT'];
const mutant = [...demoMutants, ...budgetMutants, ...guardMutants].find((one) => one.name === name);
if (!mutant) throw new Error(`Unknown mutant: ${name}`);

const sources = mutate(mutant.edits);

registerHooks({
  load(url, context, nextLoad) {
    const source = url.startsWith('file:') ? sources.get(fileURLToPath(url)) : undefined;
    if (source === undefined) return nextLoad(url, context);
    return { format: 'module-typescript', source, shortCircuit: true };
  },
});
