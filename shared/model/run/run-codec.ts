/** The run item, `RUN#<id>` / `META`. It is flat, so that a write can set or test a single field. */

import { z } from 'zod';
import type { Advice } from '../../errors/advice.ts';
import { hasCode } from '../../errors/error.ts';
import { codec, type Stored } from '../../json/codec.ts';
import type { Item } from '../../ports/table.ts';
import { assertReadableItem } from '../../table/damaged.ts';
import { runPartition } from '../../table/keys.ts';
import { decisionCodec } from '../approval/decision.ts';
import { isIdle, type Phase, phaseTraits } from '../phase/phase.ts';
import type { RunRequest } from './purpose/purpose.ts';
import { decodeOptions, encodeOptions } from './purpose/purpose-codec.ts';
import type { Run, RunCore, RunParts } from './run.ts';

/**
 * A higher format makes older code refuse a run that it would misread, so the message is retried until newer code takes
 * it. 2: prune and recover (read as apply). 3: undo (read as a full prune) and merge previews (would resolve secrets).
 * 4: scans and dashboard requests (read as a full apply). 5: `undo --restore` (would delete without restoring).
 * 6: `forget` and `move` (would delete). 7: `exec` (read as a plan) and preview checks (would apply).
 * 8: `on_failure: continue` (would roll back finished lines) and partial runs (would release every line).
 * 9: verifications (would write the lines that they only read).
 * 10: rollbacks, and repairs after one (would run migrations and delete newer resources).
 * 11: a rollback's dry run (would plan a release of the earlier commit).
 */
const latestRunFormat = 11;

/** The type of a field's stored value; also its stored name and its value's codec, where they are needed. */
type Field = z.ZodType | { readonly as?: string; readonly is: z.ZodType; readonly via?: ValueCodec };
type Fields<Part> = { readonly [Name in keyof Part]-?: Field };
type ValueCodec = { encode(value: never): unknown; decode(stored: unknown): unknown };

// Members that only describe, such as error codes, stay open: a newer version may add values without a new format.
const [text, number, flag] = [z.string(), z.number(), z.literal(true)];
const [texts, name] = [z.array(text), text.min(1)];
const phase = z.enum(Object.keys(phaseTraits));
const problem = z.object({ code: text, message: text });
const request = z.object({ q: number, digest: text, expiresAt: number });
const decisions = z.array(z.object({ verdict: text, person: z.object({ name: text }) }));
const task = z.object({ token: text, entered: text });

const core: Fields<RunCore & Pick<Run, 'phase' | 'outcome'>> = {
  id: name,
  kind: text,
  phase,
  round: number,
  outcome: text,
  version: name,
  createdBy: text,
  repository: z.object({ id: text, owner: text, name: text }),
  plan: z.object({ name: text, path: text }),
  environment: text,
  scope: text,
  commit: text,
  branch: text,
  pullRequest: number,
};

