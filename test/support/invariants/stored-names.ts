/**
 * Names that a codec translates and no stored or printed record has. The in-memory ports and the CLI's test helpers
 * refuse them, so any test fails on a record that bypasses its codec.
 */
const codeNames = [
  'replanTask',
  'onDashboard',
  'leaseRetryAt',
  'finalDecisions',
  'checkTask',
  'appliedFence',
  'approvalRequest',
  'approvalRequests',
  'changedAnnotations',
  'changedValues',
  'dashboardRequest',
  'eventId',
  'expectedFingerprint',
  'hasReceipt',
  'lastRead',
  'lineCommand',
  'mergedComment',
  'notified',
  'observed',
  'orderKey',
  'planStale',
  'requestKey',
  'requestTag',
  'runCommand',
  'toolOutput',
  'toolScan',
  'unchangedEffects',
  'undoOutcome',
  'verification',
];
const asKey = new RegExp(`"(${codeNames.join('|')})":`);

const known = new Set(codeNames);

/** A ledger entry, a spec or a result has a `kind` only in code. */
const hasLineKind = (value: object): boolean =>
  'kind' in value && ('opVersion' in value || 'dependants' in value || ('record' in value && 'changes' in value));
const entryWithKind = /"kind":"(?:resource|stack|command|action|manual)","adapter":/;

function codeNameIn(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  // This sees every write, and listing an array's keys is slow.
  if (Array.isArray(value)) return value.map(codeNameIn).find((name) => name !== undefined);
  if (hasLineKind(value)) return 'kind';
  for (const key of Object.keys(value)) {
    const name = known.has(key) ? key : codeNameIn((value as Record<string, unknown>)[key]);
    if (name !== undefined) return name;
  }
  return undefined;
}

/** @param record a value, or its JSON text. */
export function assertEncoded(record: unknown, where: string): void {
  const name =
    typeof record === 'string' ? (entryWithKind.test(record) ? 'kind' : asKey.exec(record)?.[1]) : codeNameIn(record);
  if (name !== undefined) throw new Error(`${where} has the key ${name}, which its codec should have renamed`);
}
