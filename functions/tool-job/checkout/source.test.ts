import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { packedFiles, type TarFile } from '../../../shared/iac/checkout/tar-file.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import { pathInSource, unpackSource } from './source.ts';

let outside: string;
let folder: string;

beforeEach(() => {
  outside = mkdtempSync(join(tmpdir(), 'lockkeeper-source-'));
  folder = join(outside, 'source');
  onTestFinished(() => rmSync(outside, { recursive: true, force: true }));
});

const file = (path: string, text = 'text', more: Partial<TarFile> = {}): TarFile => ({
  path,
  body: Buffer.from(text),
  ...more,
});
const link = (path: string, to: string): TarFile => ({ path, body: Buffer.alloc(0), link: to });

function refused(unpack: () => unknown): string {
  try {
    unpack();
  } catch (error) {
    if (error instanceof ToolFailed && error.failure.cause === 'source-unusable') return error.message;
    throw error;
  }
  return expect.fail('it was taken');
}

/** Edits the archive's headers and recomputes their checksums. */
function forged(packed: Uint8Array, change: (header: Buffer) => void): Buffer {
  const tar = gunzipSync(packed);
  const header = tar.subarray(0, 512);
  change(header);
  header.write('        ', 148, 'latin1');
  header.write(
    `${header
      .reduce((sum, byte) => sum + byte, 0)
      .toString(8)
      .padStart(6, '0')}\0 `,
    148,
    'latin1',
  );
  return gzipSync(tar);
}

describe('unpackSource', () => {
  it('strips the top folder and sets checkout modes', () => {
    unpackSource(
      packedFiles([
        file('a.tf', 'one'),
        file('modules/net/main.tf', 'two'),
        file('run.sh', '#!', { executable: true }),
      ]),
      folder,
    );
    expect(readFileSync(join(folder, 'a.tf'), 'utf8')).toBe('one');
    expect(readFileSync(join(folder, 'modules/net/main.tf'), 'utf8')).toBe('two');
    expect(statSync(folder).mode & 0o777).toBe(0o755);
    expect([statSync(join(folder, 'a.tf')), statSync(join(folder, 'run.sh'))].map(({ mode }) => mode & 0o777)).toEqual([
      0o644, 0o755,
    ]);
  });

  it('supports long names and internal links', () => {
    const deep = `${'folder/'.repeat(40)}main.tf`;
    unpackSource(
      packedFiles([
        file(deep, 'deep'),
        link('short', deep),
        link('dir', 'folder/folder'),
        link(`${'l'.repeat(120)}`, deep),
      ]),
      folder,
    );
    expect(readFileSync(join(folder, 'short'), 'utf8')).toBe('deep');
    expect(readlinkSync(join(folder, 'dir'))).toBe('folder/folder');
    expect(readFileSync(join(folder, 'l'.repeat(120)), 'utf8')).toBe('deep');
  });

  it('keeps a dangling link, as a checkout does', () => {
    unpackSource(packedFiles([file('a'), link('gone', 'sub/module')]), folder);
    expect(readlinkSync(join(folder, 'gone'))).toBe('sub/module');
  });

  it.each([
    ['out of it', [link('a', '../../etc')]],
    ['to an absolute path', [link('a', '/etc/passwd')]],
    ['out of it through another', [file('s/x'), link('p/q/d', '../../s'), link('p/q/e', 'd/../../..')]],
    ['out of it by the depth of another', [file('s/x'), file('y'), link('p/q/d', '../../s'), link('p/q/e', 'd/../..')]],
  ])('records a gap for a link that leads %s [SEC-47]', (_, files) => {
    const path = files.at(-1)?.path ?? '';
    expect(unpackSource(packedFiles(files), folder).gaps.get(path)?.reason).toContain('leads out');
    expect(existsSync(join(folder, path))).toBe(false);
  });

  it.each(['../evil', 'a/../../evil', '.git/config'])('rejects a path outside the working tree: %s', (path) => {
    expect(refused(() => unpackSource(packedFiles([file(path)]), folder))).toContain('outside');
    expect(statSync(join(outside, 'evil'), { throwIfNoEntry: false })).toBeUndefined();
  });

  it('rejects an absolute path', () => {
    expect(
      refused(() =>
        unpackSource(
          forged(packedFiles([file('a')]), (header) => header.write('/source/a', 0, 'latin1')),
          folder,
        ),
      ),
    ).toContain('outside');
  });

  it('rejects a duplicate path', () => {
    expect(refused(() => unpackSource(packedFiles([file('a', 'one'), file('a', 'two')]), folder))).toContain(
      'cannot be unpacked',
    );
    expect(refused(() => unpackSource(packedFiles([file('a'), link('a', 'b'), file('b')]), folder))).toContain(
      'duplicate path',
    );
  });

  it('never writes through a link', () => {
    unpackSource(packedFiles([file('real/x', 'real'), link('dir', 'real'), file('other', 'o')]), folder);
    expect(
      refused(() =>
        unpackSource(packedFiles([link('dir', 'real'), file('dir/x', 'through')]), join(outside, 'second')),
      ),
    ).toContain('duplicate path');
  });

  it.each([
    ['a device', (header: Buffer) => header.write('3', 156, 'latin1')],
    ['a hard link', (header: Buffer) => header.write('1', 156, 'latin1')],
    ['a non-numeric size', (header: Buffer) => header.write('zz', 124, 'latin1')],
    ['a size beyond the end', (header: Buffer) => header.write('00000777777\0', 124, 'latin1')],
  ])('rejects %s', (_, change) => {
    refused(() => unpackSource(forged(packedFiles([file('a')]), change), folder));
  });

  it('rejects a damaged or truncated archive without quoting its names', () => {
    const packed = packedFiles([file('CANARY.tf', 'x'.repeat(2000))]);
    const tar = gunzipSync(packed);
    const broken = Buffer.from(tar);
    broken[0] = 0x2f;
    for (const bytes of [
      Buffer.from('no tar'),
      gzipSync(tar.subarray(0, 700)),
      gzipSync(tar.subarray(0, 512 + 2048)),
      gzipSync(broken),
    ]) {
      expect(refused(() => unpackSource(bytes, folder))).not.toContain('CANARY');
      rmSync(folder, { recursive: true, force: true });
    }
  });
});

describe('pathInSource', () => {
  it('follows links within the checkout', () => {
    unpackSource(packedFiles([file('infra/main.tf'), file('vars/eu.tfvars'), link('live', 'infra')]), folder);
    const root = pathInSource(folder, folder, 'live', 'folder');
    expect(root.endsWith('/source/infra')).toBe(true);
    expect(pathInSource(folder, root, '../vars/eu.tfvars', 'file').endsWith('/source/vars/eu.tfvars')).toBe(true);
    expect(pathInSource(folder, folder, '.', 'folder').endsWith('/source')).toBe(true);
  });

  it('rejects a path that is missing, of the wrong type or outside the checkout', () => {
    unpackSource(packedFiles([file('infra/main.tf')]), folder);
    symlinkSync('/etc', join(folder, 'etc'));
    for (const [path, is] of [
      ['gone', 'folder'],
      ['infra/main.tf', 'folder'],
      ['infra', 'file'],
      ['..', 'folder'],
      ['/etc', 'folder'],
      ['etc', 'folder'],
      ['etc/passwd', 'file'],
    ] as const) {
      refused(() => pathInSource(folder, folder, path, is));
    }
  });
});
