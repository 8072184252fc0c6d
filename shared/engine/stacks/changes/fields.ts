import { isWithin, overlaps } from '../../../iac/diff/attributes.ts';
import type { StackChange } from '../../../model/iac/tool-work.ts';
import type { ShownField } from '../../../model/op/resource.ts';
import { hashOfValue, type ShownValue } from '../../../model/op/value.ts';

/** Bytes that a line's different shown values may take, and characters of one value. */
const [valueBudget, longestValue] = [64 * 1024, 1000];
/** Bytes for resources that repeat the values of another. Equal changes must stay equal to be grouped. */
const repeatBudget = 16 * 1024 * 1024;

const isWhole = ({ actions }: StackChange): boolean =>
  actions.length === 1 && (actions[0] === 'create' || actions[0] === 'delete');

/** Hides the values that do not fit, those of created and deleted resources first: `show: ["*"]` must not make a large plan too large to store. */
export function withinValueBudget(changes: readonly StackChange[]): StackChange[] {
  const room = { fresh: valueBudget, repeated: repeatBudget };
  const seen = new Set<string>();
  return changes
    .toSorted((left, right) => Number(isWhole(left)) - Number(isWhole(right)))
    .map((change) => {
      const { shown, withheld = [], ...rest } = change;
      if (shown === undefined) return change;
      const fields = JSON.stringify(fieldsOf(change));
      const [size, budget] = [Buffer.byteLength(fields), seen.has(fields) ? 'repeated' : 'fresh'] as const;
      if (size > room[budget]) return { ...rest, withheld: withheld.filter(({ path }) => change.paths.includes(path)) };
      room[budget] -= size;
      seen.add(fields);
      return change;
    });
}

/** The attribute rows of a change. An update names every changed attribute; a creation or deletion only those that policy lists. */
export function fieldsOf(change: StackChange): ShownField[] {
  const { paths, replacePaths = [], shown = [], withheld = [] } = change;
  const [values, reasons] = [
    new Map(shown.map((value) => [value.path, value])),
    new Map(withheld.map((reason) => [reason.path, reason])),
  ];
  const detailed = [...values.keys(), ...reasons.keys()];
  const isParent = (path: string): boolean =>
    replacePaths.includes(path) && paths.some((other) => other !== path && isWithin(other, path));
  const others = isWhole(change)
    ? []
    : [...paths, ...replacePaths].filter(
        (path) => !isParent(path) && !detailed.some((detailedPath) => overlaps(detailedPath, path)),
      );
  const only = change.actions.join();
  return [...new Set([...detailed, ...others])].sort().map((path) => {
    const [value, reason] = [values.get(path), reasons.get(path)];
    const side = (name: 'before' | 'after'): ShownValue =>
      value ? toShownValue(value[name]) : { state: reason?.sensitive ? 'sensitive' : 'unshown' };
    const after: ShownValue = reason?.unknown ? { state: 'unshown', unknown: true } : side('after');
    return {
      path,
      before: only === 'create' ? absent : side('before'),
      after: only === 'delete' ? absent : after,
      ...(replacePaths.some((replacePath) => overlaps(replacePath, path)) ? { forcesReplacement: true } : {}),
    };
  });
}

const absent: ShownValue = { state: 'absent' };

function toShownValue(value: unknown): ShownValue {
  if (value === undefined || value === null) return absent;
  if (typeof value === 'number' || typeof value === 'boolean') return { state: 'literal', value };
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return {
    state: 'literal',
    value:
      text.length > longestValue
        ? `${text.slice(0, longestValue).toWellFormed()}… (hash ${hashOfValue(text).slice(0, 12)})`
        : text,
  };
}
