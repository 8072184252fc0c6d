/**
 * Mutation operators. An edit addresses a mutation point: a marker comment in the source, followed by a statement, property or argument.
 * Edits name no file and no variable, so source code can be moved and renamed freely. README.md explains patterns and placeholders.
 */
export type Edit = { readonly point: string } & (
  | { readonly operator: 'skip' }
  | { readonly operator: 'moveBefore'; readonly destination: string }
  | { readonly operator: 'insertBefore' | 'setCondition' | 'setValue'; readonly code: string }
  | { readonly operator: 'replace'; readonly pattern: string; readonly code: string }
);

/** Removes the marked statement. */
export const skip = (point: string): Edit => ({ point, operator: 'skip' });

/** Moves the marked statement up to an earlier point in the same file. */
export const moveBefore = (point: string, destination: string): Edit => ({
  point,
  operator: 'moveBefore',
  destination,
});

export const insertBefore = (point: string, code: string): Edit => ({ point, operator: 'insertBefore', code });

/** Replaces the condition of the marked `if`. */
export const setCondition = (point: string, code: string): Edit => ({ point, operator: 'setCondition', code });

/** Replaces the marked initializer, return value, property value or expression. */
export const setValue = (point: string, code: string): Edit => ({ point, operator: 'setValue', code });

/** Replaces the one match of `pattern` in the marked code, or only its `$target` if it has one. */
export const replace = (point: string, pattern: string, code: string): Edit => ({
  point,
  operator: 'replace',
  pattern,
  code,
});

/** Stops a conditional table write from checking `attribute`. */
export const dropCondition = (point: string, attribute: string): Edit =>
  replace(point, `$_('${attribute}')`, "{ is: 'present' }");

/** Lists every point that an edit changes or refers to. */
export function listPoints(edit: Edit): string[] {
  if (edit.operator === 'skip') return [edit.point];
  if (edit.operator === 'moveBefore') return [edit.point, edit.destination];
  return [edit.point, ...(edit.code.match(/(?<=\{\{)[\w.-]+(?=\}\})/g) ?? [])];
}
