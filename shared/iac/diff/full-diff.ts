import {
  holdsSensitive,
  isSensitiveKey,
  isSensitivePath,
  namesSecret,
  parseEmbeddedJson,
} from '../../drift/format/masking.ts';
import { mayShow, type ShowPattern } from '../../drift/readers/parsing/show.ts';
import { formatAttributePath, valueAt } from '../../json/attribute-path.ts';
import { ExactNumber, type Json, jsonEquals, toPlainJson } from '../../json/json-value.ts';
import type { StackAction, StackChange } from '../../model/iac/tool-work.ts';
import {
  type AttributeDiff,
  attributeDiffs,
  isWithin,
  type Mask,
  maskValue,
  overlaps,
  type ResourceValues,
} from './attributes.ts';

const notation: Readonly<Record<StackAction, readonly [symbol: string, verb: string]>> = {
  none: ['~', 'moved'],
  read: ['<=', 'read during apply'],
  create: ['+', 'created'],
  update: ['~', 'updated in-place'],
  delete: ['-', 'destroyed'],
  import: ['<-', 'imported'],
  forget: ['.', 'removed from the state, but not destroyed'],
};

/**
 * Every change of a plan with its values, in Terraform's notation for all tools. It is rendered from the structured plan, not taken from the tool's
 * own text, so that each value is masked before quoting and indentation can disguise a secret.
 * The notation is a stored format, which `read-diff.ts` reads.
 *
 * @param values by address.
 */
export const fullDiff = (
  changes: readonly StackChange[],
  values: ReadonlyMap<string, ResourceValues>,
  mask: Mask,
): string =>
  changes
    .map((change) => [heading(change), ...attributeRows(change, values.get(change.address), mask)].join('\n'))
    .join('\n\n');

/** Addresses are public already. Masking them would hide a resource's name wherever a sensitive value happens to hold the same word. */
function heading({ address, previousAddress, actions }: StackChange): string {
  const symbol = actions.map((action) => notation[action][0]).join('/');
  const what =
    symbol === '-/+' || symbol === '+/-'
      ? 'must be replaced'
      : `will be ${actions.map((action) => notation[action][1]).join(' and ')}`;
  return `${symbol.padStart(3)} ${address} ${what}${previousAddress === undefined ? '' : ` (was ${previousAddress})`}`;
}

/** The rows below a change's heading. */
export function attributeRows(
  { actions, paths, replacePaths = [], shown = [] }: Omit<StackChange, 'address' | 'type'>,
  values: ResourceValues | undefined,
  mask: Mask,
): string[] {
  if (actions.join() === 'forget') return [];
  const leaves = values ? attributeDiffs(values) : [];
  // Unchanged neighbours identify a list item: the port of the rule whose address range changes.
  const context = new Set(['id', 'name', ...leaves.filter(({ changed }) => changed).map(blockOf)]);
  const printed = leaves.filter((leaf) => actions.includes('import') || context.has(blockOf(leaf)));
  const note = (path: string): string =>
    replacePaths.some((one) => overlaps(one, path)) ? ' # forces replacement' : '';
  const rows = printed.flatMap((leaf) => {
    const path = formatAttributePath(leaf.segments);
    const [first, ...rest] = valueRows(leaf, mask);
    return [`${symbolOf(leaf)} ${mask(path)} = ${first}${leaf.changed ? note(path) : ''}`, ...rest];
  });
  const changed = printed.filter((leaf) => leaf.changed).map(({ segments }) => formatAttributePath(segments));
  // A setting that only the state records is not among the resource's values.
  const listed = (path: string): string => {
    const one = shown.find((value) => value.path === path);
    const texts = one && [one.before, one.after].map((value) => literal(maskValue((value ?? null) as Json, mask)));
    return texts?.join(' -> ') ?? '(the tool reports a change, but no value)';
  };
  const unexplained = paths
    .filter((path) => !changed.some((one) => overlaps(one, path)))
    .map((path) => `~ ${mask(path)} = ${listed(path)}${note(path)}`);
  const hidden = leaves.length - printed.length;
  return [
    ...rows,
    ...unexplained,
    ...(hidden === 0 ? [] : [`  # (${hidden} unchanged ${hidden === 1 ? 'attribute' : 'attributes'} hidden)`]),
  ].map((row) => `      ${row}`);
}

/** The outermost list item that holds a leaf, or else the leaf itself. */
const blockOf = ({ segments }: AttributeDiff): string =>
  formatAttributePath(segments.slice(0, segments.findIndex((step) => typeof step === 'number') + 1 || undefined));

function symbolOf({ changed, before, after, unknown }: AttributeDiff): string {
  if (!changed) return ' ';
  if (before === undefined) return '+';
  return after === undefined && !unknown ? '-' : '~';
}

