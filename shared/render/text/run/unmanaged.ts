import { type DriftItem, maxUnmanagedPerLine } from '../../../model/ledger/drift.ts';
import { count } from '../labels.ts';

type Finding = Pick<DriftItem, 'kind' | 'line'>;

/** Unmanaged resources share a report's `drift` list, but they are not drift: nothing has changed, and nothing will. */
export const isUnmanaged = ({ kind }: Finding): boolean => kind === 'unmanaged';

/** Such as `3 unmanaged resources, left unchanged`. A line that reached its limit may have seen more. */
export function unmanagedText(unmanaged: readonly Finding[]): string {
  const byLine = [...Map.groupBy(unmanaged, ({ line }) => line).values()];
  const more = byLine.some(({ length }) => length >= maxUnmanagedPerLine) ? 'At least ' : '';
  return `${more}${count(unmanaged.length, 'unmanaged resource')}, left unchanged`;
}
