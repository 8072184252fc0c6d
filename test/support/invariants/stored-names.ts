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

/** @param record a value, or its JSON text. */
export function assertEncoded(record: unknown, where: string): void {
  const [, name] = asKey.exec(typeof record === 'string' ? record : JSON.stringify(record)) ?? [];
  if (name !== undefined) throw new Error(`${where} has the key ${name}, which its codec should have renamed`);
}
