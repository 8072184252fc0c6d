import { remembering } from '../text/remembering.ts';
import {
  base64Forms,
  flattenedForms,
  fullyEscapedForms,
  hexForm,
  htmlForms,
  jsonForms,
  percentForms,
  quotedForms,
} from './encodings.ts';

/** Shorter values would match too much ordinary text. They are counted for a warning but not masked. */
export const minSecretLength = 4;
/** A prefix or suffix of a secret is masked on its own from this length. */
export const fragmentLength = 16;
/** Lines of a multi-line secret are masked on their own from this length. */
const minLineLength = 8;

/** One encoding of a secret. `fragment` is the minimum length of a prefix or suffix to mask; if undefined, only the whole text matches. */
export interface Form {
  readonly text: string;
  readonly fragment: number | undefined;
}

/** All encodings of a secret. May contain duplicates. */
export interface SecretForms {
  readonly forms: readonly Form[];
  /** In lower case. */
  readonly hex: readonly Form[];
  /** The longest and rarest forms, computed on demand. They can only match a text that {@link mayBeFullyEscaped}. */
  readonly fullyEscaped: () => Form[];
}

/** Even the shortest such form or fragment has `&#` or two percent escapes in a row. */
export const mayBeFullyEscaped = (text: string): boolean => /&#|%..%/.test(text);

/** Each job registers its secrets anew, and a kubeconfig or a private key has thousands of forms. */
const remembered = remembering((value: string) => computeForms(value, linesOf(value)), 8);

/** @param isSetting selects the lines that are not masked on their own. */
export function formsOf(value: string, isSetting: (line: string) => boolean = () => false): SecretForms {
  const lines = linesOf(value);
  const secret = lines.filter((line) => !isSetting(line));
  const isRemembered = secret.length === lines.length && value.length >= 256 && value.length <= 32_768;
  return isRemembered ? remembered(value) : computeForms(value, secret);
}

const linesOf = (value: string): string[] => value.split(/\r\n|\r|\n/).flatMap(contentOf);

function computeForms(value: string, lines: readonly string[]): SecretForms {
  // Python's configuration files, and so Alembic, need each `%` doubled.
  const parts = [...new Set([value, value.replaceAll('%', '%%'), ...flattenedForms(value), ...lines])];
  const long = (form: Form) => form.text.length >= minSecretLength;
  return {
    forms: parts.flatMap(encodedForms).filter(long),
    fullyEscaped: () => parts.flatMap((part) => fullyEscapedForms(part).map((text) => formOf(part, text))).filter(long),
    hex: parts.map((part) => formOf(part, hexForm(part))).filter(({ text }) => text.length >= 2 * minSecretLength),
  };
}

/** Indentation and brackets are the same in every document. A short line keeps only the indentation that makes it long enough. */
function contentOf(line: string): string[] {
  const indentation = line.length - line.trimStart().length;
  if (line.length < minLineLength || /^[\s[\]{},]*$/.test(line)) return [];
  return [line.slice(Math.min(indentation, line.length - minLineLength))];
}

function encodedForms(value: string): Form[] {
  // Most tokens have no character that needs escaping.
  const escaped = /^[\w.-]*$/.test(value)
    ? []
    : jsonForms(value).concat(percentForms(value), htmlForms(value), quotedForms(value));
  return [...new Set([value].concat(escaped, base64Forms(value)))].map((text) => formOf(value, text));
}

/** Scales the fragment length by the encoding's expansion ratio. */
const formOf = (value: string, text: string): Form => ({
  text,
  fragment: value.length > fragmentLength ? Math.ceil((fragmentLength * text.length) / value.length) : undefined,
});
