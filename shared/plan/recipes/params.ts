/** Shorthand for the parameters that most built-in recipes have. */
import type { RecipeParam } from './schema.ts';

export const requiredText = (description: string, example: string, pattern?: string): RecipeParam => ({
  type: 'string',
  required: true,
  description,
  example,
  ...(pattern !== undefined && { pattern }),
});

export const optionalText = (description: string, fallback?: string, choices?: string[]): RecipeParam => ({
  type: 'string',
  description,
  ...(fallback !== undefined && { default: fallback }),
  ...(choices && { enum: choices }),
});

export const previewUrl = (description: string, path = ''): RecipeParam =>
  requiredText(description, `https://\${ctx.slug}.example.com${path}`, '^[a-z][a-z0-9+.-]*:/\\S+$');

export const urlQuery: RecipeParam = {
  type: 'map',
  description: 'Query parameters to add to the URL. They can be secrets, such as a protection bypass.',
};

export const previewOrigin: RecipeParam = requiredText(
  'Scheme and host, without a path.',
  'https://${ctx.slug}.example.com',
  '^[a-z][a-z0-9+.-]*://[^/\\s]+$',
);
export const variableName: RecipeParam = requiredText('Name of the variable.', 'RELEASE', '^\\w+$');
export const variableValue: RecipeParam = requiredText('Value of the variable.', '${ctx.git.sha}');
