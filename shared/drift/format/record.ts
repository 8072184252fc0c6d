/**
 * The `v1` drift record: the result of one read of one resource instance, in the same shape for every engine. Records are informational and
 * never affect approvals. Within `v1`, fields may only be added, and unknown fields are preserved.
 */

/** Engines that produce drift records. `lockkeeper` stands for lines managed by Lockkeeper's own adapters. */
export const engines = [
  'terraform',
  'tofu',
  'choudoufu',
  'chant',
  'warden',
  'sql',
  'pulumi',
  'plunge',
  'lockkeeper',
  'kubernetes',
] as const;
export type Engine = (typeof engines)[number];

/** How a result was obtained. `state` uses the state from the last apply and does not read live resources. */
export const reads = ['state', 'plan', 'refresh', 'live-read', 'ownership'] as const;
export type Read = (typeof reads)[number];

/**
 * `pending`: declared but not yet created. `missing`: created, then deleted. `unclaimed`: an unmanaged resource occupies the declared address.
 * `undeclared`: exists without a declaration. `runtime`: undeclared but expected. `recorded`: known only from the state. `not-observed`:
 * unknown, which does not imply absent.
 */
export const statuses = [
  'in-sync',
  'drifted',
  'pending',
  'missing',
  'unclaimed',
  'undeclared',
  'runtime',
  'recorded',
  'not-observed',
] as const;
export type Status = (typeof statuses)[number];

/**
 * `not-reached`: the read ended early. `read-failed`: the read returned an error. `filtered`: excluded by a flag or setting. `cannot-read`:
 * reading is unsupported. `in-motion`: a run changed the resource during the read. `preview-failed`: the desired state is unknown.
 * chant also writes `no-credentials`, `no-binding` (the environment has no target to read) and `unsupported-kind`.
 */
export const unobservedReasons = [
  'not-reached',
  'read-failed',
  'filtered',
  'cannot-read',
  'in-motion',
  'preview-failed',
  'no-credentials',
  'no-binding',
  'unsupported-kind',
] as const;
export type UnobservedReason = (typeof unobservedReasons)[number];

export interface Unobserved {
  readonly reason: UnobservedReason;
  /** A redacted, human-readable explanation. */
  readonly detail?: string;
  /** The URL or command that was tried, redacted. */
  readonly queried?: string;
}

/** A drifted attribute. `before` is the expected value and `after` the live value. Both are omitted for secrets. */
export interface Attribute {
  /** Keys as `a.b`, `a["b.c"]`, items as `a[0]`. */
  readonly path: string;
  readonly before?: unknown;
  readonly after?: unknown;
  /** The tool marked the attribute as sensitive, or its path or content looks like a secret. Both values are removed. */
  readonly sensitive?: boolean;
  /** Keyed hex fingerprints of hidden values. They reveal only whether a value changed. */
  readonly fingerprints?: AttributeFingerprints;
  /** Identifies a part that a separate resource could manage, such as one inline policy of a role. */
  readonly part?: string;
}

/** Why a difference is not drift. `set-apart.ts` has the meaning of each. */
export const setApartReasons = [
  'sibling',
  'removed',
  'filled-in',
  'reformatted',
  'computed',
  'default',
  'ignored',
] as const;

/** An attribute with a difference that is not drift. */
export interface SetApart {
  /** A top-level attribute, except that an `ignored` edit other than a part has its whole path. */
  readonly path: string;
  readonly reason: (typeof setApartReasons)[number];
  /** What ignores it, if not `drift.ignore`. This is no new reason, because earlier readers of `v1` refuse a reason that they do not know. */
  readonly by?: 'configuration';
}

/** What made the drift, where that is known. `causes.ts` has the meaning of each. */
export const driftCauses = ['outside-apply', 'added-by-outside-apply', 'possible-outside-apply'] as const;
export type DriftCause = (typeof driftCauses)[number];

export interface AttributeFingerprints {
  /** Id of the fingerprint key. Fingerprints from different keys cannot be compared. */
  readonly key: string;
  readonly before?: string;
  readonly after?: string;
}

export const verdicts = ['owned', 'foreign', 'adoptable', 'unknown'] as const;
export const verdictSources = ['marker', 'derived', 'record', 'cache', 'state', 'label'] as const;

/** Who owns the resource, and the source of that information. */
export interface Ownership {
  readonly verdict: (typeof verdicts)[number];
  readonly by?: (typeof verdictSources)[number];
  /** Whether the object itself carries the owner's mark. */
  readonly markerOnObject?: boolean;
  readonly ownedBy?: string;
  /** Whether or how the resource can be adopted. */
  readonly adopt?: boolean | string;
}

/** The tool and command that produced the record. Excluded from the digest. */
export interface Evidence {
  readonly tool?: string;
  readonly version?: string;
  readonly command?: string;
  /** The engine's own status code, such as `UNOWNED`. */
  readonly engineCode?: string;
}

/** The fields of a drift record, before validation. */
export interface DriftFields {
  /** The workspace member. */
  readonly member: string;
  readonly engine: Engine;
  /** The engine's own address of the instance: `aws_eip.pool[0]`, a URN, `web-env["<resource key>"]` for a resource of our line `web-env`. */
  readonly address: string;
  readonly resourceType?: string;
  /** The resource's node in the member's graph, or null if it has none. */
  readonly node: string | null;
  /** The block's node, when `node` is an instance of a block. */
  readonly instanceOf?: string;
  /** RFC 3339. */
  readonly observedAt: string;
  readonly read: Read;
  /** The failed read that this one replaces. */
  readonly fellBackFrom?: string;
  readonly status: Status;
  /** On `drifted` and `missing` only. */
  readonly cause?: DriftCause;
  /** Present exactly when the status is `not-observed`. */
  readonly unobserved?: Unobserved;
  /** On `drifted` only; one per path, sorted by path in code units. */
  readonly attributes?: readonly Attribute[];
  /** For `in-sync` or `drifted`: the resource exists, but its attributes could not be read. */
  readonly attributesUnobserved?: Unobserved;
  readonly setApart?: readonly SetApart[];
  readonly ownership?: Ownership;
  readonly evidence?: Evidence;
}

declare const built: unique symbol;

/** A validated record. Only `driftRecord` creates one. */
export type DriftRecord = DriftFields & { readonly [built]: true };

export const hasDrifted = ({ status }: Pick<DriftFields, 'status'>): boolean =>
  status === 'drifted' || status === 'missing';
