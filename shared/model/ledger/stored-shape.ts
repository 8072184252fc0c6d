/** The stored form of a ledger line, under its stored names. A field is required only if every released version wrote it. */
import { isPlainMap, type JsonMap } from '../../json/json-value.ts';
import {
  boolean,
  either,
  flag,
  listOf,
  mapOf,
  number,
  oneOf,
  record,
  type Shape,
  scalar,
  text,
  textMap,
  texts,
} from '../../json/shape.ts';
import { isText } from '../../table/damaged.ts';
import { fitsAdapter, fitsOp } from './op-shapes.ts';

/** A value that is cut short would seem to name another key. */
const sealed: Shape = (value) =>
  typeof value === 'string' && (!value.startsWith('lk1.') || value.split('.').length === 4);
const fingerprint = record({ key: text, mac: text });
const fingerprints = mapOf(fingerprint);

const storedRequest = record(
  { method: isText, path: text },
  {
    body: text,
    keyHeader: text,
    contentType: text,
    headers: textMap,
    graphql: record({ query: text }, { errors_path: text }),
  },
);
const action = record(
  { run: text },
  {
    at: text,
    outputs: mapOf(scalar),
    undo: storedRequest,
    earlier: listOf(storedRequest),
    unbuilt: fingerprint,
    incomplete: flag,
    removal: record({ sent: number }, { refused: flag }),
  },
);

const manual = record(
  { title: text, how: text, at: text },
  { undo: text, by: text, otherShown: record({}, { warnedIn: text }) },
);

const commandText = either(text, texts);
const destroy = record(
  { path: text, text: commandText, secrets: textMap },
  { setup: commandText, files: text, tree: text },
);
const source = record({
  line: text,
  adapter: text,
  op: text,
  provider: isPlainMap,
  account: textMap,
  keys: texts,
  ids: textMap,
  params: mapOf(scalar),
});
const ranAt = { run: isText, at: isText, commit: isText };
const ranWith = {
  sealed,
  checkout: record({ object: text, sealed, sha256: text }),
  sources: listOf((one) => source(one) && fitsAdapter(one as JsonMap)),
  uses: listOf(record({ adapter: text, account: textMap, keys: texts, by: text })),
};
const attemptHas = { ...ranAt, definition: text, env: fingerprints, resources: textMap };
const attemptMayHave = {
  ...ranWith,
  destroy,
  tree: text,
  watched: text,
  scripts: text,
  links: text,
  files: textMap,
  outputs: mapOf(record({ sensitive: boolean })),
};
const schemaChange = record(
  { is: isText, kind: isText, name: text },
  { rows: number, from: text, to: text, how: text },
);
const loggedRun = record(
  {
    run: isText,
    began: isText,
    at: isText,
    ran: texts,
    tried: texts,
    helpers: texts,
    schema: either(
      record({ is: oneOf('unread'), why: text }),
      record(
        { is: oneOf('read'), changes: listOf(schemaChange), durationMs: number },
        { omitted: record({ changes: number, losses: number }) },
      ),
    ),
  },
  { isFirst: flag, failed: flag, warnings: texts },
);
const command = record(
  {},
  {
    last: record(
      { ...attemptHas, outcome: oneOf('succeeded', 'failed', 'unknown') },
      { ...attemptMayHave, afterDestroy: flag },
    ),
    begun: record(attemptHas, attemptMayHave),
    destroying: text,
    schemaLog: listOf(loggedRun),
    teardowns: listOf(
      record(
        { ...ranAt, origin: text, destroy },
        { ...ranWith, unrecorded: texts, overwritten: text, hasFailed: flag },
      ),
    ),
    inherited: record({ line: text, scope: text, heir: text }),
  },
);

const stateVersion = record({ lineage: text, serial: number });
const stateHas = { resources: texts, providers: texts };
const stateMayHave = { location: text, lineage: text, serial: number, content: text, parts: texts, fixed: flag };
const stackHas = {
  tool: isText,
  root: record(
    { path: text, varFiles: texts },
    { stack: text, name: text, backend: text, creates: flag, configFrom: text },
  ),
  commit: text,
  sealed,
};
const stackMayHave = {
  version: text,
  seen: record(
    { ...stateHas, sequence: text, scope: text },
    { ...stateMayHave, absent: flag, unsure: oneOf(true, 'deleting'), lost: text },
  ),
};
const stack = record(stackHas, {
  ...stackMayHave,
  state: stateVersion,
  values: record({ key: text, lineage: text, digests: text }, { serial: number, coarse: flag }),
  applied: text,
  baseline: record(
    { inputs: fingerprint, sealed },
    { withoutSecrets: fingerprint, commit: text, keyless: record({ inputs: text, outputs: text }) },
  ),
  begun: flag,
  before: record(stackHas, stackMayHave),
  fresh: flag,
  created: flag,
  made: texts,
  unsaved: listOf(record({ run: text }, { commit: text, line: text, serial: number, mayBeLater: flag })),
  unverified: flag,
  succeeds: record({ entries: texts, run: text }, { isOtherLine: flag }),
  takesOver: flag,
  previous: record({ run: text, fence: number, state: stateVersion }, { isBack: flag }),
  secrets: sealed,
});

