/** `when_changed`: a successful apply records a baseline, and later runs skip the tool while their inputs match it. */

import { together } from '../../async/together.ts';
import { stackTool } from '../../iac/stack-tools.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { sha256 } from '../../json/sha256.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { StackOutput } from '../../model/iac/tool-work.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { asStackSpec, stackEntryOf, stackOutputsContext, stackPart } from '../../model/kinds/stack.ts';
import type { Entry } from '../../model/ledger/entry.ts';
import type { KeylessBaseline, StackBaseline } from '../../model/ledger/stack-entry.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { isValue, type Resolved, shownValueOf } from '../../model/op/value.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { isScan } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { skippedStackNote } from '../../model/run/report.ts';
import { isDashboardRun, reconciles } from '../../model/run/run.ts';
import { leaves } from '../../plan/resolve.ts';
import { encrypt, encryptionKeyIdOf, tryDecrypt } from '../../secrets/encryption.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import { readClaim } from '../../store/lease/claim.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { emptyResult } from '../values/job-outcomes.ts';
import { hasConsumers } from '../values/outputs.ts';
import { type ResolvedStack, type StackContext, secretVariables } from './job/job.ts';
import { missingOutputs, type StoredStackOutputs, storeStackOutputs, wantedOutputs } from './job/outputs.ts';
import { stackNames } from './job/result.ts';

type Context = InspectContext & StackContext;

/** The outputs share the ledger item with the stack's variables. */
const maxOutputBytes = 64 * 1024;

export const isWatched = ({ given: { watched } }: ResolvedStack): boolean =>
  watched !== undefined && 'digest' in watched;

/** The baseline to record after the job `record` has applied the whole stack. */
export async function createBaseline(
  job: Context,
  resolved: ResolvedStack,
  record: ToolRecord,
  found: Readonly<Record<string, StackOutput>>,
  { result }: StoredStackOutputs,
): Promise<StackBaseline | undefined> {
  if (!isWatched(resolved)) return undefined;
  // A release of the same files still has to run the hooks and Jobs that a rollback skips.
  if (resolved.given.rollsBack && resolved.stack.cluster) return undefined;
  // An output can contain a secret that a later run does not know.
  const outputs = JSON.stringify(
    Object.fromEntries(
      Object.entries(result.outputs).map(([name, shown]) => [name, { ...found[name], sensitive: shown === null }]),
    ),
  );
  if (Buffer.byteLength(outputs) > maxOutputBytes) return undefined;
  const { digest, ...fingerprints } = await fingerprintInputs(job, resolved, record);
  // The job did not wait for these stacks, so it may have read them before this run wrote to them.
  // Checked after the fingerprint, which a later write no longer matches.
  const undeclared = await entriesOf(job, asStackSpec(job.line.spec)?.links?.undeclared ?? []);
  if (undeclared.some(({ updatedBy }) => updatedBy === job.run.id)) return undefined;
  return {
    ...fingerprints,
    ...keylessPart(job, digest, outputs),
    sealed: encrypt(job.ports.keys.sealing, outputs, stackOutputsContext(resolved.identity)),
  };
}

/** Only production's side of a database can have a review role. @param outputs the baseline's, before encryption. */
function keylessPart({ ports }: Context, inputs: string | undefined, outputs: string): Pick<StackBaseline, 'keyless'> {
  if (inputs === undefined || ports.table.otherSide?.side !== 'preview') return {};
  const shown = Object.entries<StackOutput>(JSON.parse(outputs)).map(([name, output]) => [
    name,
    output.sensitive ? { value: null, sensitive: true } : output,
  ]);
  return { keyless: { inputs, outputs: JSON.stringify(Object.fromEntries(shown)) } };
}

/** Completes a baseline of an earlier version. Call it only for a stack that {@link skipIfUnchanged} has skipped. */
export async function withKeylessPart(
  job: Context,
  resolved: ResolvedStack,
  baseline: StackBaseline,
): Promise<StackBaseline> {
  const { ports, ledger } = job;
  const outputs = tryDecrypt(ports.keys.sealing, baseline.sealed, stackOutputsContext(resolved.identity));
  if (baseline.keyless || outputs === undefined || !ledger?.external) return baseline;
  const { digest } = await fingerprintInputs(job, resolved, ledger.external);
  return { ...baseline, ...keylessPart(job, digest, outputs) };
}

/** The line's result with the recorded outputs, or undefined if the tool has to run. */
export async function skipIfUnchanged(job: Context, resolved: ResolvedStack): Promise<JobOutcome | undefined> {
  const { ports, run, scope, line, ledger } = job;
  const entry = stackEntryOf(ledger, resolved.identity);
  // Only an apply clears the orphan mark of a restored line. Until then, a prune would destroy the stack.
  const applied = entry?.orphan ? undefined : entry?.record;
  if (!isWatched(resolved) || needsLiveState(job) || !applied?.baseline || !ledger?.external) return undefined;
  const [current, claim] = await together([
    fingerprintInputs(job, resolved, ledger.external),
    readClaim(ports, resolved.identity),
  ]);
  if (claim?.scope !== scope || claim.line !== line.spec.id) return undefined;
  const stored = ports.keyless
    ? keylessOutputs(job, applied.baseline.keyless, current)
    : sealedOutputs(job, resolved, applied.baseline, current);
  if (!stored || missingOutputs(stored)) return undefined;
  // An earlier round of this run may have applied it.
  const notes =
    ledger.external.run === run.id
      ? {}
      : {
          notes: {
            [skippedStackNote]: `no change to its files or inputs since ${(applied.baseline.commit ?? applied.commit).slice(0, 7)}`,
          },
        };
  return {
    result: {
      ...emptyResult,
      status: 'unchanged',
      ...stored.result,
      ...notes,
      names: stackNames(resolved, false, true),
      ...stackPart({ key: resolved.identity.key }),
    },
    secret: stored.secret,
  };
}

