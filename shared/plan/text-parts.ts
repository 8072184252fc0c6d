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
export const escapeText = (text: string): string => text.replaceAll('${', () => '$${');

/** Formats `line.output` as a template placeholder. */
export const outputText = (from: string): string => `\${${outputPrefix}${from}}`;
