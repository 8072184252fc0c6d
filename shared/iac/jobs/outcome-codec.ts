/**
 * Validates a job's outcome. It is untrusted because providers and programs from the commit run in the job, and its contents end up in object
 * names, stored items and messages.
 */

import { z } from 'zod';
import { driftCauses, setApartReasons, statuses } from '../../drift/format/record.ts';
import { codec } from '../../json/codec.ts';
import { isJsonText, tryParseJson } from '../../json/json-value.ts';
import { editKinds, editStatuses } from '../../model/iac/known-edit.ts';
import { maxDigestsLength, maxParts, maxSampled } from '../../model/iac/state-facts.ts';
import { type JobOutcome, type JobResult, type StackResult, toolWarnings } from '../../model/iac/tool-work.ts';
import { maxCandidates, sqlstatePattern } from '../../model/schema/postgres-error.ts';
import { maxAttributeDigests } from '../diff/attribute-digests.ts';
import { schemaRecord } from './schema-codec.ts';

const text = z.string().max(4096);
const scalar = z.union([z.string(), z.number(), z.boolean()]);
const fingerprint = z.object({ key: text, mac: z.string().regex(/^[0-9a-f]{64}$/) });
const state = z.object({ lineage: text, serial: z.number() });
const digest = z.string().regex(/^~?[0-9a-f]{12}$/);
const sample = z.array(digest).max(maxSampled);
const values = z.object({
  key: text,
  lineage: text,
  serial: z.number().optional(),
  coarse: z.literal(true).optional(),
  digests: z
    .string()
    .max(maxDigestsLength)
    .regex(/^[\w.-]*$/),
});
export const stateFacts = z.object({
  location: digest.optional(),
  lineage: text.optional(),
  serial: z.number().optional(),
  resources: sample,
  providers: sample,
  parts: z.array(digest).max(maxParts).optional(),
  content: z.string().max(200).optional(),
  fixed: z.literal(true).optional(),
  absent: z.literal(true).optional(),
  deleted: z.literal(true).optional(),
  values: values.optional(),
});
const outputs = z.record(
  z.string(),
  z.object({
    value: scalar.nullable(),
    sensitive: z.boolean(),
    structured: z.literal(true).optional(),
    earlier: z.array(z.string()).optional(),
  }),
);

const change = z.object({
  address: text,
  type: text,
  actions: z.array(z.enum(['none', 'read', 'create', 'update', 'delete', 'import', 'forget'])),
  previousAddress: text.optional(),
  putsBack: z.literal(true).optional(),
  unvalidated: z.literal(true).optional(),
  paths: z.array(text),
  replacePaths: z.array(text).optional(),
  unknown: z.array(text).optional(),
  before: fingerprint.optional(),
  after: fingerprint.optional(),
  withheld: z
    .array(z.object({ path: text, sensitive: z.literal(true).optional(), unknown: z.literal(true).optional() }))
    .optional(),
  shown: z
    .array(z.object({ path: text, before: z.unknown(), after: z.unknown() }).partial({ before: true, after: true }))
    .optional(),
});

/** `driftRecord` validates the remaining fields later. */
const drift = z.looseObject({
  address: text,
  status: z.enum(statuses),
  cause: z.enum(driftCauses).optional(),
  attributes: z.array(z.looseObject({ path: z.string(), part: digest.optional() })).optional(),
  setApart: z
    .array(z.object({ path: text, reason: z.enum(setApartReasons), by: z.literal('configuration').optional() }))
    .optional(),
});

const edit = z.object({
  address: text,
  path: z.string(),
  kind: z.enum(editKinds),
  expected: z.string().optional(),
  marks: z.string().optional(),
  isDoubtful: z.literal(true).optional(),
  status: z.enum(editStatuses),
});

const kept = z.array(z.object({ address: text, reason: text })).optional();

const digests = z.array(z.string().regex(/^[0-9a-f]{16}$/)).max(maxAttributeDigests);

const jsonText = z.string().refine(isJsonText);
const plannedOutputs = z.record(
  text,
  z.object({ value: jsonText, type: jsonText.optional(), unknown: jsonText.optional(), sensitive: z.boolean() }),
);
const next = z.object({
  addresses: z.array(z.object({ backend: text, workspace: text, settings: z.record(text, z.array(text)) })),
  outputs: plannedOutputs,
  before: plannedOutputs.optional(),
  changesOutputs: z.boolean(),
  changesResources: z.boolean(),
  hasLineBackend: z.literal(true).optional(),
  workspace: text.optional(),
});
const gaps = z.object({ unknown: z.array(text), today: z.array(text), dataSources: z.array(text) }).partial();

