/** `when_changed`: a successful apply records a baseline, and later runs skip the tool while their inputs match it. */

import { together } from '../../async/together.ts';
import { stackTool } from '../../iac/stack-tools.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import type { ToolRecord } from '../../model/iac/tool-record.ts';
import type { StackOutput } from '../../model/iac/tool-work.ts';
import { describeEntry } from '../../model/kinds/entry-kinds.ts';
import { asStackSpec, stackEntryOf, stackOutputsContext, stackPart } from '../../model/kinds/stack.ts';
import type { StackBaseline } from '../../model/ledger/stack-entry.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import { isValue, type Resolved, shownValueOf } from '../../model/op/value.ts';
import type { JobOutcome } from '../../model/run/lines/line-result.ts';
import { isScan } from '../../model/run/purpose/purpose.ts';
import { traitsOf } from '../../model/run/purpose/purpose-traits.ts';
import { skippedStackNote } from '../../model/run/report.ts';
import { isDashboardRun, reconciles } from '../../model/run/run.ts';
import { encrypt, encryptionKeyIdOf, tryDecrypt } from '../../secrets/encryption.ts';
import { compareFingerprints, type Fingerprint, fingerprint } from '../../secrets/fingerprint.ts';
import { readClaim } from '../../store/lease/claim.ts';
import { readLedgerLine } from '../../store/ledger/ledger-line.ts';
import type { InspectContext } from '../inspect/ownership/context.ts';
import { emptyResult } from '../values/job-outcomes.ts';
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
  return {
    ...(await fingerprintInputs(job, resolved, record)),
    sealed: encrypt(job.ports.keys.sealing, outputs, stackOutputsContext(resolved.identity)),
  };
}

/** The line's result with the recorded outputs, or undefined if the tool has to run. */
export async function skipIfUnchanged(job: Context, resolved: ResolvedStack): Promise<JobOutcome | undefined> {
  const { ports, run, scope, line, op, ledger } = job;
  const entry = stackEntryOf(ledger, resolved.identity);
  // Only an apply clears the orphan mark of a restored line. Until then, a prune would destroy the stack.
  const applied = entry?.orphan ? undefined : entry?.record;
  if (!isWatched(resolved) || needsLiveState(job) || !applied?.baseline || !ledger?.external) return undefined;
  const { inputs, withoutSecrets, sealed } = applied.baseline;
  const [current, claim] = await together([
    fingerprintInputs(job, resolved, ledger.external),
    readClaim(ports, resolved.identity),
  ]);
  const isSame = compareFingerprints(inputs, current.inputs) === 'same';
  // A pull request cannot change a secret's value.
  const isSameForMerge =
    traitsOf(run).hasReadOnlyAccess &&
    withoutSecrets &&
    compareFingerprints(withoutSecrets, current.withoutSecrets) === 'same';
  if (!(isSame || isSameForMerge) || claim?.scope !== scope || claim.line !== line.spec.id) return undefined;
  if (encryptionKeyIdOf(sealed) !== ports.keys.sealing.id) return undefined;
  const outputs = tryDecrypt(ports.keys.sealing, sealed, stackOutputsContext(resolved.identity));
  if (outputs === undefined) return undefined;
  const stored = storeStackOutputs(ports, op, line.spec, JSON.parse(outputs));
  if (missingOutputs(stored)) return undefined;
  // A recorded output may hold a secret that the preview was not given.
  // mutation-point: merge-preview.recorded-outputs
  if (!isSame && stored.secret) return undefined;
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

function needsLiveState({ run, line }: Context): boolean {
  const isAddressed = asStackSpec(line.spec)?.settings.targeting !== undefined;
  return isScan(run.kind) || isDashboardRun(run) || reconciles(run, line.spec.id) || isAddressed;
}

/** @param lastJob the line's latest job that could write. Its record is saved before it starts, so any later apply or destroy voids the baseline. */
async function fingerprintInputs(
  job: Context,
  { stack, given }: ResolvedStack,
  lastJob: ToolRecord,
): Promise<Required<Pick<StackBaseline, 'inputs' | 'withoutSecrets'>>> {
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
  return { inputs: of(inputs), withoutSecrets: of(shown) };
}

function withSecretsByAddress(node: Resolved): unknown {
  if (isValue(node)) return shownValueOf(node).state === 'secret' ? shownValueOf(node) : node;
  if (Array.isArray(node)) return node.map(withSecretsByAddress);
  return Object.fromEntries(Object.entries(node).map(([name, child]) => [name, withSecretsByAddress(child)]));
}

/** Taken from the ledger, because an upstream stack may have changed in a run that never reached this one. */
async function upstreamWrites({ ports, scope, line }: Context): Promise<string[]> {
  const lines = await together(
    (asStackSpec(line.spec)?.links?.upstream ?? []).map((id) => readLedgerLine(ports.table, scope, id)),
  );
  const entries = lines.flatMap((upstream) => upstream?.entries ?? []);
  return entries
    .map((entry) => {
      const { lineage, serial } = describeEntry(entry).stateVersion ?? {};
      return JSON.stringify([entry.key, entry.updatedBy, lineage, serial]);
    })
    .sort();
}

/** The versions of the tools that the line does not pin. Version files are among the watched files. */
function toolVersions({ ports }: Context, { tool, version }: StackLine): Promise<string[]> {
  const { engines = [] } = stackTool(tool);
  const unpinned = version === undefined ? [tool, ...engines] : engines;
  return together(
    unpinned.map(async (one) => (await ports.tools?.installedVersion?.(one)) ?? stackTool(one).defaultVersion),
  );
}
