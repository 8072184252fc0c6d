import type { Fingerprint } from '../../secrets/fingerprint.ts';
import { compareFingerprints } from '../../secrets/fingerprint.ts';

type Known = Fingerprint | undefined;

/** Like `compareFingerprints`. Undefined if either is missing. */
export const compareKnown = (a: Known, b: Known): ReturnType<typeof compareFingerprints> | undefined =>
  a && b && compareFingerprints(a, b);
