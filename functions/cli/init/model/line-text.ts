import type { PlanValue } from '../../../../shared/model/config/plan.ts';

export interface NewLine {
  readonly id: string;
  readonly adapter: string;
  readonly op: string;
  /** Written instead of `adapter` and `op`. */
  readonly recipe?: string;
  readonly environments: readonly string[];
  readonly params: Readonly<Record<string, PlanValue>>;
}

export const oneLine = (text: string): string => text.replace(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' ');

/** Words that YAML 1.1 or 1.2 parses as booleans or null. */
const notText = /^(true|false|yes|no|on|off|null|y|n|~)$/i;

/** Formats a YAML string, quoted only if necessary. */
export const scalarText = (text: string): string =>
  /^[A-Za-z_][\w./-]*$/.test(text) && !notText.test(text) ? text : JSON.stringify(text);

/** Formats a line in YAML flow style. */
export const flowText = (line: NewLine): string => flow(fieldsOf(line));

const fieldsOf = ({ id, adapter, op, recipe, environments, params }: NewLine): Record<string, PlanValue> => ({
  id,
  ...(recipe === undefined ? { adapter, op } : { recipe }),
  // A recipe never implies an action.
  ...(op === 'action' && { op }),
  environments,
  ...params,
});

/** Formats a value in YAML flow style. */
export function flow(value: PlanValue): string {
  if (typeof value === 'string') return scalarText(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(flow).join(', ')}]`;
  if (Object.keys(value).length === 0) return '{}';
  return `{ ${Object.entries(value)
    .map(([key, each]) => `${scalarText(key)}: ${flow(each as PlanValue)}`)
    .join(', ')} }`;
}

/** Formats a line in YAML block style, as rows without line endings. */
export function blockLines(line: NewLine): string[] {
  const body = Object.entries(fieldsOf(line)).flatMap(([key, value]) => entryLines(key, value));
  return body.map((row, at) => `${at === 0 ? '- ' : '  '}${row}`);
}

function entryLines(key: string, value: PlanValue): string[] {
  if (typeof value === 'string' && /^\S[ -~]*(\n\S[ -~]*)+$/.test(value))
    return [`${scalarText(key)}: |-`, ...value.split('\n').map((row) => `  ${row}`)];
  const inner = typeof value === 'object' && !Array.isArray(value) ? Object.entries(value ?? {}) : [];
  const isLong = inner.some(([, each]) => typeof each === 'object' || String(each).length > 80);
  if (!isLong) return [`${scalarText(key)}: ${flow(value)}`];
  return [`${scalarText(key)}:`, ...inner.map(([name, each]) => `  ${scalarText(name)}: ${flow(each as PlanValue)}`)];
}
