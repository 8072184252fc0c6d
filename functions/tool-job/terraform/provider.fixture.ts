import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';

export const platform = `${process.platform}_${process.arch === 'x64' ? 'amd64' : process.arch}`;

/** A small program that starts the real provider, after the shell code `before`. */
export const launcherOf = (provider: string, before = ''): Buffer =>
  Buffer.from(
    `#!/bin/sh\n${before}\nexec ${process.env['PROVIDER_MIRROR']}/${provider}/*/*/terraform-provider-archive*\n`,
  );

/** Writes a zip of that program into the mirror `packed`. */
export function publishProvider(folder: string, provider: string, before = ''): Uint8Array {
  const zip = zipSync({ 'terraform-provider-archive': [launcherOf(provider, before), { os: 3, attrs: 0o755 << 16 }] });
  mkdirSync(join(folder, 'packed', provider), { recursive: true });
  writeFileSync(join(folder, 'packed', provider, `terraform-provider-archive_2.0.0_${platform}.zip`), zip);
  return zip;
}

export const macLockFile = (provider: string, zh: string): string =>
  `provider "${provider}" {\n version = "2.0.0"\n hashes = ["h1:${createHash('sha256').update('darwin').digest('base64')}", "zh:${zh}"]\n}\n`;
