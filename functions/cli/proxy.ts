import { proxySettings } from '../../shared/http/proxy-settings.ts';
import type { Context } from './model/context.ts';

/** Sends this process's `fetch` requests through the proxy that the environment names. @throws LockkeeperError USAGE for a bad address. */
export function followProxyVariables(environment: Context['environment'], note: (text: string) => void): void {
  const settings = proxySettings(environment);
  if (!settings) return;
  const http = process.getBuiltinModule('node:http');
  if (typeof http.setGlobalProxyFromEnv !== 'function') {
    note(`Node.js ${process.versions.node} may ignore HTTPS_PROXY: use 24.14 or newer.`);
    return;
  }
  // The AWS SDK reads a machine's credentials through the global agent. Those must never pass a proxy.
  const direct = http.globalAgent;
  http.setGlobalProxyFromEnv(settings);
  http.globalAgent = direct;
}
