/** A deep copy for items. Several times faster than `structuredClone`, which matters in fault sweeps. */
export function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Set) return new Set(value) as T;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  // V8 clones a whole object much faster than it adds properties one by one.
  const copy = { ...value };
  for (const name in copy) {
    const member = copy[name];
    if (typeof member === 'object' && member !== null) copy[name] = copyOf(member);
  }
  return copy;
}

/** A deep copy that throws when it is changed, so readers can share it. It shares the parts of `value` that are such copies already. */
export function frozenCopyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  if (value instanceof Set) return new Set(value) as T;
  if (Array.isArray(value)) return Object.freeze(value.map(frozenCopyOf)) as T;
  const copy = { ...value };
  for (const name in copy) {
    const member = copy[name];
    if (typeof member === 'object' && member !== null) copy[name] = frozenCopyOf(member);
  }
  return Object.freeze(copy);
}
