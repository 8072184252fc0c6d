import { resourceAddress } from '../../drift/format/address.ts';
import { driftRecord } from '../../drift/format/drift-record.ts';
import { isSensitivePath } from '../../drift/format/masking.ts';
import { anyGraph, nodeOf } from '../../drift/format/placement.ts';
import type { Attribute, DriftRecord, Ownership, Unobserved, UnobservedReason } from '../../drift/format/record.ts';
import { detailsOf } from '../../errors/details.ts';
import type { Problem } from '../../errors/error.ts';
import { defaultToolOf, stackTools } from '../../iac/stack-tools.ts';
import { definedFields } from '../../json/defined-fields.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import { acceptedDetail } from '../../model/scan/accepted.ts';
import type { KnownResource, LineScanStatus, ScannedResource } from '../../model/scan/scanned-line.ts';
import type { Findings, LineFinding } from '../../store/scans/findings.ts';
import { createRecordBuilder, type RecordFields } from './record-builder.ts';

type FindingsInput = Pick<Findings, 'plan' | 'endedAt' | 'lines' | 'beside'>;

/**
 * Converts findings to drift records. The engine is `lockkeeper`, the member is the plan, and the address is the line and resource key
 * (`web-env["env:preview:NAME"]`), or just the line if no resource is known. A stack uses its tool's records, with the line as the member.
 * @param findings must already be masked.
 */
export function recordsOfFindings({ plan, endedAt, lines, beside }: FindingsInput): DriftRecord[] {
  const record = createRecordBuilder(plan, 'live-read', endedAt);
  return [
    ...lines.flatMap((line) => (line.stack ? stackRecords(line, endedAt) : [])),
    ...lines.flatMap((line) =>
      (line.stack || hasNoLiveState(line) ? [] : lineRecords(line)).map(([address, recordFields]) =>
        record(address, `${line.adapter}.${line.op}`, recordFields),
      ),
    ),
    ...beside.flatMap((item) => {
      const address = item.line === undefined ? item.resource.key : resourceAddress(item.line, item.resource.key);
      return item.kind === 'orphan' || item.kind === 'unmanaged'
        ? [record(address, `${item.adapter}.${item.op}`, undeclared(item))]
        : [];
    }),
  ];
}

/** A command cannot drift, so it must not make a scan look incomplete. */
const hasNoLiveState = ({ adapter, looked }: LineFinding): boolean => adapter === 'command' && looked === 'cannot';

/** Returns the tool's records, or one `not-observed` record if the stack could not be scanned. */
function stackRecords(line: LineFinding, observedAt: string): DriftRecord[] {
  const { id: member, adapter, looked, failed, resources, stack } = line;
  const { drift } = defaultToolOf(adapter) ?? stackTools.terraform;
  const { engine = drift.engine, read = drift.scanRead, version, records = [] } = stack?.toolScan ?? {};
  const graph = drift.hasRoot ? { ...anyGraph, root: member } : anyGraph;
  const of = { member, engine, read, observedAt, evidence: { tool: engine, ...definedFields({ version }) } } as const;
  const known = new Map(resources.map((one) => [one.label, one]));
  if (records.length > 0) {
    return records.map((toolRecord) => {
      const { drifted, fingerprint, firstSeen } = known.get(toolRecord.address) ?? {};
      const which = drifted && fingerprint !== undefined ? { fingerprint } : {};
      const since = drifted && firstSeen !== undefined ? { evidence: { ...of.evidence, firstSeen } } : {};
      return driftRecord({
        ...of,
        ...toolRecord,
        // The only record of an excluded stack stands for all of it.
        ...(looked === 'cannot' ? { node: null } : nodeOf({ member, address: toolRecord.address }, graph)),
        ...which,
        ...since,
      });
    });
  }
  if (looked === 'yes') return [];
  const evidence = failed ? { evidence: { ...of.evidence, engineCode: failed.problem.code } } : {};
  const unobserved = unobservedAs(looked, line);
  return [driftRecord({ ...of, address: member, node: null, status: 'not-observed', unobserved, ...evidence })];
}

/** Lockkeeper still owns an orphan. The owner of an unmanaged resource is unknown. */
const undeclared = ({ kind }: DriftItem): RecordFields => ({
  status: 'undeclared',
  ownership: kind === 'orphan' ? { verdict: 'owned', by: 'record' } : { verdict: 'unknown', by: 'record' },
  evidence: { engineCode: kind },
});

