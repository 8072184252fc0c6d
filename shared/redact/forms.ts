import { base64Forms, flattenedForms, hexForm, htmlForms, jsonForms, percentForms } from './encodings.ts';

/** Shorter values would match too much ordinary text. They are counted for a warning but not masked. */
export const minSecretLength = 4;
/** A prefix or suffix of a secret is masked on its own from this length. */
const fragmentLength = 16;
/** Lines of a multi-line secret are masked on their own from this length. */
const minLineLength = 8;

/** One encoding of a secret. `fragment` is the minimum length of a prefix or suffix to mask; if undefined, only the whole text matches. */
export interface Form {
  readonly text: string;
  readonly fragment: number | undefined;
}

/** Returns all encodings of a secret, with hex listed separately. May contain duplicates. */
export function formsOf(value: string): { readonly forms: Form[]; readonly hex: Form[] } {
  const lines = value.split(/\r\n|\r|\n/).filter((line) => line.length >= minLineLength);
  const parts = [...new Set([value, ...flattenedForms(value), ...lines])];
  const long = (form: Form) => form.text.length >= minSecretLength;
  return {
    forms: parts.flatMap(encodedForms).filter(long),
    hex: parts.map((part) => formOf(part, hexForm(part))).filter(({ text }) => text.length >= 2 * minSecretLength),
  };
}

function encodedForms(value: string): Form[] {
  const texts = new Set([value, ...jsonForms(value), ...percentForms(value), ...base64Forms(value), ...htmlForms(value)]);
  return Array.from(texts, (text) => formOf(value, text));
}

/** Scales the fragment length by the encoding's expansion ratio. */
const formOf = (value: string, text: string): Form => ({
  text,
  fragment: value.length > fragmentLength ? Math.ceil((fragmentLength * text.length) / value.length) : undefined,
});
