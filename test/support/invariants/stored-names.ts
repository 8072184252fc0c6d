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

function codeNameIn(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  // This sees every write. `for … in` would be ten times slower once it had met an array.
  const name = Array.isArray(value) ? undefined : Object.keys(value).find((key) => known.has(key));
  if (name !== undefined) return name;
  for (const member of Array.isArray(value) ? value : Object.values(value)) {
    const inner = codeNameIn(member);
    if (inner !== undefined) return inner;
  }
  return undefined;
}

/** @param record a value, or its JSON text. */
export function assertEncoded(record: unknown, where: string): void {
  const name = typeof record === 'string' ? asKey.exec(record)?.[1] : codeNameIn(record);
  if (name !== undefined) throw new Error(`${where} has the key ${name}, which its codec should have renamed`);
}