function lineRecords(line: LineFinding): [string, RecordFields][] {
  const { id, looked, failed, resources } = line;
  const known = resources.map((resource): [string, KnownResource] => [resourceAddress(id, resource.key), resource]);
  if (looked === 'yes') return known.map(([address, resource]) => [address, resourceFields(resource, line)]);
  const recordFields: RecordFields = {
    status: 'not-observed',
    unobserved: unobservedAs(looked, line),
    ...(failed ? { evidence: { engineCode: failed.problem.code } } : {}),
  };
  const refused = failed && unclaimed(failed.problem);
  const conflicting = refused ? [[resourceAddress(id, refused.key), refused.fields] as [string, RecordFields]] : [];
  const others = known
    .filter(([address]) => address !== conflicting[0]?.[0])
    .map(([address]): [string, RecordFields] => [address, recordFields]);
  return known.length === 0 && !refused ? [[id, recordFields]] : [...conflicting, ...others];
}

const reasons: Readonly<Record<Exclude<LineScanStatus, 'yes' | 'failed'>, UnobservedReason>> = {
  busy: 'in-motion',
  cannot: 'cannot-read',
};

function unobservedAs(looked: Exclude<LineScanStatus, 'yes'>, { failed, waits }: LineFinding): Unobserved {
  if (looked === 'cannot' && waits !== undefined)
    return { reason: 'preview-failed', detail: `It waits for ${waits}, which is not known yet.` };
  if (looked !== 'failed') return { reason: reasons[looked] };
  const reason = failed?.step === 'preview' ? 'preview-failed' : 'read-failed';
  return failed ? { reason, detail: failed.problem.message } : { reason };
}

/** Describes an existing resource that blocks the line because the line does not own it. */
function unclaimed(problem: Problem): { key: string; fields: RecordFields } | undefined {
  const { code } = problem;
  if (code !== 'ADOPT_REQUIRED' && code !== 'OWNED_BY_OTHER_SCOPE') return undefined;
  const { key } = detailsOf(problem, code);
  const ownership: Ownership =
    code === 'ADOPT_REQUIRED'
      ? { verdict: 'adoptable', by: 'record', adopt: true }
      : { verdict: 'foreign', by: 'record' };
  return key ? { key, fields: { status: 'unclaimed', ownership, evidence: { engineCode: code } } } : undefined;
}

function resourceFields(resource: KnownResource, line: LineFinding): RecordFields {
  const { drifted, pending, change, accepted, ignored = [], gone } = resource;
  const left = [
    ...(accepted ? [acceptedDetail(accepted)] : []),
    ...ignored.map(({ path, reason }) => (path === undefined ? `ignored, ${reason}` : `${path} ignored, ${reason}`)),
  ];
  const filtered =
    left.length === 0 ? {} : { attributesUnobserved: { reason: 'filtered', detail: left.join('; ') } as const };
  // A deleted resource whose drift is ignored counts as neither in sync nor missing.
  if (gone) return { status: 'not-observed', unobserved: { reason: 'filtered', detail: left.join('; ') } };
  if (drifted === undefined)
    return pending && change?.kind === 'create' ? { status: 'pending' } : { status: 'in-sync', ...filtered };
  const known = {
    ...driftHistory(resource, line),
    ...(pending ? { pending } : {}),
    ...(drifted === 'replaced' ? { engineCode: 'replaced' } : {}),
  };
  const evidence = Object.keys(known).length === 0 ? {} : { evidence: known };
  // The keyed fingerprint distinguishes successive changes without revealing their values.
  const which = resource.fingerprint === undefined ? {} : { fingerprint: resource.fingerprint };
  if (drifted === 'missing') return { status: 'missing', ...evidence, ...which };
  const attributes = (change?.fields ?? []).map((field) => attributeOf(resource.key, field, pending === true));
  return { status: 'drifted', attributes, ...filtered, ...evidence, ...which };
}

/** History belongs in `evidence`, because it is not part of the drift itself. */
const driftHistory = ({ firstSeen }: KnownResource, { cleanAt, lastRun }: LineFinding): object =>
  definedFields({ firstSeen, cleanAt, lastRun });

type Field = NonNullable<ScannedResource['change']>['fields'][number];

const isSecret = ({ state }: Field['before']): boolean => state === 'secret' || state === 'sensitive';

/**
 * A scan's `before` and `after` are live and desired. A record's are expected and found, so they are swapped. With a pending change the
 * expected value is omitted: the desired value was never applied, and the applied one is not stored in plaintext. `key` includes a variable's
 * name, so it is checked for sensitivity.
 */
function attributeOf(key: string, { path, before: live, after: wanted }: Field, isPending: boolean): Attribute {
  if (isSensitivePath(key) || isSecret(wanted) || (isSecret(live) && wanted.state !== 'literal'))
    return { path, sensitive: true };
  // The desired value is a literal, so the attribute is not sensitive. The live value is hidden only because `drift.show` does not list it.
  if (isSecret(live)) return { path };
  return {
    path,
    ...(wanted.state === 'literal' && !isPending ? { before: wanted.value } : {}),
    ...(live.state === 'literal' ? { after: live.value } : {}),
  };
}
