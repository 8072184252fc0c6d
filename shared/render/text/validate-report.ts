/** Validates the fields of a stored report that renderers rely on. Unknown fields from newer versions are allowed. */

import { z } from 'zod';
import { codes } from '../../errors/codes.ts';
import { codedError } from '../../errors/error.ts';
import { verdicts } from '../../model/config/rule.ts';
import type { RunKind } from '../../model/run/purpose/purpose.ts';
import { stayReasons } from '../../model/run/purpose/rollback.ts';
import type { RunReport, RunStatus } from '../../model/run/report.ts';
import { reportCodec } from '../../model/run/report-codec.ts';
import { driftLabels, statusStyles } from './labels.ts';
import { alterations } from './schema-text.ts';

/** Exhaustive by type, because a missing value would be reported as corruption. */
const kinds: Readonly<Record<RunKind, true>> = {
  plan: true,
  apply: true,
  destroy: true,
  prune: true,
  recover: true,
  drift: true,
};
const statuses: Readonly<Record<RunStatus, true>> = {
  complete: true,
  partial: true,
  awaiting: true,
  failed: true,
  rejected: true,
  expired: true,
  cancelled: true,
  superseded: true,
  stale: true,
  skipped: true,
  'fenced-out': true,
};

const oneOf = (known: Readonly<Record<string, unknown>>) => z.string().refine((word) => Object.hasOwn(known, word));

const text = z.string();
const texts = z.array(text);
const timestamp = text.refine((value) => !Number.isNaN(Date.parse(value)));
const scalar = z.union([text, z.number(), z.boolean()]);

const steps = z.array(z.looseObject({ verb: text })).optional();

/** A problem without advice needs a known code, which supplies the default. */
const problem = z
  .looseObject({
    code: text,
    message: text,
    hint: text.optional(),
    next: steps,
    details: z.looseObject({ problems: z.array(z.looseObject({ code: text, message: text })).optional() }).optional(),
  })
  .refine(({ code, hint, next }) => (hint ?? next) !== undefined || Object.hasOwn(codes, code));

const side = z.union([
  z.looseObject({ state: z.literal('literal'), value: scalar }),
  z.looseObject({ state: z.enum(['pending', 'secret']), ref: text }),
  z.looseObject({ state: z.enum(['sensitive', 'kept']), ref: text.optional() }),
  z.looseObject({ state: z.enum(['absent', 'unshown']) }),
]);

const change = z.looseObject({
  kind: z.enum(['create', 'update', 'delete', 'unchanged']),
  label: text,
  as: z.enum(['import', 'forget', 'move', 'run']).optional(),
  fields: z.array(z.looseObject({ path: text, param: text.optional(), before: side, after: side })),
});

const schemaObject = z.looseObject({ kind: text, name: text, rows: z.number().optional() });

const schemaChange = z.union([
  schemaObject.extend({ is: z.enum(['added', 'dropped', 'emptied', 'rewritten']) }),
  schemaObject.extend({ is: z.literal('renamed'), from: text }),
  schemaObject.extend({ is: z.literal('retyped'), from: text, to: text }),
  schemaObject.extend({ is: z.literal('altered'), how: oneOf(alterations) }),
]);

const difference = z.looseObject({
  is: z.literal('read'),
  changes: z.array(schemaChange),
  omitted: z.looseObject({ changes: z.number(), losses: z.number() }).optional(),
  durationMs: z.number(),
});

const schema = z.union([difference, z.looseObject({ is: z.literal('unread'), why: text })]);

const migrationList = z.looseObject({ paths: texts, total: z.number() });

const forecast = z.looseObject({
  evidence: z.array(
    z.looseObject({
      source: z.union([
        z.looseObject({ is: z.literal('rehearsal') }),
        z.looseObject({ is: z.literal('upstream'), environment: text }),
      ]),
      at: timestamp,
      migrations: migrationList,
      difference,
      warnings: texts.optional(),
    }),
  ),
  unrehearsed: migrationList.extend({ why: text.optional() }).optional(),
});

