import { spellingsOf } from '../support/canaries/spellings.ts';
import { canaries } from '../support/canaries/values.ts';
import type { Scenario, Step } from './options.ts';

type File = Scenario['plan'];
type Line = Record<string, unknown>;

const values = Object.fromEntries(canaries.map(({ name }) => [name, { secret: `env://${name}` }]));

/** A scenario with canaries, and steps to play after it that only look for leaks. */
export interface CanaryScenario {
  readonly scenario: Scenario;
  readonly after: readonly Step[];
}

/**
 * Makes every `vercel.env` line write all canaries, and makes Vercel's errors quote some of them in varying encodings. Afterwards comes a push
 * where every Vercel read fails. Returns undefined if there is no such line.
 * @param number the scenario's index, which selects the first quoted canaries.
 */
export function withCanaries(scenario: Scenario, number: number): CanaryScenario | undefined {
  const plan =
    addCanaries(scenario.plan) ?? scenario.steps.map((step) => step.plan && addCanaries(step.plan)).find(Boolean);
  if (plan === undefined) return undefined;
  let quotes = number * 3;
  const quoted = (rule: NonNullable<Step['chaos']>[number]) =>
    rule.fail === undefined || rule.provider !== 'vercel'
      ? rule
      : { ...rule, fail: { ...rule.fail, message: `refused ${quote(quotes++)} for you` } };
  const step = (one: Step): Step => ({
    ...one,
    ...(one.plan === undefined ? {} : { plan: addCanaries(one.plan) ?? one.plan }),
    ...(one.chaos === undefined ? {} : { chaos: one.chaos.map(quoted) }),
    ...(one.meanwhile === undefined
      ? {}
      : { meanwhile: { ...one.meanwhile, do: one.meanwhile.do.map(step) as typeof one.meanwhile.do } }),
  });
  const steps = scenario.steps.map(step);
  const last: Step = {
    push: true,
    chaos: [quoted({ provider: 'vercel', on: 'GET /**', times: 30, fail: { status: 400 } })],
  } as Step;
  // A run of another plan file does not know these secrets, so it cannot mask them.
  const isAlone = scenario.steps.every(({ files }) => files === undefined);
  return {
    scenario: { ...scenario, plan: addCanaries(scenario.plan) ?? scenario.plan, steps: steps as Scenario['steps'] },
    after: isAlone ? [last] : [],
  };
}

/** Passes all canaries to every stack and makes the tool print them in several encodings. Returns undefined if there is no stack. */
export function withCanariesInStacks(scenario: Scenario): Scenario | undefined {
  const given = (file: File): File | undefined => {
    const lines = Array.isArray(file) ? file : undefined;
    return lines?.some(isStack)
      ? lines.map((line) =>
          isStack(line) ? { ...line, variables: { ...(line['variables'] as Line), ...values } } : line,
        )
      : undefined;
  };
  const plan = given(scenario.plan);
  if (plan === undefined) return undefined;
  const steps = scenario.steps.map((step) => ({
    ...step,
    ...(step.plan === undefined ? {} : { plan: given(step.plan) ?? step.plan }),
  }));
  const words = canaries
    .filter(({ isWord }) => !isWord)
    .flatMap(({ value }) => spellingsOf(value))
    .map((spelling) => `the tool says ${spelling}`);
  return { ...scenario, plan, steps: [{ stack: { words: words.join('\n') } } as Step, ...steps] as Scenario['steps'] };
}

const isStack = (line: Line): boolean => line['adapter'] === 'terraform';

/** Returns undefined for a raw-text plan or one without a `vercel.env` line. */
function addCanaries(file: File): File | undefined {
  if (typeof file === 'string') return undefined;
  if (Array.isArray(file)) return file.some(acceptsCanaries) ? file.map(given) : undefined;
  const changes = file['changes'];
  if (!Array.isArray(changes) || !changes.some(acceptsCanaries)) return undefined;
  return { ...file, changes: changes.map(given) };
}

const acceptsCanaries = (line: Line): boolean =>
  line['adapter'] === 'vercel' && line['op'] === 'env' && typeof line['values'] === 'object';

const given = (line: Line): Line =>
  acceptsCanaries(line) ? { ...line, values: { ...(line['values'] as Line), ...values } } : line;

/** Two canaries, in encodings that vary with `count`. */
function quote(count: number): string {
  const searchable = canaries.filter(({ isWord, value }) => !isWord && value.length < 200);
  return [count, count * 5 + 3]
    .map((at) => {
      const spellings = spellingsOf(searchable[at % searchable.length]?.value ?? '');
      return spellings[(at * 7) % spellings.length] ?? '';
    })
    .join(', ');
}
