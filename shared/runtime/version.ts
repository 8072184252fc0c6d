/** The version in package.json, without a prerelease suffix. Each run records it, so that `doctor` knows what a team upgrades from. */
export const productVersion = '0.4.0';

/** Ignores a prerelease suffix of the first version. */
export const isBefore = (one: string, other: string): boolean =>
  one.replace(/-.*/, '').localeCompare(other, 'en', { numeric: true }) < 0;

export const isEarlierVersion = (version: string | undefined): version is string =>
  version !== undefined && isBefore(version, productVersion);
