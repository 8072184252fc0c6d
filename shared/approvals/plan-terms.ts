import { canonicalJson } from '../json/canonical-json.ts';
import { sha256 } from '../json/sha256.ts';
import { type Effect, isWrite, withoutSavedPlan } from '../model/approval/effect.ts';
import type { PlanDocument, PlannedLine } from '../model/approval/plan-document.ts';
import { putByDigest } from '../model/approval/put-by-digest.ts';
import type { LineTerms, Terms } from '../model/approval/terms.ts';
import { overwritesOf } from '../model/run/lines/overwrites.ts';
import type { RunLine } from '../model/run/lines/run-line.ts';
import { traitsOf } from '../model/run/purpose/purpose-traits.ts';
import type { Run } from '../model/run/run.ts';
import { hasRisks } from '../model/schema/risks.ts';
import type { Ports } from '../runtime/ports.ts';

const termsKey = (run: string, digest: string): string => `runs/${run}/terms-${digest}.json`;

/** Works out a plan's terms and stores them under their digest. Equal digests mean that a decision may carry over. */
export async function storeTerms(
  ports: Pick<Ports, 'objects' | 'registry' | 'codeHost'>,
  run: Run,
  document: PlanDocument,
  planned: readonly RunLine[],
): Promise<{ readonly terms: Terms; readonly digest: string }> {
  const byId = new Map(planned.map((line) => [line.spec.id, line]));
  const lines = document.lines
    .filter(({ effects, leftOut }) => leftOut || effects.some(isWrite))
    .map((line) => lineTerms(ports, line, byId.get(line.id) as RunLine));
  const { protects, previewed, onFailure = previewed?.onFailure ?? null, rollback = null } = run.settings;
  // mutation-point: once.tree
  const runsCode = lines.some((line) => line.runsCode);
  const terms: Terms = {
    lines,
    ...(runsCode && { tree: await treeOf(ports, run) }),
    settings: sha256(canonicalJson([protects, onFailure, rollback])),
  };
  const body = canonicalJson(terms);
  const digest = sha256(body);
  await putByDigest(ports.objects, termsKey(run.id, digest), body);
  return { terms, digest };
}

/** The terms of a run's latest request. Undefined if they are missing or altered. */
export async function readTerms({ objects }: Pick<Ports, 'objects'>, run: Run): Promise<Terms | undefined> {
  const digest = run.approval.terms;
  const stored = digest === undefined ? undefined : await objects.get(termsKey(run.id, digest));
  return stored && sha256(stored.body) === digest ? (JSON.parse(stored.body) as Terms) : undefined;
}

/**
 * A merge preview has recorded the tree of its merge result. Where the files are unknown, they equal no other run's.
 */
async function treeOf({ codeHost }: Pick<Ports, 'codeHost'>, run: Run): Promise<string> {
  const isPreview = traitsOf(run).hasReadOnlyAccess;
  return (isPreview ? run.settings.previewed?.tree : await codeHost.treeId?.(run.repository, run.commit)) ?? run.id;
}

function lineTerms({ registry }: Pick<Ports, 'registry'>, line: PlannedLine, planned: RunLine): LineTerms {
  const { spec } = planned;
  const { id, adapter, op, redeploys, leftOut, schema } = line;
  const { promotes, stack, command } = registry.find(adapter, op) ?? {};
  const { params, provider, account, recipe, needs, writes } = spec;
  const defined = [adapter, op, params, provider, account, recipe, needs, writes, redeploys, leftOut];
  const effects = line.effects.filter(({ action }) => action !== 'no-op').map(withoutSavedPlan);
  const scanned = overwritesOf([planned]).flatMap(({ key, kind, fingerprints, scannedAt, rechecked }) =>
    scannedAt === undefined && !rechecked ? [] : [{ key, kind, fingerprints }],
  );
  return {
    id,
    // mutation-point: once.definition
    definition: sha256(canonicalJson(defined.map((part) => part ?? null))),
    effects: promotes === undefined ? effects : effects.map(withoutCommit),
    ...((promotes ?? stack ?? command) !== undefined && { runsCode: true }),
    ...(scanned.length > 0 && { scannedEdits: sha256(canonicalJson(scanned)) }),
    // mutation-point: once.losses
    ...(hasRisks(schema) && { schema }),
  };
}

/** A promotion writes its commit, which a merge always changes. The tree stands for it. */
const withoutCommit = (effect: Effect): Effect => ({ ...effect, paths: effect.paths.map(({ path }) => ({ path })) });
