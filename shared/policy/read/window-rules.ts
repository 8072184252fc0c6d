import { releaseWindowOf } from '../schema/window-text.ts';
import { windows } from '../schema/windows.ts';
import { everyWeek, nextOpening } from '../windows.ts';
import { type PolicyCheck, selectValues } from './policy-check.ts';

/** Rejects windows that never open, or only in some seasons. */
export function validateWindows({ root, refuse }: PolicyCheck): void {
  for (const { path, value } of selectValues(root, ['environments', '*', 'windows'])) {
    const set = windows.safeParse(value).data?.map(releaseWindowOf);
    if (!set) continue;
    const closed = everyWeek.filter((from) => nextOpening([set], from) === undefined);
    if (closed.length === 0) continue;
    const how =
      closed.length === everyWeek.length ? 'never open' : 'stay closed for weeks when daylight saving changes';
    refuse(path, `these windows ${how}, because \`deny\` beats \`allow\`: deny less time`);
  }
}
