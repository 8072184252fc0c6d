import type { FromForm, ReleaseContext, TextForm } from '../model/config/plan.ts';
import { variableValue } from './context-variables.ts';

/**
 * Tokenizes plan file strings. `${ctx.…}` is a variable, `${lines.<id>.<output>}` is another line's output, and `$${` is a literal `${`. Any
 * other `${` is an error.
 */

const outputPrefix = 'lines.';
/** `<line id>.<output>`. The output name may contain dots. */
const outputName = /^([a-z][a-z0-9_-]*)\.([^{}\s]+)$/;
/** Matches an escaped `${` or a placeholder. An unclosed placeholder extends to the end of the string. */
const placeholderPattern = /\$\$\{|\$\{([^}]*)(\}?)/g;

/** `name` is the text between the braces. */
export type TextPart =
  | { readonly is: 'text'; readonly text: string }
  | { readonly is: 'placeholder'; readonly name: string }
  | { readonly is: 'output'; readonly name: string; readonly from: string }
  | { readonly is: 'unclosed' };

/** Splits a string into literals and placeholders, in linear time. */
export function textParts(text: string): readonly TextPart[] {
  const parts: TextPart[] = [];
  let plain = '';
  let end = 0;
  const flush = (): void => {
    if (plain !== '') parts.push({ is: 'text', text: plain });
    plain = '';
  };
  for (const match of text.matchAll(placeholderPattern)) {
    plain += text.slice(end, match.index);
    end = match.index + match[0].length;
    const [whole, name, closing] = match;
    if (whole === '$${') plain += '${';
    else {
      flush();
      parts.push(closing === '}' ? placeholderPart(name ?? '') : { is: 'unclosed' });
    }
  }
  plain += text.slice(end);
  flush();
  return parts;
}

function placeholderPart(name: string): TextPart {
  const from = name.startsWith(outputPrefix) ? name.slice(outputPrefix.length) : '';
  return outputName.test(from) ? { is: 'output', name, from } : { is: 'placeholder', name };
}

/** Lists the referenced outputs as `line.output`, including duplicates. */
export const outputsInText = (text: string): readonly string[] =>
  text.includes('${') ? textParts(text).flatMap((part) => (part.is === 'output' ? [part.from] : [])) : [];

/** Escapes `${` so that a template treats it as literal text. */
const escapeText = (text: string): string => text.replaceAll('${', () => '$${');

/** Formats `line.output` as a template placeholder. */
const outputText = (from: string): string => `\${${outputPrefix}${from}}`;

/**
 * Substitutes variables and resolves escapes in a single pass. Returns a string, a `TextForm` if outputs are referenced, or the first variable
 * without a value.
 */
export function interpolateText(
  text: string,
  context: ReleaseContext,
): string | TextForm | { readonly missing: string } {
  const parts: (string | FromForm)[] = [];
  const add = (piece: string): void => {
    const last = parts.at(-1);
    if (typeof last === 'string') parts[parts.length - 1] = last + piece;
    else if (piece !== '') parts.push(piece);
  };
  for (const part of textParts(text)) {
    if (part.is === 'output') parts.push({ from: part.from });
    else if (part.is === 'text') add(part.text);
    else {
      const name = part.is === 'placeholder' ? part.name : '';
      const value = variableValue(name, context);
      if (value === undefined) return { missing: name };
      add(value);
    }
  }
  if (parts.every((part) => typeof part === 'string')) return parts.join('');
  return { from: toTemplate(parts), parts };
}

/** Serializes parts to a template that parses back to the same parts. Users see this text, and approvals are bound to it. */
const toTemplate = (parts: TextForm['parts']): string =>
  parts.map((part) => (typeof part === 'string' ? escapeText(part) : outputText(part.from))).join('');
