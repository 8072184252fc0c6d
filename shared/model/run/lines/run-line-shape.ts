/** The stored form of a run's line, under its stored names. Members that are only shown are not checked in depth. */
import { isPlainMap } from '../../../json/json-value.ts';
import { boolean, flag, listOf, number, oneOf, record, type Shape, text, textMap, texts } from '../../../json/shape.ts';
import type { Item } from '../../../ports/table.ts';
import { isText } from '../../../table/damaged.ts';
import { lineOfKey, linePrefix, runPartition } from '../../../table/keys.ts';
import { isRetryHistory, isToolRecord } from '../../ledger/stored-shape.ts';

const maps = listOf(isPlainMap);
const problem = record({ code: text, message: text });
const encrypted = record({ object: text });

const spec = record(
  {
    id: isText,
    order: number,
    adapter: text,
    op: text,
    params: isPlainMap,
    provider: isPlainMap,
    needs: texts,
    dependants: texts,
  },
  {
    recipe: isPlainMap,
    override: textMap,
    fieldParams: maps,
    defaultName: text,
    account: textMap,
    writes: text,
    approved: maps,
    approvedDetail: encrypted,
    noRollback: flag,
    deferred: text,
    refusal: problem,
    warnings: listOf(problem),
    shows: texts,
    ignores: Array.isArray,
    lists: flag,
    exported: flag,
    givesOnce: flag,
    verifies: flag,
    redeploy: record({ group: text, lines: texts }),
    redeployedBy: text,
    awaits: texts,
    stack: record({}, { env: textMap, secrets: textMap, timeLimitMs: number, show: texts, saved: encrypted }),
    links: record({}, { upstream: texts, hasDownstream: boolean, usedOutputs: texts, undeclared: texts }),
    command: record(
      { timeLimitMs: number },
      {
        role: text,
        tree: text,
        watched: text,
        links: text,
        files: textMap,
        destroyFiles: text,
        scripts: text,
        databases: record({ upstream: texts, used: texts }),
        history: isPlainMap,
        rehearsal: record({ is: oneOf('allowed', 'impossible') }, { accounts: maps, follows: texts, why: text }),
      },
    ),
    rebuilds: listOf(
      record(
        { because: text, ranOn: record({ resources: textMap }) },
        { ownRuns: texts, parent: record({ files: listOf(record({ path: text, keys: texts })), revisions: texts }) },
      ),
    ),
    passed: text,
    codeFiles: text,
    commit: text,
    rollsBack: flag,
    rollback: record(
      { role: oneOf('safe', 'named', 'forward-only', 'excluded') },
      {
        may: record({}, { replace: texts, delete: texts }),
        released: isPlainMap,
        current: isPlainMap,
        heirs: texts,
        planned: record({ outputs: isPlainMap }),
        precedes: texts,
        follows: texts,
      },
    ),
  },
);

const result = record(
  { status: isText, changes: maps, outputs: isPlainMap },
  {
    structured: texts,
    problem,
    warnings: listOf(problem),
    drift: maps,
    waitingFor: text,
    upstream: record({ changed: texts }, { unknown: texts, today: texts, dataSources: texts, error: text }),
    notes: isPlainMap,
    next: maps,
    manual: isPlainMap,
    account: textMap,
    externalFailed: problem,
    unavailable: isPlainMap,
    once: isPlainMap,
    effects: maps,
    seen: maps,
    accepted: maps,
    ignored: texts,
    names: maps,
    scanned: isPlainMap,
    kept: texts,
    redeployed: texts,
    resumeAt: number,
    stack: isPlainMap,
    command: isPlainMap,
    stays: record({ reason: text, subjects: texts }),
    foreseen: record({ reason: text, subjects: texts }),
    carried: record({ changed: texts }, { sealed: text }),
    detail: encrypted,
  },
);

const line: Shape = record(
  {
    run: isText,
    spec,
    round: number,
    phase: oneOf('planning', 'applying', 'rolling-back'),
    attempt: number,
    until: number,
  },
  {
    scope: text,
    result,
    applied: result,
    jobOutputs: listOf(encrypted),
    schemas: maps,
    progress: record({}, { resources: record({ addresses: texts }), output: encrypted }),
    sealed: text,
    pollingSince: number,
    deferredSince: number,
    notBefore: number,
    poll: number,
    tool: isToolRecord,
    again: isRetryHistory,
    tries: number,
    rehearsal: record(
      { round: number, inputs: text, account: isPlainMap, source: text, expiresAt: number },
      { takenAt: number, sealed: text, forecast: isPlainMap },
    ),
    lockWait: isPlainMap,
    quiet: isPlainMap,
  },
);

/** Writes find the item by its `run` and `spec.id`, so those must match the key. */
export const isRunLine = (item: Item): boolean =>
  line(item) &&
  runPartition(item['run'] as string) === item.pk &&
  (item['spec'] as { id: string }).id === lineOfKey(item, linePrefix);
