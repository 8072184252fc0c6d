import { rootMarker } from '../../dashboard/marker.ts';
import { code } from '../escape.ts';
import { utc } from '../words.ts';

/** Replaces a disabled dashboard's body, so that no stale data or dead checkboxes remain. @param at when the change was detected, ISO 8601. */
export const renderTurnedOff = ({ at, branch }: { readonly at: string; readonly branch: string }): string =>
  [
    rootMarker,
    `**This dashboard is disabled** as of ${utc(at)} and is no longer updated. It is not enabled by ${code('lockkeeper.yaml')} on ${code(branch)}.`,
    '',
    `Set ${code('dashboard: {enabled: true}')} to enable it again in this issue. Run ${code('lockkeeper runs')} to list recent runs.`,
  ].join('\n');
