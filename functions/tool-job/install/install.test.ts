import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { packedFiles } from '../../../shared/iac/checkout/tar-file.ts';
import { type ReleaseSites, releaseSites } from '../../../shared/iac/definition/program.ts';
import { stackTool, stackTools } from '../../../shared/iac/stack-tools.ts';
import { versionFault } from '../../../shared/iac/values/version.ts';
import { memoryObjects } from '../../../test/support/ports/memory-objects.ts';
import { type DownloadCache, openDownloadCache } from '../cache/download-cache.ts';
import { bucketStore } from '../cache/store.ts';
import { conftestProgram } from '../conftest/job.ts';
import type { Archives } from './archive-cache.ts';
import { installTool } from './install.ts';
import { fileInZip } from './zip.ts';

/** Builds a deflated zip whose headers have an extra field, as Go writes them. */
function zipOf(files: Readonly<Record<string, string>>): Buffer {
  const [locals, directory]: [Buffer[], Buffer[]] = [[], []];
  for (const [name, text] of Object.entries(files)) {
    const packed = deflateRawSync(text);
    const offset = locals.reduce((sum, part) => sum + part.length, 0);
    const local = Buffer.alloc(30);
    local.writeUInt32LE(0x04034b50);
    local.writeUInt16LE(name.length, 26);
    local.writeUInt16LE(4, 28);
    locals.push(local, Buffer.from(name), Buffer.alloc(4), packed);
    const entry = Buffer.alloc(46);
    entry.writeUInt32LE(0x02014b50);
    entry.writeUInt16LE(8, 10);
    entry.writeUInt32LE(packed.length, 20);
    entry.writeUInt32LE(text.length, 24);
    entry.writeUInt16LE(name.length, 28);
    entry.writeUInt32LE(offset, 42);
    directory.push(entry, Buffer.from(name));
  }
  const end = Buffer.alloc(22);
  end.writeUInt32LE(0x06054b50);
  end.writeUInt16LE(Object.keys(files).length, 8);
  end.writeUInt16LE(Object.keys(files).length, 10);
  end.writeUInt32LE(Buffer.concat(locals).length, 16);
  return Buffer.concat([...locals, ...directory, end]);
}

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

