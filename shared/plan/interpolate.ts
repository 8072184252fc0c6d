import type { FromForm, ReleaseContext, TextForm } from '../model/config/plan.ts';
import { variableValue } from './context-variables.ts';
import { escapeText, outputText, textParts } from './text-parts.ts';

/**
 * Substitutes variables and resolves escapes in a single pass. Returns a string, a `TextForm` if outputs are referenced, or the first variable
 * without a value.
 */
export function interpolateText(text: string, context: ReleaseContext): string | TextForm | { readonly missing: string } {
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
const toTemplate = (parts: TextForm['parts']): string => parts.map((part) => (typeof part === 'string' ? escapeText(part) : outputText(part.from))).join('');
