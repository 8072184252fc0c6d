import { directUrl, type Starter } from '../../../shared/adapters/definition/starter.ts';
import type { PlanValue } from '../../../shared/model/config/plan.ts';
import { type App, starters } from './detect.ts';
import { isUsable } from './migrations/find.ts';
import { allAs, partsAmong, url } from './migrations/source/connection.ts';
import { valueFor } from './migrations/values.ts';
import { flow } from './model/line-text.ts';

/** Values that lead to the preview's database, by variable name. */
export type Wired = ReadonlyMap<string, PlanValue>;

const maxSuggestedVariables = 20;

/** Whether a variable belongs to Lockkeeper or some tooling rather than to the application. */
const isTooling = (name: string): boolean =>
  /^(LOCKKEEPER_|DOTENV_|TURBO_|NX_|NODE_ENV$|PORT$|CI$)/.test(name) ||
  starters.some(({ tooling }) => tooling?.test(name));

export const setsDatabaseUrl = ({ wirings = [] }: Starter): boolean =>
  wirings.some(([, , name]) => name === 'DATABASE_URL');

/** Providers that always set DATABASE_URL choose first. */
export function byPrecedence<S extends Starter>(sections: readonly S[]): S[] {
  const rank = (section: Starter): number => (setsDatabaseUrl(section) ? 0 : 1);
  return sections.toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Maps an application's variables to outputs of the database lines. As secrets, they would point every preview at one
 * shared database.
 * @param needsDatabase whether to add a provider's usual variables if the app names none.
 */
export function wireVariables(sections: readonly Starter[], app: App, needsDatabase: boolean): Wired {
  const wirings = byPrecedence(sections).flatMap((section) => section.wirings ?? []);
  const database = byPrecedence(sections).find((section) => section.wirings)?.database;
  const declared = allAs(needsDatabase && app.databaseVariable ? [app.databaseVariable] : [], url);
  const ofTools = [declared, ...app.migrations.filter(isUsable).map(({ tool }) => tool.variables)].flatMap(
    (variables) => Object.entries(variables),
  );
  const outputOf = (name: string): string | undefined => wirings.find(([pattern]) => pattern.test(name))?.[1];
  const wired = new Map<string, PlanValue>();
  for (const [pattern, from, fallback] of wirings) {
    const names = [...app.variables, ...ofTools.map(([name]) => name)].filter((name) => pattern.test(name));
    // A tool that has only a direct URL leaves open how the app connects.
    const isKnown = fallback === 'DATABASE_URL' && ofTools.some(([name]) => !directUrl.test(name));
    for (const name of names.length === 0 && fallback && needsDatabase && !isKnown ? [fallback] : names)
      if (!wired.has(name)) wired.set(name, { from });
  }
  const parts = partsAmong(app.variables.filter((name) => /^((DATABASE|DB|POSTGRES)_|PG)/.test(name)));
  // A tool's configuration shows what these are, whatever their names.
  for (const [name, expected] of [...Object.entries(parts), ...ofTools]) {
    const from = expected.is === 'url' ? (outputOf(name) ?? outputOf('DATABASE_URL')) : undefined;
    if (from !== undefined) wired.set(name, { from });
    else if (database) wired.set(name, valueFor(expected, database));
  }
  return wired;
}

/** The variables that probably lead to the shared database, although the plan does not set them. */
export const unwiredVariables = ({ variables }: App, wired: Wired): string[] =>
  variables.filter(
    (name) => /(^|_)(DATABASE|DB|POSTGRES|MYSQL)_|^PG(HOST|USER|PASSWORD|DATABASE)/.test(name) && !wired.has(name),
  );

export const otherVariables = ({ variables }: App, wired: Wired): string[] =>
  variables.filter((name) => !isTooling(name) && !wired.has(name));

export function valueRows(app: App, wired: Wired): string[] {
  const proposed = otherVariables(app, wired).slice(0, maxSuggestedVariables);
  return [
    wired.size > 0 ? '    values:' : '    # values:',
    ...[...wired].map(([name, value]) => `      ${name}: ${flow(value)}`),
    ...proposed.map((name) => `      # ${name}: { secret: env://${name} }`),
    ...(wired.size > 0 || proposed.length > 0 ? [] : ['    #   NAME: { secret: env://NAME }']),
  ];
}
