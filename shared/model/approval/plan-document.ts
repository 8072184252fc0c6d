import type { Selection } from '../../../events/selection.ts';
import { codedError, LockkeeperError, type Problem } from '../../errors/error.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Objects } from '../../ports/objects.ts';
import type { DriftKind } from '../ledger/drift.ts';
import type { LedgerLine } from '../ledger/entry.ts';
import type { SchemaRisks } from '../schema/risks.ts';
import { type Effect, isWrite, sortEffects, withoutSavedPlan } from './effect.ts';
import { putByDigest } from './put-by-digest.ts';

/** Increment when the same plan would serialize differently. Format 1 held only writes and accepted drift; its pending approval requests remain valid. */
export const planFormat = 2;

/** The plan that users approve by digest. It has no values, timestamps or rendered text, so the same inputs and live state give the same bytes. */
export interface PlanDocument {
  readonly format: 1 | typeof planFormat;
  readonly repository: string;
  /** Absent for an apply. Part of the digest, so approving an apply can never approve a removal. */
  readonly kind?: 'destroy' | 'prune';
  /** `hash` is empty for removals, which do not use the plan file. `recipes` hashes what the lines' recipes expand to. */
  readonly plan: { readonly name: string; readonly path: string; readonly hash: string; readonly recipes?: string };
  readonly environment: string;
  readonly scope: string;
  readonly commit: string;
  /** Only for a partial release, so that its approval can never approve another selection or the whole plan. */
  readonly selection?: Selection;
  /** Only for a rollback, so that its approval can never approve a release of the same commit. */
  readonly rollback?: { readonly from: string; readonly include?: readonly string[] };
  /** Versions of the non-empty ledger lines, read before planning began. */
  readonly state: readonly LineState[];
  readonly lines: readonly PlannedLine[];
  /** Warning codes for the plan file and policy, sorted. Since format 2. */
  readonly warnings?: readonly string[];
}

export interface LineState {
  readonly line: string;
  readonly version: string;
}

export interface PlannedLine {
  readonly id: string;
  readonly adapter: string;
  readonly op: string;
  /** One effect per resource, sorted by address. Includes no-ops and reads since format 2. */
  readonly effects: readonly Effect[];
  /** With `on_failure: continue`: the line failed, or depends on one that did. Nothing of it is approved. */
  readonly leftOut?: true;
  /** Accepted drift, included so that approvers see it. Omitted if empty. */
  readonly accepted?: readonly AcceptedDrift[];
  /** Resources that differ from the ledger or are missing from it. Omitted if empty. Since format 2. */
  readonly drift?: readonly PlanDrift[];
  /** Paths marked `keep` and resources that policy ignores (`key` or `key#path`). Omitted if empty. Since format 2. */
  readonly ignored?: readonly string[];
  /** The op's description of what it redeploys after writing. Since format 2. */
  readonly redeploys?: string;
  /** For a command that is due, if its environment has a rule on losses or `rehearse`. */
  readonly schema?: SchemaRisks;
  /** Warning names, such as `adopts`. Omitted if empty. Since format 2. */
  readonly warnings?: readonly string[];
}

export interface PlanDrift {
  readonly kind: DriftKind;
  readonly resource: string;
  readonly replaced?: true;
}

/** Drift that a user has accepted until a given time. */
export interface AcceptedDrift {
  /** See {@link Effect.address}. */
  readonly address: string;
  readonly paths: readonly string[];
  readonly until: string;
}

export const planKey = (digest: string): string => `plans/${digest}.json`;

/** The copy of a plan file that a local run read from disk. */
export const planFileKey = (hash: string): string => `plans/${hash}.yaml`;

/** SHA-256 (hex) of the document's canonical JSON. */
export const planDigest = (document: PlanDocument): string => sha256(canonicalJson(document));

/** Hashes only the effects and the ids of their lines. Ledger state, commit, line order and no-op lines do not affect the result. */
export function effectsDigest({ lines }: Pick<PlanDocument, 'lines'>): string {
  const acting = lines.map(({ id, effects }) => ({
    id,
    effects: effects.filter(({ action }) => action !== 'no-op').map(withoutSavedPlan),
  }));
  const writing = acting.filter(({ effects }) => effects.length > 0);
  return sha256(canonicalJson(writing.sort((a, b) => (a.id < b.id ? -1 : 1))));
}

/** Whether the plan changes anything. A plan without changes needs no approval. */
export const wouldWrite = ({ lines }: Pick<PlanDocument, 'lines'>): boolean =>
  lines.some(({ effects }) => effects.some(isWrite));

