import type { Reader } from '../../../shared/advice/reader.ts';
import type { PreviewState } from '../../../shared/model/run/preview-state.ts';
import { plain } from '../../../shared/render/text/escape.ts';
import { previewText } from '../../../shared/render/text/run/preview-state.ts';
import { readOccupancy, readPlaces, waitingScopes } from '../../../shared/store/previews/places.ts';
import { listPreviews } from '../../../shared/store/previews/preview-record.ts';
import type { Store } from '../../queries/view.ts';
import type { LocatedScope } from '../checkout/release.ts';

/** `position` counts from 1, among the pull requests that wait for a place. */
export type PreviewStatus = PreviewState & { readonly position?: number };

/** Undefined unless the policy limits the scope's preview. A preview that was destroyed or rolled back has none. */
export async function previewStatus(
  { table }: Store,
  { repository, plan, environment, scope }: LocatedScope,
  hasResources: boolean,
): Promise<PreviewStatus | undefined> {
  const records = await listPreviews(table, repository.id, scope, environment);
  const preview = records.find(({ target }) => target.plan.name === plan)?.preview;
  if (preview?.state === 'active' && !hasResources) return undefined;
  if (preview?.state !== 'queued') return preview;
  const places = await readPlaces(table, repository.id, environment);
  const position = waitingScopes(await readOccupancy(table, repository.id, environment, places)).indexOf(scope) + 1;
  return position === 0 ? preview : { ...preview, position };
}

export function previewRows(status: PreviewStatus | undefined, reader: Reader): string[] {
  const text = status ? plain(previewText(status, reader)) : '';
  if (!status || text === '') return [];
  const place = status.position === undefined ? '' : `, number ${status.position} in line`;
  return [`Preview: ${status.state}${place}. ${text}`, ''];
}
