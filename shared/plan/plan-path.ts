import type { CodeHost, FileContent, Repository } from '../ports/code-host.ts';

/** Paths to try, in order. `release.plan.yml` is the fallback for `release.plan.yaml`. */
export const planSpellings = (path: string): string[] =>
  /(^|\/)release\.plan\.yaml$/.test(path) ? [path, path.replace(/yaml$/, 'yml')] : [path];

/** The policy's plan that a file belongs to. */
export const planWithPath = <P extends { readonly path: string }>(plans: readonly P[], path: string): P | undefined =>
  plans.find((plan) => plan.path === path) ?? plans.find((plan) => planSpellings(plan.path).includes(path));

/** The plan file at a commit, in either spelling. */
export async function planFileAt(
  codeHost: Pick<CodeHost, 'file'>,
  repository: Repository,
  path: string,
  commit: string,
): Promise<FileContent> {
  for (const spelling of planSpellings(path)) {
    const found = await codeHost.file(repository, spelling, commit);
    if (found !== undefined) return found;
  }
  return undefined;
}
