import type { PlanValue } from '../../../shared/model/config/plan.ts';

export interface NewLine {
  readonly id: string;
  readonly adapter: string;
  readonly op: string;
  readonly environments: readonly string[];
  readonly params: Readonly<Record<string, PlanValue>>;
}

/** Words that YAML 1.1 or 1.2 parses as booleans or null. */
const notText = /^(true|false|yes|no|on|off|null|y|n|~)$/i;

/** Formats a YAML string, quoted only if necessary. */
export const scalarText = (text: string): string =>
  /^[A-Za-z_][\w./-]*$/.test(text) && !notText.test(text) ? text : JSON.stringify(text);

/** Formats a line in YAML flow style. */
export const flowText = ({ params, ...head }: NewLine): string => flow({ ...head, ...params } as PlanValue);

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
export function blockLines({ id, adapter, op, environments, params }: NewLine): string[] {
  const head: Record<string, PlanValue> = { id, adapter, op, environments };
  const body = Object.entries({ ...head, ...params }).flatMap(([key, value]) => entryLines(key, value));
  return body.map((line, at) => `${at === 0 ? '- ' : '  '}${line}`);
}

function entryLines(key: string, value: PlanValue): string[] {
  if (typeof value === 'string' && /^\S[ -~]*(\n\S[ -~]*)+$/.test(value))
    return [`${scalarText(key)}: |-`, ...value.split('\n').map((row) => `  ${row}`)];
  const inner = typeof value === 'object' && !Array.isArray(value) ? Object.entries(value ?? {}) : [];
  const isLong = inner.some(([, each]) => typeof each === 'object' || String(each).length > 80);
  if (!isLong) return [`${scalarText(key)}: ${flow(value)}`];
  return [`${scalarText(key)}:`, ...inner.map(([name, each]) => `  ${scalarText(name)}: ${flow(each as PlanValue)}`)];
}
