import { globSync, rmSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { Gap } from '../../../shared/iac/checkout/checkout.ts';
import { withoutComments } from '../../../shared/iac/checkout/references.ts';
import { resolvePath, type SourceTree } from '../../../shared/iac/checkout/tree.ts';
import { analyzeUsage, type Stack } from '../../../shared/iac/checkout/usage.ts';
import { optionalText } from '../../../shared/platform/terraform-files.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { provideGit } from './git-folder.ts';
import { unpackSource } from './source.ts';

/**
 * Writes the commit's files into `source`, and refuses a stack that uses one that differs from a git checkout.
 *
 * @throws ToolFailed `source-unusable`
 */
export function checkOut(packed: Uint8Array, source: string, stack: Stack): SourceTree {
  const tree = unpackSource(packed, source);
  const usage = analyzeUsage(tree, stack);
  rejectGaps(usage.gaps);
  // When the checkout has gaps, the usage scan reads extra files. Scan again without gaps so that they do not affect the detection of git commands.
  provideGit(source, tree.commit, tree.gaps.size === 0 ? usage : analyzeUsage({ ...tree, gaps: new Map() }, stack));
  dropWorkspaceChoice(tree, source, stack);
  return tree;
}

/** A committed `.terraform/environment` would select a workspace. The ledger identifies a stack by its line's workspace, so only the line may set it. */
function dropWorkspaceChoice(tree: SourceTree, source: string, { root, environment, destroys }: Stack): void {
  const file = tree.files.get(resolvePath(tree, '.', `${root.path}/.terraform/environment`) ?? '');
  if (file === undefined) return;
  rmSync(join(source, file.path));
  if (
    destroys ||
    root.stack ||
    environment['TF_WORKSPACE'] ||
    ['', 'default'].includes(new TextDecoder().decode(file.body).trim())
  )
    return;
  throw new ToolFailed({
    cause: 'source-unusable',
    message: `${file.path} is committed and selects a workspace. Set \`workspace\` on the line, or remove the file.`,
  });
}

/** After `init`: a downloaded module may read the root's files through `path.root`. @throws ToolFailed `source-unusable` */
export function checkFetchedModules(tree: SourceTree, root: string, stack: Stack): void {
  if (tree.gaps.size === 0) return;
  const texts = globSync('.terraform/modules/**/*.{tf,tofu}', { cwd: root }).map((file) =>
    withoutComments(optionalText(join(root, file))),
  );
  const reads = texts.flatMap((text) => text.match(/\b\w*file\w*\(\s*(?:"\$\{)?path\.(?:root|cwd)\b.*/g) ?? []);
  if (reads.length > 0) rejectGaps(analyzeUsage(tree, stack, reads.join('\n')).gaps);
}

function rejectGaps([gap, ...others]: Iterable<Gap>): void {
  if (gap === undefined) return;
  const more =
    others.length === 0
      ? ''
      : ` It also uses ${others.length} more unavailable ${others.length === 1 ? 'path' : 'paths'}.`;
  throw new ToolFailed({ cause: 'source-unusable', message: `${gapMessage(gap)}${more}` });
}

const gapMessage = ({ path, reason }: Gap): string =>
  `The stack uses ${path.slice(0, 500)}, which is ${reason.slice(0, 1000)}`.replace(/\p{Cc}/gu, '?');

/** Adds an explanation to a failure if the tool output shows that the tool hit an unavailable path that static analysis missed. */
export function withGapNamed(error: unknown, { gaps }: SourceTree, output: string): unknown {
  if (
    !(error instanceof ToolFailed) ||
    !/too\s+many\s+(?:levels\s+of\s+symbolic\s+)?links|ELOOP|failed to stat/i.test(output)
  )
    return error;
  const all = [...gaps.values()];
  const gap =
    all.find(({ path }) => output.includes(path)) ?? all.find(({ path }) => output.includes(posix.basename(path)));
  return gap === undefined
    ? error
    : new ToolFailed({ ...error.failure, message: `${error.message} ${gapMessage(gap)}` });
}
