/** `too-old`: below the minimum. `wrong`: not the pinned version. `unknown`: not parseable. */
export type VersionFault = 'too-old' | 'wrong' | 'unknown';

/** Returns undefined if the installed version is acceptable. */
export function versionFault(
  { minimumVersion }: { readonly minimumVersion: string },
  found: string | undefined,
  pinned: string | undefined,
): VersionFault | undefined {
  const [installed, minimum] = [parseVersion(found ?? ''), parseVersion(minimumVersion)];
  if (installed === undefined || minimum === undefined) return 'unknown';
  if (pinned !== undefined && pinned !== found?.replace(/^v/, '')) return 'wrong';
  return isBefore(installed, minimum) ? 'too-old' : undefined;
}

export const isAtLeast = (version: string, minimum: string): boolean =>
  !isBefore(parseVersion(version) ?? [0], parseVersion(minimum) ?? []);

/** Parses major, minor and patch. Suffixes are ignored, so a release candidate counts as the release. */
function parseVersion(version: string): readonly number[] | undefined {
  const parts = /^v?(\d{1,6})\.(\d{1,6})\.(\d{1,6})(?:[-+].*)?$/.exec(version);
  return parts?.slice(1).map(Number);
}

function isBefore(one: readonly number[], other: readonly number[]): boolean {
  const differing = one.findIndex((part, index) => part !== other[index]);
  return differing >= 0 && (one[differing] ?? 0) < (other[differing] ?? 0);
}
