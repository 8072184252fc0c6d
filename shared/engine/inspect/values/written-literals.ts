/**
 * Ops hide a live value, because anyone may have put a secret there. It is safe to show if it is the literal that
 * Lockkeeper last wrote, which that run's report showed already. The ledger keeps only its fingerprint.
 */
import type { Entry } from '../../../model/ledger/entry.ts';
import type { FieldChange, ResourceChange } from '../../../model/op/resource.ts';
import { hashOfValue } from '../../../model/op/value.ts';
import { isScan } from '../../../model/run/purpose/purpose.ts';
import { leaves } from '../../../plan/resolve.ts';
import { type Fingerprint, fingerprint } from '../../../secrets/fingerprint.ts';
import { compareKnown } from '../../values/compare-known.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';

type Literals = NonNullable<Entry['literals']>;

/** The entry field that records which values are literals after this job. `change` must have its secrets hidden. */
export function writtenLiterals(
  job: InspectContext,
  { change, verdict, ownership }: EvaluatedResource,
): Pick<Entry, 'literals'> {
  // An op without `capture` never overwrites a value.
  if (!job.op.capture) return {};
  const literals = new Map(Object.entries(verdict.do === 'create' ? {} : stillLiterals(job, ownership.entry)));
  for (const { path, after, hashAfter } of verdict.do === 'create' || verdict.do === 'update' ? change.fields : []) {
    // mutation-point: literal.not-secret
    if (after.state === 'literal' && hashAfter !== undefined)
      literals.set(path, fingerprint(job.ports.keys.fingerprint, hashAfter));
    else literals.delete(path);
  }
  return literals.size === 0 ? {} : { literals: Object.fromEntries(literals) };
}

/** Whether a recorded literal has moved into a secret. That needs no write to the provider, but one to the ledger. */
export const hasFormerLiterals = (job: InspectContext, entry: Entry): boolean =>
  Object.keys(stillLiterals(job, entry)).length < Object.keys(entry.literals ?? {}).length;

/** Leaves out literals that a sensitive value of the line now equals, or is a part of. */
function stillLiterals({ ports, params }: InspectContext, entry: Entry | undefined): Literals {
  if (!entry?.literals) return {};
  const sensitive = leaves(params).flatMap(({ path, value }) =>
    value.kind === 'known' && value.sensitive
      ? [{ names: namesIn(path), found: fingerprint(ports.keys.fingerprint, hashOfValue(value.value)) }]
      : [],
  );
  const isSecret = (path: string, written: Fingerprint): boolean =>
    sensitive.some(
      ({ names, found }) => compareKnown(written, found) === 'same' || names.includes(namesIn(path).at(-1) ?? ''),
    );
  return Object.fromEntries(Object.entries(entry.literals).filter(([path, written]) => !isSecret(path, written)));
}

const namesIn = (path: string): string[] => path.split(/[./]/);

/** The change with its own literals shown. Drift follows `drift.show` alone, because `absorb` copies what is shown. */
export function withOwnLiterals(
  job: InspectContext,
  { change, verdict, ownership }: EvaluatedResource,
): ResourceChange {
  if (verdict.do !== 'update' || verdict.drift || verdict.adopts || isScan(job.run.kind)) return change;
  const literals = new Map(Object.entries(stillLiterals(job, ownership.entry)));
  const shown = (field: FieldChange): FieldChange => {
    const { path, before, live, hashBefore } = field;
    if (before.state !== 'sensitive' || !live || hashBefore === undefined) return field;
    const isOurs = compareKnown(literals.get(path), fingerprint(job.ports.keys.fingerprint, hashBefore)) === 'same';
    return isOurs ? { ...field, before: { state: 'literal', value: live() } } : field;
  };
  return { ...change, fields: change.fields.map(shown) };
}
