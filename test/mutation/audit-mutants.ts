import { replace, setValue, skip } from './edits.ts';

/** Removed safeguards of the audit trail and the bus events. */
export const auditMutants = [
  { name: 'a CSV cell can hold a formula', edits: [setValue('audit.csv-formula', 'String($0)')], test: 'SEC-372' },
  { name: 'a rejected release leaves no record', edits: [skip('audit.record-ending')], breaks: 'P5', test: 'SEC-373' },
  { name: 'an export with a damaged record succeeds', edits: [skip('audit.report-damage')], test: 'MUT-372' },
  { name: 'an event that the bus refuses is lost', edits: [skip('audit.keep-event')], breaks: 'P12', test: 'MUT-373' },
  {
    name: 'a receipt has any name from a failed migration’s error',
    edits: [replace('command.cause-names', 'all.some($_)', 'true')],
    test: 'MUT-1100',
  },
];
