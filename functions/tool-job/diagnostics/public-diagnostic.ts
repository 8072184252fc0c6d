import { isAbsolute, join, normalize } from 'node:path';
import type { Diagnostic } from '../../../shared/model/iac/tool-work.ts';
import type { ToolLog } from './tool-log.ts';

/**
 * Makes a diagnostic fit for a comment: its file is relative to the repository instead of the root, and nothing in it holds a known secret.
 *
 * @param root the root's folder in the repository.
 */
export function publicDiagnostic(
  { file, line, address, ...rest }: Diagnostic,
  root: string,
  { mask }: Pick<ToolLog, 'mask'>,
): Diagnostic {
  const path = file === undefined ? undefined : inRepository(file, root);
  return {
    ...rest,
    ...(address === undefined ? {} : { address: mask(address) }),
    ...(path === undefined ? {} : { file: mask(path), ...(line ? { line } : {}) }),
  };
}

/** Returns the repository-relative path, or undefined for the job's own files and pseudo-files such as `<value for var.size>`. */
function inRepository(file: string, root: string): string | undefined {
  if (file.length > 1000 || /[<\p{Cc}]/u.test(file)) return undefined;
  // Var files are passed by their absolute path in the job's checkout.
  const path = isAbsolute(file) ? /\/lockkeeper-tool[^/]*\/source\/(.+)$/.exec(normalize(file))?.[1] : join(root, file);
  return path?.startsWith('../') ? undefined : path;
}
