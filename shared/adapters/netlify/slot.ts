/** Netlify keeps one variable per name, with a value for each deploy context. A line manages single values, never the whole variable. */
import type { NamedVariable } from '../params/named-variable.ts';

export const contexts = ['production', 'deploy-preview', 'branch-deploy', 'dev', 'dev-server', 'branch'] as const;

/** The address of one value. `branch` is `*` unless the context is `branch`. */
export interface Slot extends NamedVariable {
  readonly context: string;
  readonly branch: string;
}

export const slotAt = (context: string, branch: string, name: string): Slot => ({
  context,
  branch,
  name,
  key: `env:${context}:${branch}:${name}`,
  label: `Netlify variable ${name} (${context === 'branch' ? `branch ${branch}` : context})`,
});

export function parseKey(key: string): Slot {
  const [, context = '', branch = '', ...name] = key.split(':');
  return slotAt(context, branch, name.join(':'));
}

/** A trailing `*` matches by prefix. */
export const matchesBranch = (pattern: string, branch: string): boolean =>
  pattern.endsWith('*') ? branch.startsWith(pattern.slice(0, -1)) : pattern === branch;
