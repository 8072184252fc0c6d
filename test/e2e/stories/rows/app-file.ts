import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import type { Target } from '../row.ts';

/** An app that is one file, which holds its version. */
export const appFile = (file: string): Pick<Target, 'read' | 'tamper'> => ({
  read: async () => (existsSync(file) ? [{ id: file, version: readFileSync(file, 'utf8') }] : []),
  tamper: (version) => writeFile(file, version),
});
