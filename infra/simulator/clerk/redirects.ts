import { mixed } from '../state/ids.ts';
import type { SimContext } from '../state/world.ts';
import type { ClerkRedirect } from './state.ts';

export function addRedirect(scene: SimContext, url: string): ClerkRedirect {
  const at = scene.moment();
  const redirect = { id: `ru_${mixed(scene.world.source, 27)}`, url, createdAt: at, updatedAt: at };
  scene.world.clerk.redirects.push(redirect);
  return redirect;
}
