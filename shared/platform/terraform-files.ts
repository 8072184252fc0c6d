import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Declarations, declarationsIn, isConfigurationFile } from '../iac/terraform/declarations.ts';

/** The text of a regular file; empty if there is none. */
export const optionalText = (file: string): string => (statSync(file, { throwIfNoEntry: false })?.isFile() ? readFileSync(file, 'utf8') : '');

/** Reads the root module in `folder`. Only OpenTofu reads `.tofu` files, and each hides the `.tf` file of the same name. */
export function readDeclarations(folder: string, tool: string): Declarations {
  const names = readdirSync(folder).filter(isConfigurationFile);
  const isRead = (name: string): boolean =>
    /\.tofu(?:\.json)?$/.test(name) ? tool === 'tofu' : tool !== 'tofu' || !names.includes(name.replace(/\.tf(\.json)?$/, '.tofu$1'));
  return declarationsIn(Object.fromEntries(names.filter(isRead).map((name) => [name, optionalText(join(folder, name))])));
}