const line = z.looseObject({
  id: text,
  adapter: text,
  op: text,
  recipe: text.optional(),
  provider: z.record(text, text).optional(),
  status: oneOf(statusStyles),
  changes: z.array(change),
  outputs: z.record(text, scalar.nullable()),
  problem: problem.optional(),
  waitingFor: text.optional(),
  waitingOn: text.optional(),
  upstream: z
    .looseObject({ unknown: texts, today: texts, dataSources: texts, error: text })
    .partial()
    .extend({ changed: texts })
    .optional(),
  manual: z.looseObject({ title: text, instructions: text, confirm: text.optional() }).optional(),
  notes: z.record(text, text).optional(),
  earlier: texts.optional(),
  removed: z.number().optional(),
  schema: schema.optional(),
  earlierSchemas: z.looseObject({ runs: z.array(z.looseObject({ commit: text, schema })) }).optional(),
  forecast: forecast.optional(),
});

const drifted = z.looseObject({
  kind: oneOf(driftLabels),
  line: text.optional(),
  message: text,
  next: steps,
  resource: z.looseObject({ key: text, id: text.optional(), label: text.optional() }),
  accepted: z.looseObject({ until: timestamp, by: text, reason: text }).optional(),
});

const approvalRequest = z.looseObject({
  digest: text,
  expiresAt: timestamp,
  approvers: texts.optional(),
  required: z.number().optional(),
  approvedBy: texts.optional(),
  channels: texts.optional(),
  difference: z
    .looseObject({
      digest: text,
      lines: z.array(z.looseObject({ id: text, resources: texts.optional() })),
      reasons: texts,
    })
    .optional(),
  notes: texts.optional(),
  earlier: z
    .looseObject({
      digest: text,
      literals: z.array(z.looseObject({ line: text, label: text, path: text, before: side, after: side })),
    })
    .optional(),
});

const decisions = z.array(
  z.looseObject({
    verdict: z.enum(['approve', 'reject']),
    person: text,
    at: timestamp,
    from: z.looseObject({ digest: text }).optional(),
  }),
);

const stop = z.looseObject({
  round: z.number(),
  step: text,
  cause: z.enum(['state', 'drift']),
  approved: text,
  decisions: decisions.optional(),
  replanned: text.nullable(),
  edited: texts.optional(),
  different: z
    .array(z.looseObject({ line: text, resource: text, what: z.enum(['new', 'gone', 'changed']) }))
    .optional(),
  moved: z.array(z.looseObject({ address: text, paths: texts })).optional(),
});

const recovery = z.looseObject({
  dry: z.boolean(),
  from: z.looseObject({ run: text, at: timestamp, fence: z.number() }),
  skipped: z.array(z.looseObject({ version: text, at: timestamp, why: text })),
  head: z.enum(['restore', 'keep']),
  lease: z.literal('replace').optional(),
  lines: z.array(
    z.looseObject({
      line: text,
      does: z.enum(['restore', 'keep', 'lost']),
      resources: texts,
      foreign: z.array(z.looseObject({ label: text, owner: text })),
    }),
  ),
});

const previewState = z.union([
  z.looseObject({ state: z.literal('active'), expiresAt: timestamp.optional() }),
  z.looseObject({ state: z.literal('skipped'), reason: z.literal('label'), label: text }),
  z.looseObject({ state: z.literal('skipped'), reason: z.enum(['draft', 'paths', 'closed']) }),
  z.looseObject({ state: z.literal('queued'), max: z.number() }),
  z.looseObject({ state: z.literal('expired'), idleSince: timestamp }),
]);

