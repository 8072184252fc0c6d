import { tryParseJson } from '../json/json-value.ts';
import { replaceInvisible } from '../text/invisible.ts';
import { foreignText } from '../text/quoted.ts';

/** Maximum length in characters. */
export const errorTextLimit = 500;

/** JSON fields in which providers put error messages. */
const messageFields = new Set(['code', 'message', 'long_message', 'error', 'errors', 'detail', 'error_description']);
const maxDepth = 4;

/**
 * Makes a provider's error body safe to display. Redacts before flattening, to catch multi-line secrets, and again afterwards, because
 * removing a control character can join a split secret. Truncates last so that no partial secret remains.
 */
export function errorText(body: string, redact: (text: string) => string): string {
  const joined = extractMessages(body).map(redact).join(': ');
  return truncate(foreignText(redact(flatten(joined))));
}

function extractMessages(body: string): string[] {
  const found = [...new Set(messagesIn(tryParseJson(body), maxDepth))];
  // Without any, it is a proxy's page or plain text.
  return found.length > 0 ? found : [body];
}

function messagesIn(node: unknown, depth: number): string[] {
  if (typeof node === 'string') return node === '' ? [] : [node];
  if (typeof node !== 'object' || node === null || depth === 0) return [];
  if (Array.isArray(node)) return node.flatMap((entry) => messagesIn(entry, depth - 1));
  return Object.entries(node).flatMap(([name, value]) => (messageFields.has(name) ? messagesIn(value, depth - 1) : []));
}

/** Collapses to one line and strips control and formatting characters, to prevent terminal injection and spoofing. */
function flatten(text: string): string {
  return replaceInvisible(text.replace(/\s+/g, ' '), () => '').trim();
}

function truncate(text: string): string {
  if (text.length <= errorTextLimit) return text;
  const kept = text.slice(0, errorTextLimit).replace(/[\uD800-\uDBFF]$/, '');
  return `${kept}… (${text.length} characters)`;
}
