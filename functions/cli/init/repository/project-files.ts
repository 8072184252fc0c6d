import { statSync } from 'node:fs';
import { join } from 'node:path';
import type { ProjectFile, Repository } from '../../../../shared/iac/definition/detection.ts';
import { decodeText, encodingOf } from '../../../../shared/input/decode.ts';
import { formatSize, maxBytes, readFileUpTo } from '../../../../shared/input/limits.ts';

export function readProjectFile(path: string, limit: number = maxBytes.projectFile): ProjectFile {
  let bytes: Buffer;
  try {
    if (!statSync(path).isFile()) return undefined;
    bytes = readFileUpTo(path, limit);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? undefined : { fault: `cannot be opened (${code})` };
  }
  if (bytes.length > limit) return { fault: `is larger than ${formatSize(limit)}` };
  const text = decodeText(bytes)?.replace(/\r\n?/g, '\n');
  if (text !== undefined) return { text };
  const isEightBit = encodingOf(bytes) === 'utf-8' && !bytes.includes(0);
  return {
    fault: 'is not UTF-8 or UTF-16 text',
    ...(isEightBit && { ascii: new TextDecoder().decode(bytes).replace(/\r\n?/g, '\n') }),
  };
}

/** Reads the files in which `init` looks for names. */
export interface ProjectScan extends Pick<Repository, 'read'> {
  notes(): string[];
}

/** The names are ASCII, so a file in an encoding such as Latin-1 is still searched. */
export function scanProject(folder: string): ProjectScan {
  const notes = new Set<string>();
  return {
    read(...path) {
      const file = readProjectFile(join(folder, ...path));
      if (file === undefined || 'text' in file) return file?.text;
      const consequence = file.ascii === undefined ? 'it was not read' : 'only its ASCII characters were read';
      notes.add(`${join(...path)} ${file.fault}, so ${consequence}. Check that the plan lacks nothing from it.`);
      return file.ascii ?? '';
    },
    notes: () => [...notes],
  };
}