const ruling = z.looseObject({
  verdict: z.enum(verdicts),
  effects: z.array(
    z.looseObject({
      line: text,
      resource: text.optional(),
      action: text.optional(),
      verdict: z.enum(verdicts),
      reason: text,
    }),
  ),
  reviews: z.array(
    z.looseObject({
      rule: text,
      approvers: z.array(z.looseObject({ github: text })).optional(),
      teams: texts.optional(),
    }),
  ),
});

const promotion = z.looseObject({
  from: z
    .looseObject({
      ...{ environment: text, run: text, since: text, soakedAt: text, soakMs: z.number() },
      checks: z.array(z.looseObject({ run: text, lines: z.array(text) })),
    })
    .optional(),
  soak: z.looseObject({ for: z.array(text), soakMs: z.number() }).optional(),
});

const report = z.looseObject({
  run: text,
  kind: oneOf(kinds),
  status: oneOf(statuses),
  round: z.number(),
  repository: z.looseObject({ owner: text, name: text }),
  plan: z.looseObject({ name: text, path: text }),
  environment: text,
  scope: text,
  commit: text,
  commits: z
    .record(text, z.looseObject({ subject: text, author: text, pullRequest: z.number().optional() }))
    .optional(),
  pullRequest: z.number().optional(),
  problem: problem.optional(),
  previews: z.array(z.looseObject({ line: text, url: text, commitUrl: text.optional() })).optional(),
  previewState: previewState.and(z.looseObject({ planError: problem.optional() })).optional(),
  onFailure: text.optional(),
  lines: z.array(line),
  earlierMerges: z.looseObject({ branch: text, released: text.optional() }).optional(),
  drift: z.array(drifted),
  overwrites: z
    .array(z.looseObject({ line: text, label: text, paths: texts, scannedAt: timestamp.optional() }))
    .optional(),
  warnings: z.array(problem),
  notUndone: texts,
  stays: texts.optional(),
  kept: texts,
  next: steps,
  question: approvalRequest.optional(),
  review: z.looseObject({ refusals: texts.optional(), rejectedBy: texts.optional() }).optional(),
  frozen: z
    .looseObject({ environment: text, reason: text, until: timestamp, by: text })
    .extend({ window: z.looseObject({ opens: text.optional() }).optional() })
    .optional(),
  hotfixes: z.array(z.looseObject({ by: text, reason: text, at: timestamp, skipped: texts })).optional(),
  decisions: decisions.optional(),
  ruling: ruling.optional(),
  draftRuling: ruling.optional(),
  stops: z.array(stop).optional(),
  done: texts.optional(),
  promotion: promotion.optional(),
  selection: z
    .looseObject({ only: texts, target: texts.optional(), replace: texts.optional() })
    .extend({ leftOut: z.looseObject({ count: z.number(), lines: texts }).optional() })
    .optional(),
  rollback: z
    .looseObject({
      ...{ from: z.looseObject({ commit: text }), to: z.looseObject({ commit: text }) },
      ...{ include: texts.optional(), exclude: texts.optional() },
      stays: z.array(
        z.looseObject({ line: text, reason: z.enum(stayReasons), subjects: texts, loses: texts.optional() }),
      ),
    })
    .optional(),
  undoes: text.optional(),
  forgets: z.literal(true).optional(),
  movesTo: text.optional(),
  restores: z.literal(true).optional(),
  tookOver: text.optional(),
  recovery: recovery.optional(),
  ticked: z.looseObject({ box: text, digest: text, by: text, at: timestamp }).optional(),
  managed: z.number(),
});

/** @param what names the report in the error message. @throws LockkeeperError RECEIPT_CORRUPT with the path of the invalid field. */
export function validateStoredReport<R extends RunReport>(stored: R, what: string): R {
  const read = report.safeParse(reportCodec.encode(stored));
  if (read.success) return stored;
  const at = read.error.issues[0]?.path.join('.') ?? '';
  throw codedError('RECEIPT_CORRUPT', `${what} is corrupt${at === '' ? '' : ` at ${at}`} and cannot be shown.`);
}
