import { isIgnoredByConfiguration } from '../../drift/format/set-apart.ts';
import type { Row } from '../../store/dashboard/row.ts';
import type { LineFinding } from '../../store/scans/findings.ts';

/** A row's note stays short. The scan's report lists everything. */
const [maxResources, maxPaths] = [3, 4];

/** The edits that the stacks' configurations ignore, without values. */
export function ignoredEditsOf(lines: readonly LineFinding[]): Row['ignored'] {
  const resources = lines
    .flatMap(({ stack }) => stack?.toolScan?.records ?? [])
    .flatMap(({ address, setApart = [] }) => {
      const paths = setApart.filter(isIgnoredByConfiguration).map(({ path }) => path);
      const listed = paths.length > maxPaths ? [...paths.slice(0, maxPaths), '…'] : paths;
      return paths.length > 0 ? [{ label: address, paths: listed }] : [];
    });
  return resources.length > 0 ? { count: resources.length, resources: resources.slice(0, maxResources) } : undefined;
}

/** The resources whose drift a user has accepted. */
export function acceptedEditsOf(lines: readonly LineFinding[]): Row['accepted'] {
  const resources = lines
    .flatMap((line) => line.resources)
    .flatMap(({ label, accepted }) => (accepted ? [{ label, until: accepted.until }] : []));
  return resources.length > 0 ? { count: resources.length, resources: resources.slice(0, maxResources) } : undefined;
}
