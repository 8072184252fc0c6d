import type { Problem } from '../../../errors/error.ts';
import type { EvaluatedResource, InspectContext } from '../ownership/context.ts';

/** Refuses a write that would take a value away from a resource that this line does not manage. */
export function takesFromOther(
  { line, ledger }: InspectContext,
  resources: readonly EvaluatedResource[],
): Problem | undefined {
  const isOurs = (id: string): boolean => ledger?.entries.some((entry) => entry.id === id && !entry.use) === true;
  const takes = resources.find(
    ({ change, verdict }) => change.takes && verdict.do !== 'leave' && !isOurs(change.takes.from),
  )?.change.takes;
  if (!takes) return undefined;
  return {
    code: 'PROVIDER_CONFLICT',
    message: `Line ${line.spec.id} would take ${takes.what} from ${takes.from}, which it does not manage.`,
    hint: `Give the line another value, or remove this one from ${takes.from} at the provider.`,
    details: { line: line.spec.id, holder: takes.from },
  };
}
