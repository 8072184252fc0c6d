/**
 * Loads the product with the edits of one mutant. Given to node with `--import`; the variable that names the mutant is read here
 * and nowhere else, and processes that are forked from this one load it too.
 */
import { registerHooks } from 'node:module';
import { fileURLToPath } from 'node:url';
import { dearer } from './dearer.ts';
import { mutants } from './mutants.ts';
import { mutate } from './mutate.ts';
import { weaveMutants } from './weave-mutants.ts';

const name = process.env['LOCKKEEPER_MUTANT'];
const mutant = [...mutants, ...dearer, ...weaveMutants].find((one) => one.name === name);
if (!mutant) throw new Error(`there is no mutant ${name}`);

const sources = mutate(mutant.edits);

registerHooks({
  load(url, context, nextLoad) {
    const source = url.startsWith('file:') ? sources.get(fileURLToPath(url)) : undefined;
    if (source === undefined) return nextLoad(url, context);
    return { format: 'module-typescript', source, shortCircuit: true };
  },
});
