import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import type { Invocation } from '../model/input.ts';

const usual = { plan: 'release.plan.yaml', stateDir: '.lockkeeper' } as const;

/** The project folder, and the invocation with its paths adjusted to that folder. */
export interface AtHome<I> {
  readonly cwd: string;
  readonly invocation: I;
}

/**
 * Searches upward for the project folder: the nearest with a plan file, else the nearest with state, else the repository root. Explicit paths
 * stay relative to `startFolder`. Outside a repository, and for `init` without a plan file, `startFolder` is the project folder.
 */
export function atHome<I extends Pick<Invocation, 'plan' | 'stateDir' | 'command' | 'output' | 'ingest' | 'beside'>>(typed: string, invocation: I): AtHome<I> {
  const folders = upToTop(typed);
  const having = (...names: string[]): string | undefined => folders.find((folder) => names.some((name) => existsSync(join(folder, name))));
  const top = invocation.command === 'init' ? undefined : folders.at(-1);
  const cwd = having(...planSpellings(usual.plan)) ?? (invocation.command === 'init' ? undefined : having(usual.stateDir)) ?? top ?? typed;
  const spelled = (path: string): string => planSpellings(path).find((one) => existsSync(resolve(cwd, one))) ?? path;
  if (cwd === typed) return { cwd, invocation: { ...invocation, plan: spelled(invocation.plan) } };
  const plan = invocation.plan === usual.plan ? invocation.plan : relative(cwd, resolve(typed, invocation.plan));
  const stateDir = invocation.stateDir === usual.stateDir ? invocation.stateDir : resolve(typed, invocation.stateDir);
  return { cwd, invocation: { ...invocation, plan: spelled(plan), stateDir, ...filesOf(invocation, typed) } };
}

/** Makes file arguments absolute, except `-` for stdin. */
function filesOf(named: Pick<Invocation, 'output' | 'ingest' | 'beside'>, typed: string): Pick<Invocation, 'output' | 'ingest' | 'beside'> {
  const { output, ingest, beside } = named;
  const from = (path: string): string => (path === '-' ? path : resolve(typed, path));
  return {
    ...(output === undefined ? {} : { output: resolve(typed, output) }),
    ...(ingest === undefined ? {} : { ingest: from(ingest) }),
    ...(beside === undefined ? {} : { beside: from(beside) }),
  };
}

/** Outside a repository, returns only `folder`. */
function upToTop(folder: string): string[] {
  const folders = [folder];
  for (let at = folder; !existsSync(join(at, '.git')); ) {
    const above = dirname(at);
    if (above === at) return [folder];
    folders.push(above);
    at = above;
  }
  return folders;
}