const recordedValue = {
  fingerprint,
  wrote: fingerprint,
  literals: fingerprints,
  kept: flag,
  nowKept: flag,
  cleanAt: text,
  updatedBy: text,
  recall: isPlainMap,
  secretFingerprints: fingerprints,
  onceInputs: fingerprints,
  onceValues: listOf(fingerprint),
};
const previous: Shape = record(
  { run: text, fence: number, before: fingerprint, recorded: record({}, recordedValue), sources: texts },
  {
    id: text,
    recall: isPlainMap,
    after: fingerprint,
    sealed,
    earlier: (value) => previous(value),
    redeploy: text,
    pendingSince: number,
    restoring: record({ run: text, found: fingerprint }),
  },
);

const entry = record(
  {
    adapter: isText,
    op: isText,
    opVersion: number,
    provider: isPlainMap,
    account: textMap,
    key: isText,
    label: text,
    createdBy: oneOf('lockkeeper', 'adopted', 'intent'),
    run: text,
    fence: number,
    sequence: text,
  },
  {
    ...recordedValue,
    recipe: record({ name: text, locator: text }),
    id: text,
    foretells: fingerprint,
    begunAt: number,
    sent: fingerprints,
    previous,
    copy: record({ of: fingerprint, sealed }),
    parent: text,
    orphan: flag,
    use: flag,
    onceFingerprints: fingerprints,
    onceOutputs: record({ sealed, environment: text }),
    replaces: record({ run: text, id: text }, { before: fingerprint }),
    redeployDue: text,
    // A provider's date that did not parse was stored as null, which reads as unknown.
    redeployAfter: either(number, oneOf(null, Number.NaN)),
    original: record({ id: text, of: fingerprint }, { sealed }),
    deletedThough: text,
    lift: record({ by: text, at: text }),
    takenFrom: text,
    manual,
    stack,
    command,
    action,
  },
);

export const isEntry: Shape = (value) => entry(value) && fitsAdapter(value as JsonMap) && fitsOp(value as JsonMap);

export const isRetryHistory: Shape = record(
  { since: number, times: number },
  { at: number, judged: number, behind: text, crashed: flag },
);

export const isToolRecord: Shape = record(
  { token: isText, purpose: text, run: text, round: number, phase: text, started: number, deadline: number },
  { stack: text, fence: number, job: text, shared: flag, ended: number, again: isRetryHistory, after: isRetryHistory },
);

const abandonedJob = record(
  { run: text, token: text, at: number, did: text },
  {
    cause: text,
    unsavedState: flag,
    mayBeUnsaved: flag,
    state: stateVersion,
    seen: record(stateHas, stateMayHave),
    imported: flag,
    done: texts,
    notDone: texts,
    made: texts,
  },
);

/** Checks a line from the table or a receipt. */
export const isValidLedgerLine: Shape = record(
  { line: isText, version: isText, fence: number, needs: texts, entries: listOf(isEntry) },
  {
    adapter: text,
    op: text,
    lastRun: text,
    writes: text,
    wrote: texts,
    protected: boolean,
    told: record(
      { run: text, destroyed: texts, kept: texts, changedOutside: texts },
      { restored: texts, notFound: texts, warnings: texts },
    ),
    external: isToolRecord,
    left: abandonedJob,
    born: text,
  },
);

const ownedEntry = record({ adapter: isText, op: isText, account: textMap, key: isText, createdBy: text });
const ownedLine = record({
  line: isText,
  version: isText,
  fence: number,
  protected: flag,
  entries: listOf(ownedEntry),
});

/** PostgreSQL's preview role sees only what a production line owns. A whole line names its op and its last run. */
export const isOwnershipLine = (item: Readonly<Record<string, unknown>>): boolean =>
  ['adapter', 'op', 'lastRun'].every((name) => item[name] === undefined) && ownedLine(item);
