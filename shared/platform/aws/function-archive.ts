/**
 * The package ships `dist/functions` as one compressed file, a tenth of the size, because the bundles repeat each
 * other's code. It holds Brotli-compressed JSON, which Node.js reads without a package.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';

/** The text of each file, by function and file name. */
export type FunctionFiles = Readonly<Record<string, Readonly<Record<string, string>>>>;

const archive = 'functions.json.br';

export function writeFunctionArchive(dist: string): void {
  const readEach = <T>(folder: string, read: (path: string) => T): Record<string, T> =>
    Object.fromEntries(readdirSync(folder).map((name) => [name, read(join(folder, name))]));
  const files = readEach(join(dist, 'functions'), (folder) => readEach(folder, (file) => readFileSync(file, 'utf8')));
  // The window of 16 MiB reaches back to the previous bundles.
  const params = { [constants.BROTLI_PARAM_QUALITY]: 4, [constants.BROTLI_PARAM_LGWIN]: 24 };
  writeFileSync(join(dist, archive), brotliCompressSync(JSON.stringify(files), { params }));
}

export const readFunctionArchive = (dist: string): FunctionFiles =>
  JSON.parse(brotliDecompressSync(readFileSync(join(dist, archive))).toString()) as FunctionFiles;
