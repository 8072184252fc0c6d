import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Diagnostic } from '../../../shared/model/iac/tool-work.ts';
import type { StackContext } from '../stack/driver.ts';

/** `index.ts:3:9` (Node.js, Go, Java), `index.ts(3,9)` (tsc, .NET), `"main.py", line 3`, `Program.cs:line 3`, `Pulumi.yaml line 3`. */
const position =
  /(?<![\w./@-])([\w./@-]{1,500}\.(?:[cm]?[jt]sx?|py|go|cs|fs|vb|java|ya?ml|json))(?::\[?|\(|"?[,:]? ?line )(\d{1,7})/g;
const dependency = /(?:^|\/)(?:node_modules|site-packages|vendor)\//;

/** The innermost position in the repository's own code that an error names, relative to the project. Only a file that exists counts: the text may hold anything. */
export function sourcePosition(
  { source, root }: Pick<StackContext, 'source' | 'root'>,
  text: string,
): Pick<Diagnostic, 'file' | 'line'> {
  const named = [...text.matchAll(position)].map(([, file = '', line]) => ({
    path: resolve(root, file),
    line: Number(line),
  }));
  const innermostFirst = text.includes('most recent call last') ? named.toReversed() : named;
  const found = innermostFirst.find(
    ({ path }) => path.startsWith(`${source}/`) && !dependency.test(relative(source, path)) && existsSync(path),
  );
  return found ? { file: relative(root, found.path), line: found.line } : {};
}