const parts: { readonly [Part in keyof RunParts]: Fields<Omit<RunParts[Part], 'purpose'>> } = {
  request: {
    intent: text,
    options: z.object({}),
    startedAt: text,
    triggeredBy: text,
    retryOf: text,
    leaseFirst: flag,
    automatic: flag,
  },
  settings: {
    gated: flag,
    protects: texts,
    heldOnly: z.boolean(),
    ruled: flag,
    files: text,
    commitUnchanged: z.boolean(),
    reviewsOnce: flag,
    previewed: z.object({}),
    protectedEnvironments: texts,
    amongPlans: flag,
    leaseTtlMs: number,
    awsRoles: z.object({ plan: text.optional(), apply: text.optional() }),
    rollback: text,
    onFailure: text,
    sources: z.record(text, z.object({})),
    predecessor: text,
    earlierMerges: z.object({ branch: text, released: text.optional() }),
    previewState: z.object({ state: text }),
    merged: text,
    promotion: z.object({}),
    commits: z.record(text, z.object({ subject: text, author: text, pullRequest: number.optional() })),
    pull: z.object({ subject: text, author: text, pullRequest: number.optional() }),
    added: z.array(z.object({ line: text, reason: text, subjects: texts })),
    coverage: z.object({ leftOut: z.object({ count: number, lines: texts }), removed: texts }),
    windows: z.record(text, z.array(z.object({ zone: text, spans: z.array(z.object({ start: number })) }))),
    deployment: z.object({ environment: text, fence: number }),
    expiresMs: number,
    notifies: texts,
    slack: z.object({ channel: text }),
    approvers: texts,
    required: number,
    allowSelf: z.boolean(),
    channels: texts,
  },
  progress: {
    step: z.object({ attempt: number, until: number }),
    cursor: z.object({ at: number, phase, fence: number }),
    stopping: z.object({ cause: text, round: number }),
    ending: text,
    problem,
    warnings: z.array(problem),
    passedChecks: texts,
    tookOver: text,
    appliedUnder: number,
    transferring: text,
    report: text,
    previews: z.array(z.object({ line: text, url: text })),
    unpublished: { as: 'untold', is: flag },
  },
  approval: {
    unreleased: z.object({ commits: z.array(z.object({ sha: text })), authors: texts }),
    request: { as: 'question', is: request },
    partial: { as: 'approvals', is: z.object({ q: number, by: texts, required: number }) },
    freeze: { as: 'frozen', is: z.object({ q: number, environment: text, until: text }) },
    hotfixes: z.array(z.object({ person: z.object({ name: text }), reason: text, skips: texts, start: text })),
    barred: texts,
    barredAuthors: texts,
    terms: text,
    gate: z.object({ q: number, holds: z.array(z.object({ id: text, environment: text, text })), cautions: texts }),
    afterRejection: flag,
    carried: z.object({ q: number, sources: z.array(z.object({ run: text, q: number, digest: text })) }),
    review: z.object({ pullRequest: number, resets: number, authors: texts }),
    knownScans: z.object({ at: text, runs: texts }),
    consumed: {
      as: 'honoured',
      is: request.extend({ decisions, fence: number, round: number }),
      via: codec<Stored>({ decisions: decisionCodec }),
    },
    recheck: z.object({ q: number, round: number, fence: number }),
    finalDecisions: { as: 'answers', is: decisions, via: decisionCodec },
    snapshot: { as: 'seen', is: z.object({ object: text, hash: text }) },
    outage: { as: 'away', is: z.object({ since: number, last: number }) },
    execution: text,
    checkTask: { as: 'guard', is: task },
    replanTask: { as: 'replan', is: task },
  },
  scan: {
    asOf: z.object({ fence: number, at: text }),
    silent: flag,
    watched: flag,
    onDashboard: { as: 'board', is: flag },
  },
  timers: {
    leaseWait: z.object({ round: number, phase, since: number, holder: text.optional() }),
    checkWait: z.object({
      round: number,
      phase,
      since: number,
      until: number,
      unmet: z.array(z.object({ name, state: text })),
    }),
    leaseRetryAt: { as: 'waitsUntil', is: number },
    pollAt: number,
    resumeAt: number,
    deployWaits: z.record(text, number),
    watchUntil: number,
  },
};

const mandatory = ['id', 'phase', 'round', 'version', 'intent', 'options', 'startedAt'];
const target = ['repository', 'plan', 'environment', 'scope', 'commit', 'branch'];

export const runParts = Object.keys(parts) as (keyof RunParts)[];

/** Every field, with the part that holds it. */
const fields = [[undefined, core] as const, ...Object.entries(parts)].flatMap(([part, members]) =>
  Object.entries<Field>(members).map(([name, field]) => {
    const { as = name, is, via } = field instanceof z.ZodType ? { is: field } : field;
    return { part, name, as, is, via };
  }),
);
const byAttribute = new Map(fields.map((field) => [field.as, field]));
const byPath = new Map(fields.map((field) => [`${field.part}.${field.name}`, field]));
const byPart = Map.groupBy(fields, ({ part }) => part);