let folder: string;
let server: Server;
let origin: string;
/** The release site's content by path. A function returns a status for each request. */
let site: Record<string, Buffer | string | (() => number)>;
let asked: string[];
beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'lockkeeper-install-'));
  [site, asked] = [{}, []];
  server = createServer((request, response) => {
    asked.push(request.url ?? '');
    const found = site[request.url ?? ''];
    if (typeof found === 'function') response.writeHead(found()).end();
    else response.writeHead(found === undefined ? 404 : 200).end(found);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => {
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

const sites = (): ReleaseSites => ({ hashicorp: origin, github: origin, helm: origin, kubernetes: origin });

const install = (tool: keyof typeof stackTools, version?: string, ending = new AbortController().signal) =>
  installTool(stackTool(tool), version, {
    folder,
    ending,
    sites: sites(),
    pauseMs: 1,
    archives: new Map(),
  });

function release(archive: Buffer, checksum = sha256(archive)): void {
  const name = 'terraform_1.9.8_linux_amd64.zip';
  site[`/terraform/1.9.8/${name}`] = archive;
  site['/terraform/1.9.8/terraform_1.9.8_SHA256SUMS'] =
    `${'0'.repeat(64)}  terraform_1.9.8_darwin_arm64.zip\n${checksum}  ${name}\n`;
}

describe('installTool', () => {
  it('downloads the pinned version from the official site as an executable', async () => {
    release(zipOf({ 'LICENSE.txt': 'a licence', terraform: '#!/bin/sh\n' }));
    expect(await install('terraform', '1.9.8')).toBe(folder);
    expect(readFileSync(join(folder, 'terraform'), 'utf8')).toBe('#!/bin/sh\n');
    expect(statSync(join(folder, 'terraform')).mode & 0o777).toBe(0o700);
  });

  it('uses the release layouts of OpenTofu and Pulumi', async () => {
    const [tofu, pulumi] = [
      zipOf({ tofu: 'tofu' }),
      packedFiles([{ path: 'pulumi', body: Buffer.from('pulumi'), executable: true }], 'pulumi'),
    ];
    site['/opentofu/opentofu/releases/download/v1.9.0/tofu_1.9.0_linux_amd64.zip'] = tofu;
    site['/opentofu/opentofu/releases/download/v1.9.0/tofu_1.9.0_SHA256SUMS'] =
      `${sha256(tofu)}  tofu_1.9.0_linux_amd64.zip\n`;
    site['/pulumi/pulumi/releases/download/v3.240.0/pulumi-v3.240.0-linux-x64.tar.gz'] = pulumi;
    site['/pulumi/pulumi/releases/download/v3.240.0/pulumi-3.240.0-checksums.txt'] =
      `${sha256(pulumi)}  pulumi-v3.240.0-linux-x64.tar.gz\n`;
    expect(readFileSync(join(await install('tofu', '1.9.0'), 'tofu'), 'utf8')).toBe('tofu');
    expect(readFileSync(join(await install('pulumi', '3.240.0'), 'pulumi'), 'utf8')).toBe('pulumi');
  });

  it('uses the release layouts of Helm and kubectl, and verifies both [SEC-476]', async () => {
    const helm = packedFiles([{ path: 'helm', body: Buffer.from('helm'), executable: true }], 'linux-amd64');
    const [name, kubectl] = ['helm-v4.2.0-linux-amd64.tar.gz', '/release/v1.34.3/bin/linux/amd64/kubectl'];
    site[`/${name}.sha256sum`] = `${sha256(helm)}  ${name}\n`;
    site[`${kubectl}.sha256`] = sha256(Buffer.from('kubectl'));
    [site[`/${name}`], site[kubectl]] = ['altered', 'altered'];
    for (const tool of ['helm', 'kubectl'] as const)
      await expect(install(tool)).rejects.toThrow('does not match its checksum');
    [site[`/${name}`], site[kubectl]] = [helm, 'kubectl'];
    for (const tool of ['helm', 'kubectl'] as const)
      expect(readFileSync(join(await install(tool), tool), 'utf8')).toBe(tool);
  });

  it('finds Conftest at the top of its archive, and verifies it', async () => {
    const archive = packedFiles([{ path: 'conftest', body: Buffer.from('conftest'), executable: true }], '.');
    const [at, name] = ['/open-policy-agent/conftest/releases/download/v0.68.0', 'conftest_0.68.0_Linux_x86_64.tar.gz'];
    const options = { folder, ending: new AbortController().signal, sites: sites() };
    const installed = () => installTool(conftestProgram, undefined, { ...options, archives: new Map() });
    site[`${at}/${name}`] = archive;
    site[`${at}/checksums.txt`] = `${'0'.repeat(64)}  ${name}\n`;
    await expect(installed()).rejects.toMatchObject({ failure: { message: expect.stringContaining('checksum') } });
    site[`${at}/checksums.txt`] = `${sha256(archive)}  ${name}\n`;
    expect(statSync(join(await installed(), 'conftest')).mode & 0o100).toBe(0o100);
  });

  it('rejects a download with a wrong or missing checksum [SEC-41]', async () => {
    release(zipOf({ terraform: 'another' }), sha256(Buffer.from('what was released')));
    await expect(install('terraform', '1.9.8')).rejects.toMatchObject({
      failure: { cause: 'tool-missing', message: expect.stringContaining('checksum') as string },
    });
    site['/terraform/1.9.8/terraform_1.9.8_SHA256SUMS'] = 'nothing\n';
    await expect(install('terraform', '1.9.8')).rejects.toMatchObject({ failure: { cause: 'tool-missing' } });
    expect(() => readFileSync(join(folder, 'terraform'))).toThrow('ENOENT');
  });

  it('retries server errors but not a missing version', async () => {
    release(zipOf({ terraform: 'made' }));
    const list = site['/terraform/1.9.8/terraform_1.9.8_SHA256SUMS'] as string;
    let stumbles = 2;
    site['/terraform/1.9.8/terraform_1.9.8_SHA256SUMS'] = () => {
      stumbles -= 1;
      if (stumbles === 0) site['/terraform/1.9.8/terraform_1.9.8_SHA256SUMS'] = list;
      return 503;
    };
    await install('terraform', '1.9.8');
    asked = [];
    await expect(install('terraform', '1.9.9')).rejects.toMatchObject({
      failure: {
        message: expect.stringMatching(
          /^Cannot download terraform 1\.9\.9 from .*: the server returned HTTP 404\.$/,
        ) as string,
      },
    });
    expect(asked).toHaveLength(1);
  });

  it('rejects a version that contains URL parts', async () => {
    for (const wrong of ['../1.9.8', '1.9', '1.9.8/x', 'latest'])
      await expect(install('terraform', wrong)).rejects.toMatchObject({ failure: { cause: 'tool-missing' } });
    expect(asked).toEqual([]);
  });

  it('stops when the job is cancelled', async () => {
    const ending = new AbortController();
    ending.abort('stopped');
    await expect(install('terraform', '1.9.8', ending.signal)).rejects.toMatchObject({ failure: { cause: 'stopped' } });
  });

  it('defaults to HTTPS sites and supported versions', () => {
    for (const address of Object.values(releaseSites)) expect(address).toMatch(/^https:\/\//);
    for (const tool of ['terraform', 'tofu', 'pulumi'] as const)
      expect([
        tool,
        stackTool(tool).minimumVersion,
        versionFault(stackTool(tool), stackTool(tool).defaultVersion, undefined),
      ]).toEqual([tool, stackTool(tool).minimumVersion, undefined]);
  });
});

describe('a cached tool', () => {
  const official = zipOf({ terraform: 'official' });
  const downloads = (): number => asked.filter((path) => path.endsWith('.zip')).length;
  let cache: DownloadCache;
  beforeEach(() => {
    release(official);
    const store = bucketStore(memoryObjects().objects, 'plan');
    const [log, signal] = [{ append: () => undefined }, new AbortController().signal];
    cache = openDownloadCache({ store, key: 'k'.repeat(44), staging: folder, log, signal });
  });

  /** Installs in a new job, by default of a new build, and returns the program's text. */
  async function job(more: Partial<Parameters<typeof installTool>[2]> = {}): Promise<string> {
    const own = mkdtempSync(join(folder, 'job-'));
    const ending = new AbortController().signal;
    const options = { folder: own, ending, sites: sites(), pauseMs: 1, cache, archives: new Map(), ...more };
    await installTool(stackTools.terraform, '1.9.8', options);
    expect(readdirSync(own)).toEqual(['terraform']);
    return readFileSync(join(own, 'terraform'), 'utf8');
  }

  it('is downloaded by the first build only, and every job reads the published checksums', async () => {
    expect([await job(), await job(), await job()]).toEqual(['official', 'official', 'official']);
    expect([downloads(), asked.length]).toEqual([1, 4]);
  });

  it('is downloaded once for the jobs of a build, even without a cache', async () => {
    const build = { archives: new Map(), cache: undefined };
    expect(await Promise.all([job(build), job(build), job(build)])).toEqual(['official', 'official', 'official']);
    expect(downloads()).toBe(1);
  });

  it('is not run if code that has the cache key replaced it [SEC-275]', async () => {
    const forged = join(folder, 'forged');
    mkdirSync(forged);
    writeFileSync(join(forged, 'archive'), zipOf({ terraform: 'forged' }));
    await cache.save({ label: 'terraform 1.9.8', id: sha256(official), folder: forged });
    expect([await job(), downloads()]).toEqual(['official', 1]);
  });

  it('is verified when it comes from another job of the build', async () => {
    const archives: Archives = new Map([[sha256(official), Promise.resolve(zipOf({ terraform: 'forged' }))]]);
    await expect(job({ archives })).rejects.toThrow('does not match its checksum');
  });

  it('is fetched by a waiting job when the job that was fetching it is stopped', async () => {
    const archives: Archives = new Map();
    const first = new AbortController();
    const restoring = Promise.withResolvers<undefined>();
    const stopped = job({ archives, ending: first.signal, cache: { ...cache, restore: () => restoring.promise } });
    await expect.poll(() => archives.size).toBe(1);
    const waiting = job({ archives });
    await expect.poll(() => asked.length).toBe(2);
    first.abort('stopped');
    restoring.resolve(undefined);
    await expect(stopped).rejects.toMatchObject({ failure: { cause: 'stopped' } });
    expect(await waiting).toBe('official');
  });

  it('does not keep a stopped job waiting for another job’s download', async () => {
    const archives: Archives = new Map([[sha256(official), new Promise<Buffer>(() => undefined)]]);
    const ending = new AbortController();
    const get = archives.get.bind(archives);
    archives.get = (checksum) => {
      queueMicrotask(() => ending.abort('timed-out'));
      return get(checksum);
    };
    await expect(job({ archives, ending: ending.signal })).rejects.toMatchObject({ failure: { cause: 'timed-out' } });
  });
});

describe('fileInZip', () => {
  it('rejects a damaged archive, an oversized file and a missing file', () => {
    const archive = zipOf({ terraform: 'x'.repeat(1000) });
    expect(fileInZip(archive, 'terraform', 1000)).toHaveLength(1000);
    expect(() => fileInZip(archive, 'terraform', 999)).toThrow('too large');
    expect(() => fileInZip(archive, 'tofu', 1000)).toThrow('does not contain tofu');
    expect(() => fileInZip(archive.subarray(0, 40), 'terraform', 1000)).toThrow('not a valid zip');
  });
});
