/**
 * The details that code may act on, by error code. Each field is a type guard: it gives the compiler the type that a
 * writer must supply, and it validates what a reader gets back from storage, the wire or a custom op. Other keys are
 * for display only. The keys are printed as JSON, so add new ones and never rename one.
 */
import type { Code } from './codes.ts';

type Guard<T> = (value: unknown) => value is T;
export type Fields = Readonly<Record<string, Guard<unknown>>>;
export type ValuesOf<F> = { readonly [K in keyof F]?: (F[K] extends Guard<infer T> ? T : never) | undefined };

const text = (value: unknown): value is string => typeof value === 'string';
const number = (value: unknown): value is number => typeof value === 'number';
const flag = (value: unknown): value is boolean => typeof value === 'boolean';
const oneOf =
  <const T>(...known: T[]) =>
  (value: unknown): value is T =>
    known.includes(value as T);
const textMap = (value: unknown): value is Readonly<Record<string, string>> =>
  value instanceof Object && Object.values(value).every(text);
const edits = (value: unknown): value is readonly { readonly key: string; readonly wantsOther?: true }[] =>
  Array.isArray(value) && value.every((edit) => text(edit?.key));

export const commonFields = {
  /** Why a tool job failed or was lost. */
  cause: text,
  /** The id of the line that the problem is about. */
  line: text,
  /** Retrying cannot help. */
  permanent: flag,
};

/** A failed request to a provider, GitHub or Slack. */
export const requestFields = {
  /** `github` or `slack`. */
  host: text,
  method: text,
  status: number,
  /** The status was found in the body of a 2xx response. */
  embedded: flag,
  /** A create was refused because the resource exists, so this request did not make it. */
  exists: flag,
  /** A create was refused because the account may have no more such resources. */
  overQuota: flag,
  /** When to retry, in epoch ms. */
  at: number,
  /** The provider did nothing because of other work, and named no time. */
  busy: flag,
  /** Slack's error code. */
  error: text,
  /** What GitHub says only in prose. */
  refusal: oneOf('unknown-commit', 'disabled'),
};

export const fieldsByCode = {
  /** With `on_failure: continue`: the line whose failure is the cause. `line` is the direct dependency. */
  DEPENDENCY_BLOCKED: { failed: text },
  /** `upstream`: the environment that the commit has not passed. `stopped`: it failed there, or its soak is void. */
  PROMOTION_PENDING: { upstream: text, stopped: flag },
  /** `waiting`: the newer commit, if its run is still open. `live`: a rollback has already brought this commit back. */
  STALE: { waiting: text, live: flag },
  /** `by`: the id of the newer run. `tip`: the newer commit that replaced this run's commit. It may have no run of its own. */
  SUPERSEDED: { by: text, tip: text },
  /** `missing`: the parameter is `keep`, and this clause says which resource is not there to keep. */
  PARAM_INVALID: { param: text, missing: text },
  /** The first changed resource, and `edits` if there are several. `ways` are the commands that resolve the drift. */
  DRIFT_CHANGED: { key: text, wantsOther: flag, edits, ways: textMap },
  /** `deployment`: a build that failed or was canceled, and so never went live. */
  EXTERNAL_FAILED: { deployment: text },
  /** `digest`: of the files that differ from the commit. */
  FILES_UNCOMMITTED: { digest: text },
  /** `scope`: the key of the scope that the item belongs to. */
  RECEIPT_CORRUPT: { scope: text },
  /** `variable`: the credential that is missing or malformed. */
  PROVIDER_AUTH: { variable: text },
  ADOPT_REQUIRED: { key: text, line: text },
  /** `owner`: the `scope` key and the `line` that hold the resource. */
  OWNED_BY_OTHER_SCOPE: { key: text, owner: textMap },
} satisfies { readonly [C in Code]?: Fields };

export type RequestDetails = ValuesOf<typeof requestFields>;

type FieldsOf<C extends Code> = C extends keyof typeof fieldsByCode
  ? (typeof fieldsByCode)[C]
  : C extends `PROVIDER_${string}` | 'CODE_HOST' | 'ISSUES_OFF'
    ? typeof requestFields
    : unknown;

/** What a problem with this code may carry. Unchecked if the code is not known at compile time. */
export type Details<C extends Code> = Readonly<Record<string, unknown>> &
  (Code extends C ? unknown : ValuesOf<typeof commonFields & FieldsOf<C>>);