function valueRows({ before, after, changed, unknown, sensitive }: AttributeDiff, mask: Mask): string[] {
  if (sensitive) return ['(sensitive value)'];
  const [was, is] = [before, after].map((value) => (value === undefined ? undefined : maskValue(value, mask)));
  const next = unknown ? '(known after apply)' : literal(is);
  const [old, fresh] = [linesOf(was), linesOf(is)];
  if (changed && !unknown && old && fresh && Math.max(old.length, fresh.length) > 1)
    return ['<<-EOT', ...lineDiff(old, fresh), '  EOT'];
  return [was === undefined || !changed ? next : `${literal(was)} -> ${next}`];
}

const literal = (value: Json = null): string => (value instanceof ExactNumber ? value.digits : JSON.stringify(value));

/** The lines of a string. Compact JSON, such as an IAM policy, is indented where that loses nothing. */
function linesOf(value: Json | undefined): string[] | undefined {
  if (typeof value !== 'string') return value === undefined ? [] : undefined;
  const parsed = parseEmbeddedJson(value);
  return (JSON.stringify(parsed) === value ? JSON.stringify(parsed, undefined, 2) : value).split('\n');
}

/** Marks the lines between the common beginning and the common end. */
function lineDiff(before: readonly string[], after: readonly string[]): string[] {
  const shorter = Math.min(before.length, after.length);
  let [head, tail] = [0, 0];
  while (head < shorter && before[head] === after[head]) head += 1;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail += 1;
  const marked = (symbol: string, lines: readonly string[]): string[] => lines.map((line) => `    ${symbol} ${line}`);
  return [
    ...marked(' ', before.slice(0, head)),
    ...marked('-', before.slice(head, before.length - tail)),
    ...marked('+', after.slice(head, after.length - tail)),
    ...marked(' ', after.slice(after.length - tail)),
  ];
}

/**
 * Selects the values of a change that comments, checks and Slack may show under the policy, and records why the others are withheld.
 * @param settled paths of the change at which the resource has the new value already.
 */
export function publicValues(
  { type, paths }: Pick<StackChange, 'type' | 'paths'>,
  values: ResourceValues,
  show: readonly ShowPattern[],
  mask: Mask,
  settled: readonly string[] = [],
): Pick<StackChange, 'shown' | 'withheld'> {
  const leaves = attributeDiffs(values)
    .filter(({ changed, segments }) => changed || settled.some((path) => isWithin(formatAttributePath(segments), path)))
    .map((leaf) => ({ ...leaf, path: formatAttributePath(leaf.segments), listed: mayShow(show, type, leaf.segments) }));
  // If the policy shows only part of a new block, list the other attribute names too, or the block would look complete.
  const expanded = paths.filter((parent) => leaves.some(({ path, listed }) => listed && isWithin(path, parent)));
  const named = leaves
    .filter(
      ({ path, listed, unknown, sensitive }) =>
        listed ||
        expanded.some((parent) => isWithin(path, parent)) ||
        ((unknown || sensitive) && paths.some((changed) => isWithin(changed, path))),
    )
    .map((leaf) => ({
      ...leaf,
      path: paths.includes(leaf.path) ? leaf.path : mask(leaf.path).slice(0, longestPath),
      sensitive: leaf.sensitive || (leaf.listed && looksSecret(leaf, values, mask)),
    }));
  const shown = named
    .filter(({ listed, sensitive }) => listed && !sensitive)
    .map(({ path, before, after, unknown }) => ({
      path,
      ...(before === undefined ? {} : { before: toPlainJson(before) }),
      ...(after === undefined || unknown ? {} : { after: toPlainJson(after) }),
    }));
  const withheld = named
    .filter(({ listed, sensitive, unknown }) => !listed || sensitive || unknown)
    .map(({ path, sensitive, unknown }) => ({
      path,
      ...(sensitive ? { sensitive } : {}),
      ...(unknown ? { unknown } : {}),
    }));
  return { ...(shown.length === 0 ? {} : { shown }), ...(withheld.length === 0 ? {} : { withheld }) };
}

/** The outcome schema rejects longer paths. */
const longestPath = 4096;

/** Tools do not mark every secret, so also check names, contents and pairs like `{ name: "DB_PASSWORD", value: … }`. */
function looksSecret({ segments, before, after }: AttributeDiff, values: ResourceValues, mask: Mask): boolean {
  const names =
    segments.at(-1) === 'value'
      ? [values.before, values.after].flatMap((object) =>
          ['name', 'key'].map((key) => valueAt(object, [...segments.slice(0, -1), key])),
        )
      : [];
  const holdsSecret = (value: Json | undefined): boolean =>
    value !== undefined &&
    (holdsSensitive(value) || holdsSecretPair(value) || !jsonEquals(value, maskValue(value, mask)));
  return (
    isSensitivePath(formatAttributePath(segments)) ||
    names.some((name) => typeof name === 'string' && isSensitiveKey(name)) ||
    [before, after].some(holdsSecret)
  );
}

/** Finds a secret name/value pair nested in a value, such as the JSON text of a container definition. */
function holdsSecretPair(value: unknown): boolean {
  if (typeof value === 'string') return holdsSecretPair(parseEmbeddedJson(value));
  if (typeof value !== 'object' || value === null) return false;
  return namesSecret(value) || Object.values(value).some(holdsSecretPair);
}
