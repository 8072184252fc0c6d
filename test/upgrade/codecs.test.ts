import { describe, expect, test } from 'vitest';
import { documentCodec } from '../../functions/cli/output/document-codec.ts';
import { outcomeCodec } from '../../shared/iac/jobs/outcome-codec.ts';
import type { Codec } from '../../shared/json/codec.ts';
import { decisionCodec } from '../../shared/model/approval/decision.ts';
import { commandCodec, inboundEventCodec, runRequestCodec, slackClickCodec } from '../../shared/model/event/codec.ts';
import { ledgerLineCodec } from '../../shared/model/ledger/codec.ts';
import { runLineCodec } from '../../shared/model/run/lines/run-line-codec.ts';
import { requestCodec, rowCodec } from '../../shared/store/dashboard/codec.ts';
import { headCodec } from '../../shared/store/ledger/head.ts';
import { receiptCodec } from '../../shared/store/receipts/codec.ts';
import { parseDriftState } from '../../shared/store/scans/drift-state.ts';
import { assertEncoded } from '../support/invariants/stored-names.ts';

/** An attribute of a newer version. The old spellings inside it are not ours to rename. */
const later = { later: { seen: 1, question: 2, told: 3 } };

const ledger = {
  stored: {
    entries: [{ foretells: 1, ...later, stack: { seen: 2, ...later, before: { seen: 3 } } }],
    told: 4,
    left: { seen: 5 },
  },
  code: {
    entries: [
      { kind: 'stack', expectedFingerprint: 1, ...later, record: { observed: 2, ...later, before: { observed: 3 } } },
    ],
    undoOutcome: 4,
    left: { observed: 5 },
  },
};
const result = {
  stored: { seen: 1, moved: 2, ...later, stack: { seen: 3, words: 4 }, outputs: { seen: 5, observed: 6 } },
  code: {
    unchangedEffects: 1,
    planStale: 2,
    ...later,
    kind: 'stack',
    record: { observed: 3, toolOutput: 4 },
    outputs: { seen: 5, observed: 6 },
  },
};
const receipt = {
  stored: { question: 1, ticked: 2, decisions: [{ standing: 3 }], stops: [{ moved: 4 }], ledger: [ledger.stored] },
  code: {
    approvalRequest: 1,
    dashboardRequest: 2,
    decisions: [{ verification: 3 }],
    stops: [{ changedValues: 4 }],
    ledger: [ledger.code],
  },
};

describe.each<[string, Pick<Codec<never>, 'encode'> & { decode(stored: unknown): unknown }, object, object]>([
  ['a ledger line', ledgerLineCodec, ledger.stored, ledger.code],
  [
    'a run line',
    runLineCodec,
    { spec: { stack: { seen: 1 } }, result: result.stored, applied: result.stored },
    { spec: { kind: 'stack', settings: { observed: 1 } }, result: result.code, applied: result.code },
  ],
  [
    'a line with an entry of each other kind',
    ledgerLineCodec,
    { entries: [{ key: 1 }, { action: { run: 2 } }, { manual: { how: 3 } }, { command: {} }] },
    {
      entries: [
        { kind: 'resource', key: 1 },
        { kind: 'action', record: { run: 2 } },
        { kind: 'manual', record: { how: 3 } },
        { kind: 'command', record: {} },
      ],
    },
  ],
  [
    'the removal of a line that was a command and a stack',
    runLineCodec,
    { spec: { command: { role: 1 }, stack: {} }, result: { command: { words: 2 } }, applied: { status: 3 } },
    {
      spec: { kind: 'stack', command: { role: 1 }, settings: {} },
      result: { kind: 'command', record: { toolOutput: 2 } },
      applied: { status: 3 },
    },
  ],
  ['a receipt', receiptCodec, receipt.stored, receipt.code],
  ['a head', headCodec, { supersededBy: { told: 1 } }, { supersededBy: { hasReceipt: 1 } }],
  ['a tool outcome', outcomeCodec, { words: 1, seen: 2 }, { toolOutput: 1, observed: 2 }],
  ['a dashboard row', rowCodec, { seen: 1 }, { lastRead: 1 }],
  ['a dashboard request', requestCodec, { told: 1 }, { notified: 1 }],
  ['a decision', decisionCodec, { told: 1, honoured: 2 }, { eventId: 1, consumed: 2 }],
  ['a command', commandCodec, { said: 1 }, { lineCommand: 1 }],
  ['a request of the CLI', runRequestCodec, { said: 1 }, { lineCommand: 1 }],
  ['a Slack click', slackClickCodec, { question: 1 }, { approvalRequest: 1 }],
  [
    'an inbound event',
    inboundEventCodec,
    { comment: { said: 1, wished: 2 }, check: { pressed: { question: 3 } } },
    { comment: { lineCommand: 1, runCommand: 2 }, check: { pressed: { requestTag: 3 } } },
  ],
  [
    'JSON output',
    documentCodec,
    { questions: 1, words: 2, told: 3, stops: [{ moved: 4 }], plans: [{ questions: 5, receipt: receipt.stored }] },
    {
      approvalRequests: 1,
      toolOutput: 2,
      changedAnnotations: 3,
      stops: [{ changedValues: 4 }],
      plans: [{ approvalRequests: 5, receipt: receipt.code }],
    },
  ],
])('%s', (_what, { encode, decode }, stored, code) => {
  test('is read with the names of the code, and keeps unknown attributes', () =>
    expect(decode({ ...later, ...stored })).toStrictEqual({ ...later, ...code }));

  test('is written back byte for byte', () => {
    const text = JSON.stringify({ ...stored, ...later });
    expect(JSON.stringify(encode(decode(JSON.parse(text)) as never))).toBe(text);
  });
});

test('a drift state is read with the names of the code, and keeps unknown attributes', () => {
  const required = { line: 'a', run: 'r', at: 't', version: 'v', ...later };
  expect(parseDriftState({ pk: 'p', sk: 's', ...required, told: ['x'] })).toEqual({ ...required, notified: ['x'] });
});

test('the test ports refuse a record that bypassed its codec', () => {
  expect(() => assertEncoded({ put: ledger.code }, 'LEDGER#a')).toThrow('expectedFingerprint');
  expect(() => assertEncoded(JSON.stringify(receipt.code), 'latest.json')).toThrow('approvalRequest');
  expect(() => assertEncoded(receipt.stored, 'latest.json')).not.toThrow();
});
