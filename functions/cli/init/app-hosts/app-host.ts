/**
 * Hosts at which the plan creates each preview's app. Heroku's and Render's own previews start before a line could
 * replace their database, and Render's start with production's variables.
 */

import type { Todo } from '../../../../shared/adapters/definition/starter.ts';
import type { Params, PlanValue } from '../../../../shared/model/config/plan.ts';
import { builtinRecipes } from '../../../../shared/plan/recipes/builtin/index.ts';
import type { NewLine } from '../model/line-text.ts';
import type { ProjectFolder } from '../repository/project-folders.ts';

export interface AppHost {
  /** As in `--app-host`. It is also the provider of its recipes. */
  readonly id: string;
  readonly title: string;
  /** The files of a folder that only this host reads. */
  evidence(folder: ProjectFolder): string[];
  lines(input: AppInput): AppLines;
}

export interface AppInput {
  readonly folder: ProjectFolder;
  /** The variables that lead to the preview's database. */
  readonly values: Params;
  /** The migration lines. */
  readonly after: readonly string[];
  /** Reserves an id for a new line. */
  newId(wanted: string): string;
}

export interface AppLines {
  readonly lines: readonly NewLine[];
  readonly todo: readonly Todo[];
  readonly notes: readonly string[];
}

export function recipeLine(id: string, recipe: string, params: Params): NewLine {
  const [provider = '', name = ''] = recipe.split('.');
  const op = builtinRecipes.get(provider)?.ops[name]?.kind ?? 'resource';
  return { id, adapter: 'http', op, recipe, environments: ['preview'], params };
}

/** A line for each variable. */
export const variableLines = (
  { values, newId }: AppInput,
  app: string,
  recipe: string,
  paramsOf: (name: string, value: PlanValue) => Params,
): NewLine[] =>
  Object.entries(values).map(([name, value]) =>
    recipeLine(newId(`${app}-${name.toLowerCase().replaceAll('_', '-')}`), recipe, paramsOf(name, value)),
  );

export function dependsOn(after: readonly string[], variables: readonly NewLine[] = []): Params {
  const ids = [...after, ...variables.map(({ id }) => id)];
  return ids.length > 0 ? { depends_on: ids } : {};
}

/** A command that deploys the folder once it is migrated and has its variables. */
export const deployCommand = (
  { folder, after, newId }: AppInput,
  variables: readonly NewLine[],
  params: Params,
): NewLine => ({
  id: newId('deploy'),
  adapter: 'command',
  op: 'run',
  environments: ['preview'],
  params: {
    ...dependsOn(after, variables),
    ...(folder.path !== '.' && { path: folder.path }),
    ...params,
    repeatable: true,
    releases_code: true,
  },
});

/** The values that change when a preview gets a new database. */
export const changingValues = (values: Params): Params =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => typeof value !== 'string' || value.includes('${')));

/** Short enough for every host's names. */
export const namePlaceholder = 'fill-in-the-name';