const plan = z.object({
  diff: z.string().optional(),
  attributes: z.object({ changed: digests, uncertain: digests, displaced: digests }).optional(),
  json: z.base64().optional(),
  changes: z.array(change),
  drift: z.array(drift),
  edits: z.array(edit).optional(),
  state: state.optional(),
  values: values.optional(),
  saved: z.object({ bytes: z.base64(), sha256: z.string().regex(/^[0-9a-f]{64}$/) }).optional(),
  outputs,
  current: outputs.optional(),
  next: next.optional(),
  gaps: gaps.optional(),
  version: text,
  unvalidated: text.optional(),
  stateOnly: z.array(text).optional(),
  hooks: z.array(z.object({ address: text, events: z.array(text), change: z.string().optional() })).optional(),
  taken: z.array(z.object({ address: text, from: text, removed: z.array(text) })).optional(),
  notRun: z.array(text).optional(),
  hookChanges: z
    .array(z.object({ address: text, action: z.enum(['create', 'update']), paths: z.array(text) }))
    .optional(),
  kept,
});

const postgresError = z.object({
  sqlstate: z.string().regex(sqlstatePattern),
  meaning: text,
  isCause: z.boolean(),
  file: text.optional(),
  candidates: z.array(text).max(maxCandidates).optional(),
  table: text.optional(),
  column: text.optional(),
  constraint: text.optional(),
  name: text.optional(),
});

const failure = z.object({
  did: z.literal('failed'),
  cause: z.enum([
    ...([
      'state-moved',
      'not-approved',
      'plan-altered',
      'busy',
      'tool-missing',
      'tool-too-old',
      'wrong-version',
      'source-unusable',
      'no-backend',
    ] as const),
    ...([
      'output-missing',
      'init-failed',
      'plan-failed',
      'apply-failed',
      'not-understood',
      'output-too-large',
      'timed-out',
      'stopped',
    ] as const),
    ...(['state-unexpected', 'deletes-existing', 'excluded', 'target-missing', 'drift-kept'] as const),
    ...(['bad-credentials', 'unreachable', 'policy-denied', 'owned-by-other'] as const),
    ...(['adopt-required', 'nothing-to-adopt', 'drift-changed', 'not-ready'] as const),
  ]),
  message: text,
  diagnostics: z.array(
    z.object({
      severity: z.enum(['error', 'warning']),
      kind: text,
      address: text.optional(),
      path: text.optional(),
      title: text.optional(),
      file: text.optional(),
      line: z.number().optional(),
    }),
  ),
  lock: z.object({ who: text, since: text, id: text, operation: text }).partial().optional(),
  done: z.array(text).optional(),
  notDone: z.array(text).optional(),
  unsavedState: z.string().optional(),
  killed: z.literal(true).optional(),
  unwritten: z.literal(true).optional(),
  outputs: outputs.optional(),
  migrations: z
    .object({
      notRun: z.array(text),
      unfinished: z.array(text),
      recorded: z.array(text),
      recordedEarlier: z.array(text),
    })
    .optional(),
  postgres: postgresError.optional(),
  unconnected: z.literal(true).optional(),
  schema: schemaRecord,
  gaps: gaps.optional(),
  isCertain: z.literal(true).optional(),
  planned: plan.optional(),
  drift: z.array(drift).optional(),
  state: state.optional(),
});

const applied = z.object({
  did: z.literal('applied'),
  plan: plan.optional(),
  changes: z.array(change),
  differs: z.array(text),
  outputs,
  state: state.optional(),
  resources: z.array(text),
  kept,
  unrecorded: z.array(text).optional(),
  lagging: z.array(text).optional(),
  recordedEarlier: z.array(text).optional(),
  schema: schemaRecord,
});

export const stackResult = z.discriminatedUnion('did', [
  z.object({ did: z.literal('planned'), plan }),
  applied,
]) as z.ZodType as z.ZodType<StackResult>;

export const maxToolWarnings = 10;

const envelope = z.object({
  format: z.literal(1),
  words: z.string(),
  seen: stateFacts.optional(),
  warnings: z
    .array(z.object({ code: z.enum(toolWarnings), message: text }))
    .max(maxToolWarnings)
    .optional(),
});

export const outcomeCodec = codec<JobOutcome>({ toolOutput: 'words', observed: 'seen' });

/** @param result validates what this kind of job returns. @returns undefined for an invalid outcome. */
export function parseJobOutcome<R extends JobResult>(body: string, result: z.ZodType<R>): JobOutcome<R> | undefined {
  const { data } = envelope.and(z.union([result, failure])).safeParse(tryParseJson(body));
  return data && (outcomeCodec.decode(data) as JobOutcome<R>);
}
