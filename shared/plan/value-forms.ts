/** Zod schemas for the value forms. Ops, the parser and the JSON Schema share them to stay consistent. */
import { z } from 'zod';
import { schemeName } from '../secrets/reference.ts';

/** `<line id>.<output>`. The output name may contain dots. */
export const referencePattern = /^[a-z][a-z0-9_-]*\..+$/;
/**
 * `<scheme>://<rest>`, such as `env://DATABASE_URL`. The rest is scheme-specific and may contain `${ctx.…}`.
 * The parser checks the scheme, because plugins add to the list.
 */
const secretPattern = new RegExp(`^${schemeName}://.+$`);
/** Strings containing `${ctx.…}` are validated against the literal's schema only after interpolation. */
export const variablePattern = /\$\{ctx\.[^}]*\}/;
/** Also matches `${lines.…}`, whose value is known only after the referenced line finishes. */
const templatePattern = /\$\{(ctx|lines)\.[^}]*\}/;

export const fromForm = z
  .strictObject({ from: z.string().regex(referencePattern, { abort: true }) })
  .meta({ id: 'from', description: "Another line's output, as `<line>.<output>`. The other line runs first." });
export const secretForm = z.strictObject({ secret: z.string().regex(secretPattern, { abort: true }) }).meta({
  id: 'secret',
  description:
    'Address of a secret, such as `env://NAME`. The scheme selects the source. The value is read when a run is prepared and is never stored in plaintext.',
});
export const keepForm = z
  .strictObject({ keep: z.literal(true) })
  .meta({ id: 'keep', description: 'Leaves the live value unchanged. Only existence and ownership are managed.' });

/** Other text fails as if it had another type. A union would otherwise report this pattern instead of the literal's error. */
const textWith = (pattern: RegExp): z.ZodString =>
  z
    .string()
    .regex(pattern)
    .check((payload) => {
      if (payload.issues.length > 0) payload.aborted = true;
    });

const variableText = textWith(/^(?![\s\S]*\$\{lines\.)[\s\S]*\$\{ctx\.[^}]*\}/).meta({
  id: 'variables',
  description:
    'Text containing `${ctx.env}`, `${ctx.scope}`, `${ctx.slug}`, `${ctx.short_slug}`, `${ctx.git.branch}`, `${ctx.git.base_branch}`, `${ctx.git.sha}`, `${ctx.git.short_sha}` or `${ctx.pr.number}`.',
});
export const templateText = textWith(templatePattern).meta({
  id: 'template',
  description:
    'Text containing variables such as `${ctx.scope}`, or outputs as `${lines.<id>.<output>}`. Referenced lines run first. The result is sensitive if any referenced output is.',
});

/** A literal or a string with `${ctx.…}`. Use it for parameters that determine what the op reads, and so cannot be value forms. */
export function templated<T extends z.ZodType>(literal: T) {
  return z.union([literal, variableText]);
}

export const scalar = z.union([z.string(), z.number(), z.boolean()]);

/**
 * One value of an op's parameters: a literal of the given shape, text with `${ctx.…}` or `${lines.…}`, `{ from }`, `{ secret }` or `{ keep: true }`.
 *
 * @example params: z.strictObject({ name: value(z.string()).optional(), values: z.record(z.string(), value(scalar)).default({}) })
 */
export function value<T extends z.ZodType>(literal: T) {
  return z.union([literal, templateText, fromForm, secretForm, keepForm]);
}
