import type { Repository } from '../github/state.ts';
import type { NeonProject } from '../neon/state.ts';
import type { SimContext } from '../state/world.ts';
import type { VercelProject } from '../vercel/state.ts';

/** An edit refers to something that does not exist. The control endpoint returns it as a 400. */
export class NotFoundError extends Error {
  override readonly name = 'NoSuchThing';
}

/** Finds an item by id or name. The name is optional if there is only one item. */
function pick<T>(
  what: string,
  all: readonly T[],
  wanted: string | undefined,
  names: (item: T) => readonly string[],
): T {
  const found =
    wanted === undefined ? (all.length === 1 ? all[0] : undefined) : all.find((item) => names(item).includes(wanted));
  if (found !== undefined) return found;
  const known = all.map((item) => names(item).at(-1)).join(', ');
  throw new NotFoundError(
    wanted === undefined
      ? `say which ${what}: ${known}`
      : `there is no ${what} ${wanted}; there is: ${known === '' ? 'none' : known}`,
  );
}

export function neonProject(scene: SimContext, wanted: string | undefined): NeonProject {
  return pick('Neon project', scene.world.neon.projects, wanted, (each) => [each.name, each.id]);
}

export function vercelProject(scene: SimContext, wanted: string | undefined): VercelProject {
  return pick('Vercel project', scene.world.vercel.projects, wanted, (each) => [each.id, each.name]);
}

export function repositoryOf(scene: SimContext, wanted: string | undefined): Repository {
  return pick('repository', scene.world.github.repositories, wanted, (each) => [
    String(each.id),
    `${each.owner}/${each.name}`,
  ]);
}

export function findOrThrow<T>(what: string, all: readonly T[], matches: (item: T) => boolean): T {
  const found = all.find(matches);
  if (found === undefined) throw new NotFoundError(`there is no ${what}`);
  return found;
}
