import type { Advice, AdviceParts } from '../../errors/advice.ts';
import { detailsOf } from '../../errors/details.ts';
import { codedError, LockkeeperError } from '../../errors/error.ts';
import type { Scalar } from '../../model/config/plan.ts';
import type { DriftItem } from '../../model/ledger/drift.ts';
import type { LineReport } from '../../model/run/report.ts';

/** An attribute changed outside Lockkeeper whose live value will be copied into the plan file. */
export interface AbsorbedValue {
  /** The resource's label. */
  readonly label: string;
  readonly path: string;
  /** `from` is the value in the plan file; `to` is the live value. */
  readonly from: Scalar;
  readonly to: Scalar;
}

/** An outside change that cannot be absorbed, with the reason and an alternative. */
interface SkippedEdit {
  readonly label: string;
  readonly path?: string;
  readonly why: string;
  readonly advice: Advice;
}

export interface AbsorbSelection {
  readonly absorbed: readonly AbsorbedValue[];
  readonly left: readonly SkippedEdit[];
}

/**
 * Selects the outside changes that can be copied into the plan file. Both values must be visible, and the plan must have no unapplied change
 * to the resource, which absorbing would discard.
 * @throws LockkeeperError NOTHING_TO_ABSORB if the line has no drift; CANNOT_ABSORB if no change qualifies.
 */
export function selectAbsorbable(
  line: string,
  found: Pick<LineReport, 'adapter' | 'op' | 'changes' | 'problem'>,
  drift: readonly DriftItem[],
): AbsorbSelection {
  const drifted = drift.filter((item) => item.line === line && (item.kind === 'changed' || item.kind === 'missing'));
  const gone = drifted.filter(({ kind }) => kind === 'missing').map(skipDeleted);
  const edited = drifted
    .filter(({ kind }) => kind === 'changed')
    .flatMap(({ resource }) => found.changes.filter(({ key }) => key === resource.key));
  if (edited.length + gone.length === 0)
    throw new LockkeeperError({
      code: 'NOTHING_TO_ABSORB',
      message: `Line ${line} has not been changed outside Lockkeeper, so there is nothing to absorb.`,
    });
  const both = changedInPlan(found);
  const classified = edited.flatMap((change) =>
    change.fields.map((field) => classifyField(line, found, change, field, both.has(change.key))),
  );
  const absorbed = classified.filter((one) => 'from' in one);
  const left = [...gone, ...classified.filter((one) => 'why' in one)];
  const [first, ...others] = left;
  if (absorbed.length > 0 || !first) return { absorbed, left };
  throw cannotAbsorb(line, [first, ...others].map(({ why }) => why).join('; '), ...first.advice);
}

const skipDeleted = (item: DriftItem): SkippedEdit => ({
  label: nameOf(item),
  why: `${nameOf(item)} was deleted`,
  advice: ['To accept that, remove the resource from the plan file.', { verb: 'apply', to: 'create it again' }],
});

/** Keys of the resources whose planned state differs from what was last applied. */
function changedInPlan({ problem }: Pick<LineReport, 'problem'>): ReadonlySet<string> {
  const { edits = [], ...first } = detailsOf(problem, 'DRIFT_CHANGED');
  return new Set([first, ...edits].flatMap(({ key, wantsOther }) => (wantsOther && key !== undefined ? [key] : [])));
}

type Change = LineReport['changes'][number];

function classifyField(
  line: string,
  found: Pick<LineReport, 'adapter' | 'op'>,
  { label }: Change,
  field: Change['fields'][number],
  planAlsoChanged: boolean,
): AbsorbedValue | SkippedEdit {
  const { path, before, after } = field;
  const where = `${path} of ${label}`;
  const left = (why: string, hint: string): SkippedEdit => ({
    label,
    path,
    why,
    advice: [hint, { verb: 'reconcile', line, to: 'overwrite the live value instead' }],
  });
  if (after.state === 'absent')
    return left(`the plan file does not set ${where}`, `Add ${where} to the plan file by hand.`);
  if (after.state !== 'literal')
    return left(
      `${where} comes from ${sourceOf(after)}, not from a literal in the plan file`,
      'Change the value at its source.',
    );
  if (before.state !== 'literal') return left(`the live value of ${where} is hidden`, showValueHint(found, path));
  if (planAlsoChanged)
    return left(
      `the plan file changes ${where} to ${JSON.stringify(after.value)}, and absorbing would discard that unapplied change`,
      `Revert the change to ${where} in the plan file, and absorb again.`,
    );
  return { label, path, from: after.value, to: before.value };
}

const nameOf = ({ resource }: DriftItem): string => resource.label ?? resource.key;

const sourceOf = (value: { readonly state: string; readonly ref?: string }): string =>
  value.ref ?? `a ${value.state} value`;

/** Known secrets and attributes named like secrets stay hidden even when `drift.show` lists them. */
const showValueHint = ({ adapter, op }: Pick<LineReport, 'adapter' | 'op'>, path: string): string =>
  `If the value is not secret, add \`${adapter}.${op}#${path}\` to the environment's \`drift.show\` in lockkeeper.yaml, and merge that first: the policy is read from the default branch.`;

export const cannotAbsorb = (line: string, why: string, ...advice: AdviceParts): LockkeeperError =>
  codedError('CANNOT_ABSORB', `Cannot absorb changes into line ${line}: ${why}.`, ...advice);
