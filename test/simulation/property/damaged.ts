import * as fc from 'fast-check';

/** Corrupts a text by replacing up to 40 characters with a patch, or copying them elsewhere. */
export function damaged(text: string, patches: readonly string[]): fc.Arbitrary<string> {
  const place = fc.nat(text.length);
  const part = fc.tuple(place, place).map(([one, other]) => {
    const from = Math.min(one, other);
    return [from, Math.min(Math.max(one, other), from + 40)] as const;
  });
  const patched = fc
    .tuple(part, fc.constantFrom(...patches))
    .map(([[from, to], patch]) => text.slice(0, from) + patch + text.slice(to));
  const copied = fc
    .tuple(part, place)
    .map(([[from, to], target]) => text.slice(0, target) + text.slice(from, to) + text.slice(target));
  return fc.oneof(patched, copied);
}
