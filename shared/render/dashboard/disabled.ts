import { rootMarker } from '../../model/dashboard/marker.ts';
import { code } from '../text/escape.ts';
import { formatUtc } from '../text/labels.ts';

/** Replaces a disabled dashboard's body, so that no stale data or dead checkboxes remain. @param at when the change was detected, ISO 8601. */
export const renderDisabledDashboard = ({ at, branch }: { readonly at: string; readonly branch: string }): string =>
  [
    rootMarker,
    `**This dashboard is disabled** as of ${formatUtc(at)} and is no longer updated. It is not enabled by ${code('lockkeeper.yaml')} on ${code(branch)}.`,
    '',
    `Set ${code('dashboard: {enabled: true}')} to enable it again in this issue. Run ${code('lockkeeper runs')} to list recent runs.`,
  ].join('\n');
