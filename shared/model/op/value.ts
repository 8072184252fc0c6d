import { sha256 } from '../../json/sha256.ts';
import type { Fingerprint } from '../../secrets/fingerprint.ts';
import type { Scalar } from '../config/plan.ts';

/**
 * One resolved parameter value.
 * `known`: has a value. It is `sensitive` if it came from a secret or sensitive output, and has a `ref` unless it is a literal.
 * `pending`: waits for another line's output. `unresolved`: a secret that could not be read. `keep`: leave the live value unchanged.
 * An interpolated string has `parts`, uses its template as `ref`, and is pending while any part is. A value built from once-only outputs has
 * `once`, and becomes `keep` when they are no longer available.
 */
export type Value =
  | {
      readonly kind: 'known';
      readonly value: Scalar;
      readonly sensitive: boolean;
      /** `value` is the JSON text of a stack's list or map output, or of a chart's `null`. */
      readonly structured?: true;
      readonly ref?: string;
      readonly parts?: readonly TextPiece[];
      readonly once?: readonly OncePart[];
    }
  | {
      readonly kind: 'pending';
      readonly ref: string;
      readonly sensitive: boolean;
      readonly parts?: readonly TextPiece[];
    }
  | { readonly kind: 'unresolved'; readonly ref: string }
  | { readonly kind: 'keep'; readonly ref?: string; readonly once?: readonly OncePart[] };

/** Part of a value built from once-only outputs: literal text, or an output with its fingerprint if that is known. */
export type OncePart =
  string | { readonly ref: string; readonly once: Fingerprint | undefined; readonly available?: boolean };

/** Part of an interpolated string: literal text or an output. */
export type TextPiece = string | Output;
export type Output = Extract<Value, { readonly kind: 'known' | 'pending' }> & { readonly ref: string };

/** The outputs that a value references. */
export function outputsOf(value: Value): readonly Output[] {
  if (value.kind !== 'known' && value.kind !== 'pending') return [];
  if (value.parts) return value.parts.filter((part) => typeof part !== 'string');
  return value.ref === undefined || value.ref.includes('://') ? [] : [{ ...value, ref: value.ref }];
}

/** The outputs a leaf waits for, as `line.output`. */
export const pendingIn = (value: Value): readonly string[] =>
  value.kind === 'pending' ? outputsOf(value).flatMap(({ kind, ref }) => (kind === 'pending' ? [ref] : [])) : [];

/** A line's parameters after resolution: the file's tree with a `Value` at every leaf. */
export type Resolved = Value | readonly Resolved[] | { readonly [key: string]: Resolved };
export type ResolvedParams = { readonly [name: string]: Resolved };

/** The old or new value of a change, for display. */
export type ShownValue =
  | { readonly state: 'literal'; readonly value: Scalar }
  | { readonly state: 'sensitive'; readonly ref?: string }
  /** For an interpolated string, `ref` is the template and `on` lists the pending outputs. */
  | { readonly state: 'pending'; readonly ref: string; readonly on?: readonly string[] }
  | { readonly state: 'secret'; readonly ref: string }
  /** `ref` names the once-only source, if that value is no longer available. */
  | { readonly state: 'kept'; readonly ref?: string }
  | { readonly state: 'absent' }
  /** Policy does not list the attribute or, with `unknown`, its value is known only after the apply. */
  | { readonly state: 'unshown'; readonly unknown?: true };

/** Converts a value for display. Sensitive and pending values appear as their reference. */
export function shownValueOf(value: Value): ShownValue {
  switch (value.kind) {
    case 'known':
      if (!value.sensitive) return { state: 'literal', value: value.value };
      if (!value.parts && value.ref?.includes('://')) return { state: 'secret', ref: value.ref };
      return value.ref === undefined ? { state: 'sensitive' } : { state: 'sensitive', ref: value.ref };
    case 'pending':
      return { state: 'pending', ref: value.ref, ...(value.parts ? { on: pendingIn(value) } : {}) };
    case 'unresolved':
      return { state: 'secret', ref: value.ref };
    case 'keep':
      return value.ref === undefined ? { state: 'kept' } : { state: 'kept', ref: value.ref };
  }
}

/** Hex SHA-256 hashes of an attribute's old and new values. Only HMACs of them are stored. */
export interface FieldHashes {
  /** The live value, wrapped in a function so that it cannot be serialized by accident. Shown only if `drift.show` lists it. */
  readonly live?: () => Scalar;
  /** Absent if there is no live value or the provider hides it. */
  readonly hashBefore?: string;
  /** Absent if the value is pending or the plan does not set it. */
  readonly hashAfter?: string;
  /** Hashes of the already known outputs in a pending string, by `line.output`. */
  readonly hashesKnown?: Readonly<Record<string, string>>;
}

/** Hex SHA-256 of a value's text. Ops hash attributes and the engine hashes outputs this way, so that they can be compared. */
export const hashOfValue = (value: Scalar): string => sha256(String(value));

/** Hashes an attribute's values. @param before the live value. @param after the planned value. */
export function fieldHashes(before: Scalar | undefined, after: Value | undefined): FieldHashes {
  return {
    ...(before === undefined ? {} : { live: () => before, hashBefore: hashOfValue(before) }),
    ...(after?.kind === 'known' ? { hashAfter: hashOfValue(after.value) } : {}),
    ...(after?.kind === 'pending' && after.parts ? knownHashes(after) : {}),
  };
}

function knownHashes(text: Value): Pick<FieldHashes, 'hashesKnown'> {
  const known = outputsOf(text).flatMap((one) =>
    one.kind === 'known' ? [[one.ref, hashOfValue(one.value)] as const] : [],
  );
  return known.length === 0 ? {} : { hashesKnown: Object.fromEntries(known) };
}

/** Distinguishes a value from a map by its string `kind`. A map with a `kind` key cannot match, because its members are never bare strings. */
export const isValue = (node: Resolved): node is Value =>
  !Array.isArray(node) && typeof (node as { kind?: unknown }).kind === 'string';
