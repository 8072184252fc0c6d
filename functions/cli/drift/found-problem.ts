import { hasDrift, type ReadDocument } from '../../../shared/drift/format/read-document.ts';
import { type DriftRecord, type Engine, hasDrifted } from '../../../shared/drift/format/record.ts';
import { isUnknownSection } from '../../../shared/drift/readers/parsing/unknown-sections.ts';
import { type Advice, advised, type Step } from '../../../shared/errors/advice.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { partsAdvice } from '../../../shared/render/dashboard/row-text.ts';

/** The failure of `--fail-on-drift`, if any. A section that no reader knows may hold drift, so it does not pass either. */
export function failureOf(document: ReadDocument, engine?: Engine): Problem | undefined {
  if (hasDrift(document)) return driftFound(document, engine);
  const unknown = document.records.filter(isUnknownSection).map(({ address }) => address);
  if (unknown.length === 0) return undefined;
  return {
    code: 'DRIFT_NOT_READ',
    message: `Cannot rule out drift: ${unknown.join(', ')}.`,
    hint: 'Read that part of the output yourself, and remove it if it holds no findings. Or update Lockkeeper.',
  };
}

export function driftFound({ counts, records }: ReadDocument, engine: Engine = 'lockkeeper'): Problem {
  const found = [`${counts.drifted} drifted`, `${counts.missing} missing`, `${counts.unclaimed} unclaimed`].filter(
    (one) => !one.startsWith('0 '),
  );
  const advice =
    engine === 'lockkeeper'
      ? adviceForScan(records.filter((one) => hasDrifted(one) || one.status === 'unclaimed'))
      : ['Review the records that are not in sync, and fix them with the tool that manages them.'];
  return { code: 'DRIFT_FOUND', message: `Drift detected: ${found.join(', ')}.`, ...advised(...advice) };
}

/** Empty where the code's own advice works. It names `absorb` and `accept`, which refuse a stack and a missing resource. */
function adviceForScan(findings: readonly DriftRecord[]): Advice {
  if (findings.every((one) => one.engine === 'lockkeeper' && hasDrifted(one)))
    return findings.some(({ status }) => status === 'drifted') ? [] : [recreate, repair];
  const steps = [...new Set(findings.flatMap(stepsFor))];
  return steps.includes(revert) ? [...steps, repair] : steps;
}

const preview = { verb: 'plan', flags: { reconcile: true } } as const;
const recreate: Step = {
  ...preview,
  to: 'preview recreating what is missing',
  note: 'Or remove it from the plan file.',
};
const revert: Step = {
  ...preview,
  to: 'preview reverting the drift',
  note: 'To keep it, set the same values in the repository.',
};
const repair: Step = { verb: 'reconcile-all', to: 'apply that preview' };
const adopt: Step = { verb: 'adopt', to: 'manage an unclaimed resource' };
const applyImport = 'Release the stack to complete its pending import.';

function stepsFor({ status, engine, attributes = [] }: DriftRecord): Advice {
  if (status === 'unclaimed') return [engine === 'lockkeeper' || engine === 'kubernetes' ? adopt : applyImport];
  return attributes.length === 0 ? [revert] : attributes.map(({ part }) => (part === undefined ? revert : partsAdvice));
}
