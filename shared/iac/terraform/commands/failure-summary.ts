import { valueAt } from '../../../json/attribute-path.ts';
import type { Json } from '../../../json/json-value.ts';
import { tryParseJson } from '../../../json/try-parse.ts';

/** The publishable facts about a Terraform or OpenTofu failure. Excludes the error text, which may contain secrets. */
export interface FailureSummary {
  /** The tool asks for `init` because a module, provider or backend is not initialized. */
  readonly needsInit: boolean;
  /** The resource that an error is about. */
  readonly address?: string;
  /** File and line of the same error, as `main.tf:3`. */
  readonly position?: string;
}

/** @param printed `-json` events, possibly mixed with plain text. */
export function summarizeFailure(printed: string): FailureSummary {
  const errors = printed.split('\n').flatMap(errorOn);
  const about = errors.find((error) => error.address ?? error.position);
  // Plain-text errors have box-drawing borders and can wrap anywhere.
  const plain = printed.replace(/[│╷╵\s]+/g, ' ');
  return { needsInit: /\b(?:terraform|tofu) init\b/.test(plain), ...about };
}

function errorOn(line: string): Omit<FailureSummary, 'needsInit'>[] {
  if (!line.startsWith('{')) return [];
  const event = (tryParseJson(line) ?? null) as Json;
  const field = (...segments: string[]): Json | undefined => valueAt(event, ['diagnostic', ...segments]);
  if (field('severity') !== 'error') return [];
  const [address, file, row] = [field('address'), field('range', 'filename'), field('range', 'start', 'line')];
  return [
    {
      ...(typeof address === 'string' ? { address } : {}),
      ...(typeof file === 'string' && typeof row === 'number' ? { position: `${file}:${row}` } : {}),
    },
  ];
}
