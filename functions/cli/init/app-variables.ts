import type { Starter } from '../../../shared/adapters/definition/starter.ts';
import { type App, starters } from './detect.ts';

/** Outputs of the database lines, by variable name. */
export type Wired = ReadonlyMap<string, string>;

const maxSuggestedVariables = 20;

/** Whether a variable belongs to Lockkeeper or some tooling rather than to the application. */
const isTooling = (name: string): boolean =>
  /^(LOCKKEEPER_|DOTENV_|TURBO_|NX_|NODE_ENV$|PORT$|CI$)/.test(name) ||
  starters.some(({ tooling }) => tooling?.test(name));

/** Providers that always set DATABASE_URL choose first. */
export function byPrecedence<S extends Starter>(sections: readonly S[]): S[] {
  const rank = ({ wirings = [] }: Starter): number => (wirings.some(([, , name]) => name === 'DATABASE_URL') ? 0 : 1);
  return sections.toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Maps an application's variables to outputs of the database lines. As secrets, they would point every preview at one
 * shared database.
 * @param needsDatabase whether to add a provider's usual variables if the app names none.
 */
export function wireVariables(sections: readonly Starter[], app: App, needsDatabase: boolean): Wired {
  const wirings = byPrecedence(sections).flatMap((section) => section.wirings ?? []);
  const tools = app.migrations.map(({ tool }) => tool).filter(({ refusal }) => refusal === undefined);
  const ofTools = tools.flatMap(({ run, variables }) => ('script' in run || run.needsShell ? [] : variables));
  const variables = [...app.variables, ...ofTools];
  const outputOf = (name: string): string | undefined => wirings.find(([pattern]) => pattern.test(name))?.[1];
  const wired = new Map<string, string>();
  for (const [pattern, output, fallback] of wirings) {
    const names = variables.filter((name) => pattern.test(name));
    for (const name of names.length === 0 && fallback && needsDatabase ? [fallback] : names)
      if (!wired.has(name)) wired.set(name, output);
  }
  // A tool's configuration shows that these are connection strings, whatever their names.
  for (const name of ofTools.filter((one) => !wired.has(one))) {
    const output = outputOf(tools.some(({ direct }) => direct === name) ? 'DIRECT_URL' : 'DATABASE_URL');
    if (output !== undefined) wired.set(name, output);
  }
  return wired;
}

/** The variables that probably lead to the shared database, although the plan does not set them. */
export const unwiredVariables = ({ variables }: App, wired: Wired): string[] =>
  variables.filter(
    (name) => /(^|_)(DATABASE|DB|POSTGRES|MYSQL)_|^PG(HOST|USER|PASSWORD|DATABASE)/.test(name) && !wired.has(name),
  );

export function valueRows({ variables }: App, wired: Wired): string[] {
  const proposed = variables.filter((name) => !isTooling(name) && !wired.has(name)).slice(0, maxSuggestedVariables);
  return [
    wired.size > 0 ? '    values:' : '    # values:',
    ...[...wired].map(([name, output]) => `      ${name}: { from: ${output} }`),
    ...proposed.map((name) => `      # ${name}: { secret: env://${name} }`),
    ...(wired.size > 0 || proposed.length > 0 ? [] : ['    #   NAME: { secret: env://NAME }']),
  ];
}
