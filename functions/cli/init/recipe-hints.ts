import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';
import type { ProjectFolder } from './repository/project-folders.ts';

/** A service that the project uses and that has built-in recipes. Its lines need choices that `init` cannot make. */
export interface RecipeHint {
  /** The argument of the `recipes` command. */
  readonly id: string;
  readonly name: string;
  readonly evidence: readonly string[];
}

/** Clients whose names do not contain the provider's, and files that only one host reads. */
const otherPackages: Readonly<Record<string, RegExp>> = { datadog: /^dd-trace$/, turso: /^@libsql\// };
const files: Readonly<Record<string, readonly string[]>> = {
  railway: ['railway.json', 'railway.toml'],
  render: ['render.yaml'],
};
const clients =
  'auth0 datadog firebase inngest keycloak okta posthog postmark resend sentry statsig stripe svix turso unleash upstash workos';

export const isHost = ({ id }: RecipeHint): boolean => id in files;

const isClientOf = (id: string, name: string): boolean =>
  (clients.split(' ').includes(id) && new RegExp(`^@?${id}(database)?($|[/-])`).test(name)) ||
  otherPackages[id]?.test(name) === true;

export const recipeHints = (folders: readonly ProjectFolder[]): RecipeHint[] =>
  [...builtinRecipes].flatMap(([id, { title = id }]) => {
    const evidence = folders.flatMap(({ packages, shown, hasFile }) => [
      ...packages.filter((name) => isClientOf(id, name)).map((name) => `${shown('package.json')}: ${name}`),
      ...(files[id] ?? []).filter(hasFile).map(shown),
    ]);
    return evidence.length > 0 ? [{ id, name: title, evidence }] : [];
  });
