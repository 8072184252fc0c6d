/** The hidden HTML comments in the dashboard issue. Their format must stay stable. Only markers and checkbox states are parsed, never the visible text. */
import { orUndefined } from '../../errors/error.ts';
import type { CheckboxKind, CheckboxMarker } from './checkbox.ts';

/** Increment when older code could misread the body. Older code leaves a newer body untouched. */
export const markerVersion = 1;

export const rootMarker = `<!-- lockkeeper:dashboard v="${markerVersion}" -->`;
/** Matches the first line of a dashboard of any version. */
export const rootPattern: RegExp = /^<!-- lockkeeper:dashboard v="(\d{1,6})"[^>]* -->$/;

/** Returns undefined if the first line is not a root marker. */
export function parseDashboardVersion(body: string): number | undefined {
  const [, version] = rootPattern.exec(withLineFeeds(body).split('\n', 1)[0] ?? '') ?? [];
  return version === undefined ? undefined : Number(version);
}

/** Normalizes line endings. Editing an issue in a browser converts them to CRLF. */
export const withLineFeeds = (body: string): string => body.replace(/\r\n?/g, '\n');

/** Also encodes hyphens, because `--` is not allowed in an HTML comment. */
const encoded = (text: string): string => encodeURIComponent(text.toWellFormed()).replaceAll('-', '%2D');

const keys = ['plan', 'env', 'run', 'digest', 'no'] as const;

export function formatCheckboxMarker({ box, plan, environment, line, run, digest, no }: CheckboxMarker): string {
  const values: Readonly<Record<(typeof keys)[number], string>> = {
    plan,
    env: environment,
    run,
    digest,
    no: String(no),
  };
  const ofStack = line === undefined ? '' : ` line="${encoded(line)}"`;
  return `<!-- lockkeeper:${box} ${keys.map((key) => `${key}="${encoded(values[key])}"`).join(' ')}${ofStack} -->`;
}

const opening = '<!-- lockkeeper:';
const checkboxPrefix = /^- \[([ xX])\] /;
const marked = /^<!-- lockkeeper:(apply|repair|repair-all|rescan) ((?:[a-z]+="[A-Za-z0-9%._!~*'()]*" )+)-->$/;

export interface ParsedCheckbox {
  readonly marker: CheckboxMarker;
  readonly checked: boolean;
}

/** Parses lines that start with a checkbox and end with a valid marker. A duplicated checkbox counts as checked if either copy is. */
export function parseCheckboxes(body: string): ParsedCheckbox[] {
  const seen = new Map<string, ParsedCheckbox>();
  for (const line of withLineFeeds(body).split('\n')) {
    const [, mark] = checkboxPrefix.exec(line) ?? [];
    const at = line.lastIndexOf(opening);
    const marker = mark === undefined || at < 0 ? undefined : parseMarker(line.slice(at).trimEnd());
    if (!marker) continue;
    const key = formatCheckboxMarker(marker);
    seen.set(key, { marker, checked: mark !== ' ' || seen.get(key)?.checked === true });
  }
  return [...seen.values()];
}

function parseMarker(text: string): CheckboxMarker | undefined {
  const [, box, attributes] = marked.exec(text) ?? [];
  if (box === undefined || attributes === undefined) return undefined;
  const values = new Map(
    [...attributes.matchAll(/([a-z]+)="([^"]*)"/g)].map(([, key, value]) => [
      key,
      orUndefined(() => decodeURIComponent(value ?? '')),
    ]),
  );
  const [plan, environment, run, digest, no] = keys.map((key) => values.get(key));
  if (plan === undefined || environment === undefined || run === undefined || digest === undefined || no === undefined)
    return undefined;
  if (!/^[0-9a-f]{64}$/.test(digest) || !/^\d{1,6}$/.test(no)) return undefined;
  const line = values.get('line');
  if (line === undefined && values.has('line')) return undefined;
  return {
    box: box as CheckboxKind,
    plan,
    environment,
    ...(line === undefined ? {} : { line }),
    run,
    digest,
    no: Number(no),
  };
}