/** Undefined unless the inputs are those of the baseline. */
function sealedOutputs(
  { ports, run, line, op }: Context,
  { identity }: ResolvedStack,
  { inputs, withoutSecrets, sealed }: StackBaseline,
  current: CurrentInputs,
): StoredStackOutputs | undefined {
  const isSame = compareFingerprints(inputs, current.inputs) === 'same';
  // A pull request cannot change a secret's value.
  const isSameForMerge =
    traitsOf(run).hasReadOnlyAccess &&
    withoutSecrets &&
    compareFingerprints(withoutSecrets, current.withoutSecrets) === 'same';
  if (!(isSame || isSameForMerge) || encryptionKeyIdOf(sealed) !== ports.keys.sealing.id) return undefined;
  const outputs = tryDecrypt(ports.keys.sealing, sealed, stackOutputsContext(identity));
  if (outputs === undefined) return undefined;
  const stored = storeStackOutputs(ports, op, line.spec, JSON.parse(outputs));
  // A recorded output may hold a secret that the preview was not given.
  // mutation-point: merge-preview.recorded-outputs
  if (!isSame && stored.secret) return undefined;
  return stored;
}

/** Like {@link sealedOutputs}. A sensitive output that another line uses counts as missing, so the tool reads it from its state. */
function keylessOutputs(
  { ports, line, op }: Context,
  baseline: KeylessBaseline | undefined,
  { digest }: CurrentInputs,
): StoredStackOutputs | undefined {
  if (baseline === undefined || baseline.inputs !== digest) return undefined;
  const recorded: Record<string, StackOutput> = JSON.parse(baseline.outputs);
  const stored = storeStackOutputs(ports, op, line.spec, recorded);
  const withheld = Object.keys(recorded).filter((name) => recorded[name]?.sensitive);
  const outputs = { ...stored.result.outputs, ...Object.fromEntries(withheld.map((name) => [name, null])) };
  const missing = stored.missing.filter((name) => hasConsumers(line.spec) || !withheld.includes(name));
  return { ...stored, result: { ...stored.result, outputs }, missing };
}

function needsLiveState({ run, line }: Context): boolean {
  const isAddressed = asStackSpec(line.spec)?.settings.targeting !== undefined;
  return isScan(run.kind) || isDashboardRun(run) || reconciles(run, line.spec.id) || isAddressed;
}

interface CurrentInputs extends Required<Pick<StackBaseline, 'inputs' | 'withoutSecrets'>> {
  /** Of the same text as `withoutSecrets`, without a key. Undefined if it would let someone test a guess at a secret. */
  readonly digest: string | undefined;
}

/** @param lastJob the line's latest job that could write. Its record is saved before it starts, so any later apply or destroy voids the baseline. */
async function fingerprintInputs(
  job: Context,
  { stack, given }: ResolvedStack,
  lastJob: ToolRecord,
): Promise<CurrentInputs> {
  const { watched, env, planRole, applyRole, clouds } = given;
  const [upstream, versions] = await together([upstreamWrites(job), toolVersions(job, stack)]);
  const inputs = {
    watched,
    commit: watched && 'readsCommit' in watched ? job.run.commit : null,
    stack,
    environment: { ...env, ...secretVariables(job, given) },
    roles: [planRole ?? null, applyRole ?? null],
    ...(clouds && { clouds }),
    outputs: wantedOutputs(job.op, job.line.spec).outputs?.named ?? [],
    upstream,
    versions,
    lastJob: lastJob.token,
  };
  const of = (value: object): Fingerprint => fingerprint(job.ports.keys.fingerprint, canonicalJson(value));
  const shown = { ...inputs, stack: [stack.root, withSecretsByAddress(job.params)], environment: env };
  const isPlain = leaves(job.params).every(({ value }) => shownValueOf(value).state !== 'sensitive');
  const digest = isPlain ? sha256(canonicalJson(shown)) : undefined;
  return { inputs: of(inputs), withoutSecrets: of(shown), digest };
}

function withSecretsByAddress(node: Resolved): unknown {
  if (isValue(node)) return shownValueOf(node).state === 'secret' ? shownValueOf(node) : node;
  if (Array.isArray(node)) return node.map(withSecretsByAddress);
  return Object.fromEntries(Object.entries(node).map(([name, child]) => [name, withSecretsByAddress(child)]));
}

/** Taken from the ledger, because an upstream stack may have changed in a run that never reached this one. */
async function upstreamWrites(job: Context): Promise<string[]> {
  const { upstream = [], undeclared = [] } = asStackSpec(job.line.spec)?.links ?? {};
  const entries = await entriesOf(job, [...upstream, ...undeclared]);
  return entries
    .map((entry) => {
      const { lineage, serial } = describeEntry(entry).stateVersion ?? {};
      return JSON.stringify([entry.key, entry.updatedBy, lineage, serial]);
    })
    .sort();
}

async function entriesOf({ ports, scope }: Context, ids: readonly string[]): Promise<Entry[]> {
  const lines = await together(ids.map((id) => readLedgerLine(ports.table, scope, id)));
  return lines.flatMap((line) => line?.entries ?? []);
}

/** The versions of the tools that the line does not pin. Version files are among the watched files. */
function toolVersions({ ports }: Context, { tool, version }: StackLine): Promise<string[]> {
  const { engines = [] } = stackTool(tool);
  const unpinned = version === undefined ? [tool, ...engines] : engines;
  return together(
    unpinned.map(async (one) => (await ports.tools?.installedVersion?.(one)) ?? stackTool(one).defaultVersion),
  );
}
