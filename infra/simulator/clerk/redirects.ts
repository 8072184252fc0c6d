import { mixed } from '../kit/ids.ts';
import type { ClerkRedirect, Context } from './state.ts';

export function addRedirect(ctx: Context, url: string): ClerkRedirect {
  const at = ctx.moment();
  const redirect = { id: `ru_${mixed(ctx.source, 27)}`, url, createdAt: at, updatedAt: at };
  ctx.state.redirects.push(redirect);
  return redirect;
}