/** The ledger versions that an approval is bound to. Fencing, leases and no-op runs do not change them. */
// mutation-point: plan.ledger-state
export function ledgerVersions(ledger: readonly LedgerLine[]): LineState[] {
  return ledger.filter((line) => line.entries.length > 0).map(({ line, version }) => ({ line, version }));
}

/** Whether the ledger is unchanged since planning, apart from this run's own writes (P7). */
export function isLedgerUnchanged(planned: readonly LineState[], ledger: readonly LedgerLine[], run: string): boolean {
  const versions = new Map(planned.map(({ line, version }) => [line, version]));
  const now = ledger.filter((line) => line.entries.length > 0);
  const untouched = now.every((line) => line.lastRun === run || versions.get(line.line) === line.version);
  const there = new Map(ledger.map((line) => [line.line, line]));
  const gone = planned.some(({ line }) => {
    const found = there.get(line);
    return found === undefined || (found.entries.length === 0 && found.lastRun !== run);
  });
  return untouched && !gone;
}

/** Stores a document under its digest and returns the digest. Idempotent. */
export async function storePlan(objects: Objects, document: PlanDocument): Promise<string> {
  const body = canonicalJson(document);
  const digest = sha256(body);
  await putByDigest(objects, planKey(digest), body);
  return digest;
}

/**
 * Loads a plan document and verifies its digest. Returns PLAN_CORRUPT if it is missing, altered or from another plan file.
 * @param planHash the expected hash of the plan file, if it must match.
 * @throws LockkeeperError RECEIPT_VERSION for a newer format; STORE_UNREACHABLE.
 */
export async function findPlanDocument(objects: Objects, digest: string, planHash?: string): Promise<FoundPlan> {
  const named = digest.slice(0, 12);
  const stored = await objects.get(planKey(digest));
  if (stored === undefined) return corrupt(`The plan ${named} is not in the bucket.`);
  // mutation-point: plan.verify-digest
  if (sha256(stored.body) !== digest) return corrupt(`The stored plan ${named} does not match its digest.`);
  const document = JSON.parse(stored.body) as PlanDocument;
  if (document.format !== 1 && document.format !== planFormat)
    throw new LockkeeperError({
      code: 'RECEIPT_VERSION',
      message: `The plan ${named} has format ${String(document.format)}; this version reads formats up to ${planFormat}.`,
    });
  if (planHash !== undefined && document.plan.hash !== planHash)
    return corrupt('The plan file differs from the one used for planning.');
  return { document };
}

/** A verified plan document, or the reason it is unusable. */
type FoundPlan = { readonly document: PlanDocument } | { readonly document?: undefined; readonly problem: Problem };

const corrupt = (message: string): FoundPlan => ({ problem: { code: 'PLAN_CORRUPT', message } });

/** Effects grouped by line. A dashboard checkbox approves these, and the run it starts is limited to them. */
export type LineEffects = readonly { readonly id: string; readonly effects: readonly Effect[] }[];

export const effectsKey = (digest: string): string => `plans/effects/${digest}.json`;

/** Keeps only writes and sorts them, so the same changes always give the same digest. */
export function normalizeWrites(lines: LineEffects): LineEffects {
  const writing = lines
    .map(({ id, effects }) => ({ id, effects: sortEffects(effects.filter(isWrite).map(withoutSavedPlan)) }))
    .filter(({ effects }) => effects.length > 0);
  return writing.sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** Stores the writes under their SHA-256 digest. @returns the hex digest, or undefined if there are no writes. */
export async function storeEffects(objects: Objects, lines: LineEffects): Promise<string | undefined> {
  const writing = normalizeWrites(lines);
  if (writing.length === 0) return undefined;
  const body = canonicalJson(writing);
  const digest = sha256(body);
  await putByDigest(objects, effectsKey(digest), body);
  return digest;
}

/**
 * Loads stored effects and verifies their digest. Also accepts a plan document's digest.
 * @throws LockkeeperError PLAN_CORRUPT if missing or altered; RECEIPT_VERSION.
 */
export async function findEffects(objects: Objects, digest: string): Promise<LineEffects> {
  const stored = await objects.get(effectsKey(digest));
  const named = digest.slice(0, 12);
  if (stored === undefined) return planWrites(await findPlanDocument(objects, digest));
  if (sha256(stored.body) !== digest)
    throw codedError('PLAN_CORRUPT', `The stored changes ${named} do not match their digest.`);
  return JSON.parse(stored.body) as LineEffects;
}

function planWrites(found: FoundPlan): LineEffects {
  if (!found.document) throw new LockkeeperError(found.problem);
  return normalizeWrites(found.document.lines);
}
