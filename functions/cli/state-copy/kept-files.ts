import { teardownPrefix } from '../../../shared/iac/jobs/stored-object.ts';
import { describeEntry } from '../../../shared/model/kinds/entry-kinds.ts';
import type { StoredScope } from './read-scopes.ts';
import { partFor, type Route } from './transfer.ts';

/** Copies the files that `destroy` commands run on. Each has its own key, which the ledger carries. Safe to repeat. */
export async function copyKeptFiles(route: Route, { at, part, ledger }: StoredScope): Promise<void> {
  const keys = new Set(ledger.flatMap(({ entries }) => entries).flatMap((entry) => describeEntry(entry).objects ?? []));
  for (const key of keys) {
    // A pull request can write any name into a preview's ledger.
    const isKept = key.startsWith(teardownPrefix) && /^[\w/-]+$/.test(key);
    const stored = isKept ? await part.store.objects.get(key) : undefined;
    if (stored) await partFor(route, part, at.environment).store.objects.put(key, stored.body, { ifAbsent: true });
  }
}
