/** The version in package.json, without a prerelease suffix. Each run records it, so that `doctor` knows what a team upgrades from. */
export const productVersion = '0.4.0';
