import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';

/** Starts the browser that `CHROMIUM` names, or `chromium` from the PATH, without background networking. */
export function launchBrowser(): Promise<Browser> {
  const onPath = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'chromium'));
  const executablePath = process.env['CHROMIUM'] || onPath.find(existsSync);
  if (!executablePath)
    throw new Error('Chromium was not found. Run .ci/tools, or set CHROMIUM to the path of Chromium or Chrome.');
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--no-first-run',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
  ];
  return chromium.launch({
    executablePath,
    args: [...args, '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost'],
    timeout: 0,
  });
}
