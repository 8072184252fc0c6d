import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { LockkeeperError } from '../../../errors/error.ts';
import { formatSize, maxBytes } from '../../../input/limits.ts';
import { readFileUpTo } from '../../../input/read-limited.ts';
import { type Declarations, declarationsIn, isConfigurationFile } from './declarations.ts';

/**
 * The text of a regular file; empty if there is none. The tool reads the same file and refuses a wrong encoding itself.
 * @throws LockkeeperError SOURCE_UNUSABLE above the size limit.
 */
export function optionalText(file: string): string {
  if (!statSync(file, { throwIfNoEntry: false })?.isFile()) return '';
  const bytes = readFileUpTo(file, maxBytes.stackFile);
  if (bytes.length <= maxBytes.stackFile) return new TextDecoder().decode(bytes);
  throw new LockkeeperError({
    code: 'SOURCE_UNUSABLE',
    message: `${basename(file)} is larger than ${formatSize(maxBytes.stackFile)}.`,
    hint: 'Split the file.',
  });
}

/** Reads the root module in `folder`. */
export const readDeclarations = (folder: string, tool: string): Declarations =>
  declarationsIn(readModuleFiles(folder, tool));

/** A module's texts by file name. Only OpenTofu reads `.tofu` files, and each hides the `.tf` file of the same name. */
export function readModuleFiles(folder: string, tool: string): Record<string, string> {
  const names = readdirSync(folder).filter(isConfigurationFile);
  const isRead = (name: string): boolean =>
    /\.tofu(?:\.json)?$/.test(name)
      ? tool === 'tofu'
      : tool !== 'tofu' || !names.includes(name.replace(/\.tf(\.json)?$/, '.tofu$1'));
  return Object.fromEntries(names.filter(isRead).map((name) => [name, optionalText(join(folder, name))]));
}
