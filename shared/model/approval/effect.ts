import { compareFingerprints, type Fingerprint } from '../../secrets/fingerprint.ts';
import { compareTexts } from '../../text/compare.ts';

/**
 * What a plan does to a resource. `read`: the resource is unmanaged or marked `keep`. `adopt`: overwrites a resource that Lockkeeper did not
 * create. `todo`: a manual step. `run`: a one-time request. `import`, `forget`, `move`: operations on a stack's state, possibly
 * followed by a change.
 */
export type Action =
  | 'no-op'
  | 'read'
  | 'create'
  | 'update'
  | 'replace'
  | 'delete'
  | 'adopt'
  | 'todo'
  | 'run'
  | 'import'
  | 'forget'
  | 'move';

/**
 * A planned change to one resource, in the form that is approved. Holds keyed fingerprints, never values. An unresolved output appears as a
 * reference (`line.output`, or a template with `${lines.…}`), and the approval covers that reference.
 */
export interface Effect {
  /** Adapter, account and key as JSON. Unresolved outputs in the key appear as {@link outputPlaceholder}. */
  readonly address: string;
  readonly action: Action;
  /** The order of steps in a replacement. */
  readonly order?: readonly ['delete', 'create'] | readonly ['create', 'delete'];
  /** All actions as the stack's tool names and orders them, if there is more than `action`. */
  readonly does?: readonly string[];
  /** The saved plan file, set on the effect for a whole stack. It differs on every plan, so comparisons omit it. */
  readonly saved?: SavedPlan;
  readonly paths: readonly PathEffect[];
  /** Fingerprint of the whole live resource. */
  readonly before?: Fingerprint;
  /** Fingerprint of the whole desired resource. Absent while any input is unresolved. */
  readonly after?: Fingerprint;
  /** Unresolved outputs that the address and paths refer to, sorted. */
  readonly waitsFor: readonly string[];
}

/** Identifies a tool's plan file by its SHA-256 (hex) and, if the tool reports it, the state it was planned from. */
export interface SavedPlan {
  readonly sha256: string;
  readonly lineage?: string;
  readonly serial?: number;
}

/** Prepares an effect for comparison: plan files are never byte-identical. */
export const withoutSavedPlan = <E extends Pick<Effect, 'saved'>>({ saved: _saved, ...effect }: E): Omit<E, 'saved'> =>
  effect;

/**
 * A change to one attribute. Has `after` or `waitsFor`, or neither if the provider chooses the value. For a partly resolved template, `known`
 * pins the outputs that were already resolved, by `line.output`.
 */
export interface PathEffect {
  readonly path: string;
  readonly before?: Fingerprint;
  readonly after?: Fingerprint;
  readonly waitsFor?: string;
  readonly known?: Readonly<Record<string, Fingerprint>>;
}

/** Sorts effects so that digests do not depend on the order in the plan file. */
export const sortEffects = (effects: readonly Effect[]): Effect[] =>
  [...effects].sort((a, b) => compareTexts(a.address, b.address) || compareTexts(JSON.stringify(a), JSON.stringify(b)));

/** Whether the effect changes something and so is subject to approval. */
export const isWrite = ({ action }: Pick<Effect, 'action'>): boolean => action !== 'no-op' && action !== 'read';

/** The effect's actions in execution order. */
export const actionsOf = ({ action, order, does }: Pick<Effect, 'action' | 'order' | 'does'>): readonly string[] =>
  does ?? (action === 'replace' ? (order ?? ['delete', 'create']) : [action]);

/** A resolved output or template, with the fingerprint that an attribute of this value would have. */
interface GivenOutput {
  readonly text: string;
  readonly fingerprint: Fingerprint;
}

/** A line's resolved inputs, by `line.output`. */
export type GivenOutputs = ReadonlyMap<string, GivenOutput>;

/** The placeholder for an unresolved output in a resource name. */
export const outputPlaceholder = (reference: string): string => `{${reference}}`;

/**
 * Whether each effect about to be applied matches its own approved effect (P7). Unmatched approved effects are fine: an interrupted attempt
 * may have applied them already.
 */
export function areEffectsApproved(
  fresh: readonly Effect[],
  approved: readonly Effect[],
  given: GivenOutputs,
): boolean {
  const left = [...approved];
  // mutation-point: effects.compare
  return fresh.every((effect) => {
    const at = left.findIndex((one) => covers(one, effect, given));
    return at >= 0 && left.splice(at, 1).length === 1;
  });
}

/**
 * Whether `fresh` has the approved address and prior state, no unresolved inputs, and only approved attribute changes. A subset of the
 * approved paths is accepted, but an empty one is not, because it leaves nothing to compare. The paths of a delete only name the resource's users.
 */
function covers(approved: Effect, fresh: Effect, given: GivenOutputs): boolean {
  // An interrupted adoption is already in the ledger, so the retry plans it as an update.
  const begun = approved.action === 'adopt' && fresh.action === 'update';
  if ((approved.action !== fresh.action && !begun) || fresh.waitsFor.length > 0) return false;
  if (!begun && actionsOf(approved).join() !== actionsOf(fresh).join()) return false;
  if (resolveAddress(approved, given) !== fresh.address) return false;
  if (!same(approved.before, fresh.before)) return false;
  if (approved.waitsFor.length === 0 && !same(approved.after, fresh.after)) return false;
  if (fresh.paths.length === 0) return approved.paths.length === 0 || fresh.action === 'delete';
  const paths = new Map(approved.paths.map((one) => [one.path, one]));
  return fresh.paths.every((path) => coversPath(paths.get(path.path), path, given));
}

function coversPath(approved: PathEffect | undefined, fresh: PathEffect, given: GivenOutputs): boolean {
  if (!approved || !same(approved.before, fresh.before)) return false;
  if (approved.waitsFor === undefined) return same(approved.after, fresh.after);
  const output = given.get(approved.waitsFor);
  const stillKnown = Object.entries(approved.known ?? {}).every(([reference, fingerprint]) =>
    same(fingerprint, given.get(reference)?.fingerprint),
  );
  return output !== undefined && stillKnown && same(output.fingerprint, fresh.after);
}

/** Substitutes outputs in a single pass, so a value that looks like a placeholder is not expanded. */
function resolveAddress({ address, waitsFor }: Effect, given: GivenOutputs): string {
  const inJson = new Map(
    waitsFor.map((reference) => [
      outputPlaceholder(reference),
      JSON.stringify(given.get(reference)?.text ?? outputPlaceholder(reference)).slice(1, -1),
    ]),
  );
  return address.replaceAll(/\{[^{}]+\}/g, (mark) => inJson.get(mark) ?? mark);
}

export const resolveAddresses = (approved: readonly Effect[], given: GivenOutputs): ReadonlySet<string> =>
  new Set(approved.map((effect) => resolveAddress(effect, given)));

/** Fingerprints made with different keys cannot be compared and count as different. */
const same = (a: Fingerprint | undefined, b: Fingerprint | undefined): boolean =>
  a === undefined || b === undefined ? a === b : compareFingerprints(a, b) === 'same';
