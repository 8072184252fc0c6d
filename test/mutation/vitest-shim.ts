/**
 * Replaces vitest inside a module graph. It registers tests without running them, so that one process can run selected tests
 * against many mutants. It implements only the API that those test files use.
 */
import { mock } from 'node:test';
import { format } from 'node:util';

export { expect } from 'vitest';

/** Only the date can be faked. */
export const vi = {
  useFakeTimers: ({ now }: { readonly now: number }): void => mock.timers.enable({ apis: ['Date'], now }),
  setSystemTime: (now: number): void => mock.timers.setTime(now),
  useRealTimers: (): void => mock.timers.reset(),
};

type Body = (...args: readonly unknown[]) => unknown;

interface Suite {
  readonly parent: Suite | undefined;
  readonly before: Body[];
  readonly after: Body[];
}

interface RegisteredTest {
  readonly title: string;
  readonly suite: Suite;
  readonly body: Body;
}

const registered: RegisteredTest[] = [];
let suite: Suite = { parent: undefined, before: [], after: [] };

/** Finds the callback among the options and timeout that may follow a title. */
const findBody = (args: readonly unknown[]): Body => args.find((item) => typeof item === 'function') as Body;

/** Fills in the placeholders of an `each` title and ignores surplus values. */
const formatTitle = (title: string, values: readonly unknown[]): string =>
  format(title, ...values.slice(0, title.match(/%[sdijo]/g)?.length ?? 0));

const withEach = (register: (title: string, body: Body) => void) => {
  const each =
    (cases: readonly unknown[]) =>
    (title: string, ...args: readonly unknown[]): void => {
      for (const item of cases) {
        const values = Array.isArray(item) ? item : [item];
        register(formatTitle(title, values), () => findBody(args)(...values));
      }
    };
  return Object.assign((title: string, ...args: readonly unknown[]): void => register(title, findBody(args)), { each });
};

export const test = withEach((title, body) => void registered.push({ title, suite, body }));

export const it = withEach(test);

export const describe = withEach((_title, body) => {
  const parent = suite;
  suite = { parent, before: [], after: [] };
  const result = body();
  if (result instanceof Promise) throw new Error('The vitest shim does not support async describe().');
  suite = parent;
});

export const beforeEach = (body: Body): void => void suite.before.push(body);
export const afterEach = (body: Body): void => void suite.after.push(body);

const cleanUps: Body[] = [];
export const onTestFinished = (body: Body): void => void cleanUps.push(body);

/** Lists a suite and its parents, outermost first. */
const listAncestors = (item: Suite | undefined): readonly Suite[] =>
  item ? [...listAncestors(item.parent), item] : [];

/** Runs a test with its hooks and returns the failures. */
async function run(item: RegisteredTest): Promise<string[]> {
  const suites = listAncestors(item.suite);
  const failures: string[] = [];
  const passes = async (body: Body): Promise<boolean> => {
    try {
      await body();
      return true;
    } catch (error) {
      failures.push(String(error));
      return false;
    }
  };
  for (const body of [...suites.flatMap(({ before }) => before), item.body]) if (!(await passes(body))) break;
  for (const body of suites.toReversed().flatMap(({ after }) => after)) await passes(body);
  for (const body of cleanUps.splice(0).reverse()) await passes(body);
  return failures;
}

/** Runs the tests with the tag until one fails, and returns that failure. @throws Error if no test has the tag. */
export async function runTaggedTests(tag: string): Promise<string | undefined> {
  const tagged = registered.filter((item) => item.title.includes(`[${tag}]`));
  if (tagged.length === 0) throw new Error(`No test title contains [${tag}].`);
  for (const item of tagged) {
    const [failure] = await run(item);
    if (failure !== undefined) return failure;
  }
  return undefined;
}
