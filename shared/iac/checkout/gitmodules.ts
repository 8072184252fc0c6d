import type { TarFile } from './tar-file.ts';

export interface Submodule {
  readonly name: string;
  /** May contain a password: never put it in a message. */
  readonly url: string;
}

/** The submodules that `.gitmodules` declares, by path. Like git, it ignores a name or path with `..`. */
export function submodulesIn(files: readonly TarFile[]): Map<string, Submodule> {
  const text = new TextDecoder().decode(files.find(({ path }) => path === '.gitmodules')?.body);
  const found = new Map<string, Submodule>();
  for (const section of text.split(/^[ \t]*\[/m)) {
    const name = /^submodule\s+"(.*)"\]/i.exec(section)?.[1];
    const path = setting(section, 'path').replace(/\/$/, '');
    if (name === undefined || `${name}/${path}`.split('/').some((step) => ['', '.', '..'].includes(step))) continue;
    found.set(path, { name, url: setting(section, 'url') });
  }
  return found;
}

function setting(section: string, key: string): string {
  const [, value = ''] =
    [
      ...section.matchAll(
        new RegExp(`^[ \\t]*${key}[ \\t]*=((?:"(?:[^"\\\\\\n]|\\\\.)*"|\\\\.|[^"#;\\\\\\n])*)`, 'gim'),
      ),
    ].at(-1) ?? [];
  return value.trim().replace(/\\(.)|"/g, '$1');
}
