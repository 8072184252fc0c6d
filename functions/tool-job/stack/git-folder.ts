import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runsPrograms, type Usage } from '../../../shared/iac/file-search/file-search.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';

const supportedCommands =
  /\bgit (?:-C \S+ )?rev-parse (?:--show-(?:toplevel|prefix|cdup)|(?:--verify |--short(?:=\d+)? )*HEAD(?![:^~@]))|\bget_(?:path_(?:to|from)_)?repo_root\(/g;
const needsHistory =
  /\bgit (?:-C \S+ |--no-pager )*(?:rev-parse|rev-list|describe|log|show|diff|status|branch|tag|symbolic-ref|ls-files|ls-tree|archive|remote|config (?:--get )?remote)\b/;
const readsGitFolder = /\b(?:file\w*|readFile\w*|open)\((?:[^()\n]*[ /])?\.git\/|\bdata git_(?:repository|commit)\b/;

/**
 * Jobs have no git history. If a stack only runs git to get the commit or the repository root, this creates a minimal `.git`. Other git
 * commands are rejected, because scripts often turn a failed command into an empty value.
 * @throws ToolFailed `source-unusable`
 */
export function provideGit(source: string, commit: string | undefined, { texts }: Usage): void {
  let usesGit = false;
  for (const [path, text] of texts) {
    // Argument lists are read like command lines.
    const flat = text.replace(/,\s+/g, ' ').replace(/["',[\] \t]+/g, ' ');
    const rest = flat.replace(supportedCommands, '');
    usesGit ||= rest !== flat;
    // Commands in other configuration run elsewhere, such as in user data; those after a clone are about another repository.
    const runsHere =
      (!/\.(?:tf|tofu|tfvars|hcl|json|ya?ml)$/.test(path) || runsPrograms.test(text)) &&
      !/\bgit (?:clone|init)\b/.test(rest);
    if (readsGitFolder.test(rest) || (runsHere && needsHistory.test(rest)))
      throw new ToolFailed({
        cause: 'source-unusable',
        message: `${path} reads the git repository (.git), but a job has no git history, branches or index. Pass the value as a variable instead.`,
      });
  }
  if (usesGit && commit !== undefined) writeRepository(source, commit);
}

/** Terragrunt's `get_repo_root()` and its relatives ask git for the top folder. */
export function provideRepository(source: string): void {
  if (!existsSync(join(source, '.git'))) writeRepository(source, 'ref: refs/heads/main');
}

/** The least that git accepts as a repository. */
function writeRepository(source: string, head: string): void {
  for (const folder of ['objects', 'refs']) mkdirSync(join(source, '.git', folder), { recursive: true });
  writeFileSync(join(source, '.git', 'HEAD'), `${head}\n`);
}
