/** Installations that seem to have a fault, to show that the oracles notice it. */
import type { Host, OpenHost, Watcher } from './hosts/host.ts';
import { openInstallation } from './hosts/installation.ts';

export const faulty =
  (watch: (watcher: Watcher) => Partial<Watcher>, change = (_: Required<Host>): Partial<Host> => ({})): OpenHost =>
  async (repositories, watcher) => {
    const host = await openInstallation(repositories, { ...watcher, ...watch(watcher) });
    return { ...host, ...change(host as Required<Host>) };
  };

export const faultyHost = (change: (host: Required<Host>) => Partial<Host>): OpenHost => faulty(() => ({}), change);