/** A field of a part, as in `approval.consumed`. */
export type RunField = { [Part in keyof RunParts]: `${Part}.${keyof RunParts[Part] & string}` }[keyof RunParts];

/** A field's stored name, for conditions and removals. Any other name is an attribute already. */
export const runAttribute = (field: RunField | 'outcome' | 'since'): string => byPath.get(field)?.as ?? field;

/** @throws LockkeeperError RECEIPT_VERSION for a newer format; RECEIPT_CORRUPT for an invalid item. */
export function parseRun(item: Item): Run {
  assertReadableItem(item, `Item ${item.pk} ${item.sk}`, latestRunFormat, isValid, damagedRunAdvice);
  return decodeRun(item);
}

export const damagedRunAdvice: Advice = [
  'A damaged run cannot continue, and blocks no other run.',
  {
    verb: 'apply',
    when: 'If it was an unfinished release',
    note: 'For other work, repeat the command that started it.',
  },
];

/** False for a run with a newer format, whose data is valid. */
export function isDamagedRun(item: Item): boolean {
  if (item['item'] !== 'run') return false;
  try {
    parseRun(item);
    return false;
  } catch (error) {
    return hasCode(error, 'RECEIPT_CORRUPT');
  }
}

/** Taken from the key, which holds even if the item is damaged. */
export const runIdOfItem = ({ pk }: Item): string => pk.slice(runPartition('').length);

/** Also checks what the phase guarantees. */
function isValid(item: Item): boolean {
  const has = (attribute: string): boolean => item[attribute] !== undefined;
  const isTyped = (attribute: string): boolean =>
    byAttribute.get(attribute)?.is.safeParse(item[attribute]).success ?? true;
  if (!mandatory.every(has) || !target.every(has) || !Object.keys(item).every(isTyped)) return false;
  const phase = item['phase'] as Phase;
  if (phase === 'awaiting' || phase === 'guarding') return has('question');
  return !isIdle({ phase }) || has('outcome');
}

/** Like {@link parseRun}, without validation. For index listings, which one damaged or newer run must not break. */
export function decodeRun(item: Stored): Run {
  const attributes: Stored = {};
  const run: Stored = { request: {}, settings: {}, progress: {}, approval: {}, scan: {}, timers: {}, attributes };
  for (const attribute of Object.keys(item)) {
    const [field, value] = [byAttribute.get(attribute), item[attribute]];
    if (!field) attributes[attribute] = value;
    else ((field.part ? run[field.part] : run) as Stored)[field.name] = field.via ? field.via.decode(value) : value;
  }
  Object.assign(run['request'] as Stored, decodeOptions(item['intent'], item['options'] ?? {}));
  return run as unknown as Run;
}

/** Any subset of a run's fields. */
export type RunFields = Partial<RunCore & Pick<Run, 'phase' | 'outcome' | 'attributes'>> & {
  readonly [Part in keyof RunParts]?: Partial<RunParts[Part]>;
} & {
  /** Purpose and options share an attribute, so a write sets both. */
  readonly request?: Pick<RunRequest, 'purpose' | 'options'>;
};

/** The attributes of a whole run, or of the fields that a write sets. */
export function encodeRun(run: RunFields): Stored {
  const item: Stored = { ...run.attributes };
  for (const [part, members] of byPart) {
    const values = (part ? (run as Stored)[part] : run) as Stored | undefined;
    if (!values) continue;
    for (const { name, as, via } of members) {
      const value = values[name];
      if (value !== undefined) item[as] = via ? via.encode(value as never) : value;
    }
  }
  if (run.request) item['options'] = encodeOptions(run.request);
  // The setting comes from the plan file, so the format rises only when the run is prepared.
  return run.settings?.onFailure ? { ...item, format: 8 } : item;
}
