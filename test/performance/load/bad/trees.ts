/** Plan files that are valid YAML but have a corrupted structure. */
import {
  Alias,
  type Document,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  type Node,
  parse,
  parseDocument,
  stringify,
  visit,
} from 'yaml';
import { registry } from '../../../../shared/adapters/registry.ts';
import type { Problem } from '../../../../shared/errors/error.ts';
import { readPlan } from '../../../../shared/plan/read/read.ts';
import type { Random } from '../../../simulation/interleaving/random.ts';
import { reportsOf } from '../../../simulation/property/report.ts';
import { commitOf, createHarness, planPath } from '../../../support/harness/harness.ts';
import { exampleRegistry } from '../../../support/ports/example-op.ts';
import { canaryIn, carried, stackSecrets } from './canaries.ts';
import { codesOf } from './codes-of.ts';
import { damagedValue } from './damage.ts';
import type { EntryPoint, InputResult } from './entry-point.ts';
import { goodPlan } from './files.ts';

/** A plan that the harness can run. */
const plannable = `version: 1
environments: [preview, production]
providers:
  example: { place: here }
changes:
  - { id: a, adapter: example, op: things, things: { a: { secret: env://DATABASE_URL }, b: "of \${ctx.scope}" } }
  - id: b
    adapter: example
    op: things
    depends_on: [a]
    environments: [preview]
    things: { c: { from: a.id }, d: two, e: 3 }
  - { id: c, adapter: example, op: things, prefix: x, things: { f: { from: b.value } } }
`;

const tags = ['!!str', '!!int', '!!binary', '!!set', '!!omap', '!!null', '!own', '!!js/function'];

/** Tags, duplicates or aliases a random node. */
function retagged(text: string, random: Random): string {
  const document = parseDocument(text);
  const nodes: Node[] = [];
  visit(document, { Node: (_key, node) => void nodes.push(node) });
  const node = random.one(nodes.filter((one) => isScalar(one) || isCollection(one)));
  const how = random.below(3);
  if (how === 0) Object.assign(node, { tag: random.one(tags) });
  else if (how === 1 && isMap(node) && node.items.length > 0) node.items.push(random.one(node.items));
  else aliased(document, node, random);
  return document.toString({ verifyAliasOrder: false } as never);
}

/** Anchors the node and uses it as another node's value, possibly its parent's. */
function aliased(document: Document, node: Node, random: Random): void {
  Object.assign(node, { anchor: 'here' });
  const pairs: { value: unknown }[] = [];
  visit(document, { Pair: (_key, pair) => void (isPair(pair) && isNode(pair.value) && pairs.push(pair)) });
  random.one(pairs).value = new Alias('here');
}

/** Corrupts the structure of a valid file. */
function damagedTree(good: string, random: Random): string {
  if (random.chance(0.25)) return retagged(good, random);
  return stringify(damagedValue(parse(good), random), { aliasDuplicateObjects: false });
}

/** Codes that an invalid plan must never produce. */
const notAPlans = new Set(['INTERNAL', 'STORE_UNREACHABLE', 'PROVIDER_TRANSIENT']);

/** Every error needs a code, message and position. */
function misplaced(problems: readonly Problem[], text: string): string | undefined {
  const lines = text.split('\n').length;
  const wrong = problems.find(
    ({ code, message, at }) =>
      notAPlans.has(code) ||
      !/\S/.test(message) ||
      message.length > 2_000 ||
      !at ||
      at.line < 1 ||
      at.line > lines ||
      at.column < 1,
  );
  return wrong && `malformed error, or missing code or position: ${JSON.stringify(wrong).slice(0, 300)}`;
}

const harness = createHarness();
for (const [name, value] of Object.entries(stackSecrets)) harness.secrets.set(name, value);
const back = harness.keep();

/** Planning must succeed or fail with a code, and change nothing. */
async function planned(text: string): Promise<InputResult> {
  back();
  harness.code.commit(commitOf('tree'), planPath, text);
  const [written, said] = [harness.provider.writes.length, harness.logged.length];
  const id = await harness.command({ intent: 'plan', commit: 'tree' });
  await harness.quiet();
  const run = await harness.run(id);
  const report = reportsOf(harness, id).at(-1);
  const codes = codesOf(harness, run);
  const answer = run.outcome === 'complete' ? 'planned' : `${run.outcome ?? run.phase} ${codes}`;
  const raw = harness.logged.slice(said).find(({ level }) => level === 'thrown');
  const leaked = canaryIn([harness.logged.slice(said), report, harness.memory.items()]);
  if (harness.provider.writes.length > written) return { answer, wrong: 'I4: a plan wrote to the provider' };
  if (run.phase !== 'done' || (run.outcome !== 'complete' && codes.length === 0))
    return { answer, wrong: `the run rests in ${run.phase}, ${run.outcome}, and has no code` };
  if (codes.some((code) => notAPlans.has(code)) || raw)
    return { answer, wrong: `${JSON.stringify(run.progress.problem ?? raw ?? report).slice(0, 500)}` };
  return { answer, ...(leaked ? { wrong: leaked } : {}) };
}

export const trees: EntryPoint = {
  name: 'plan tree',
  count: 1_200,
  async send(random) {
    const isPlanned = random.chance(0.6);
    const literal = isPlanned ? plannable : goodPlan.replace('{ secret: env://KEY }', carried);
    const text = damagedTree(random.chance(0.8) ? (isPlanned ? plannable : goodPlan) : literal, random);
    const { plan, problems, warnings } = readPlan(text, planPath, isPlanned ? exampleRegistry : registry);
    const wrong =
      misplaced([...problems, ...warnings], text) ??
      (/KEY: "?sk-live/.test(text) ? canaryIn([problems, warnings]) : undefined);
    if (!plan)
      return {
        answer: problems[0]?.code ?? 'refused',
        ...(problems.length === 0 ? { wrong: 'refused without a reason' } : wrong ? { wrong } : {}),
      };
    if (wrong) return { answer: 'valid', wrong };
    return isPlanned ? planned(text) : { answer: 'valid' };
  },
};
