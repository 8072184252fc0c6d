import type { Entry } from '../../../model/ledger/entry.ts';
import type { Run } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { isNamedAfter } from '../../inspect/ownership/owner-mark.ts';
import type { CommandDatabase } from './new-database.ts';

/** A database that is named after this preview, but that its state did not create, as in a fresh clone with a local state. */
export function findAdoptedPreview(run: Run, databases: readonly CommandDatabase[]): Pick<Entry, 'label'> | undefined {
  if (run.scope === mainScope || (run.pullRequest === undefined && run.environment !== 'preview')) return undefined;
  return databases
    .filter(({ isUsed, isPlanned, result }) => isUsed && !isPlanned && result?.notes?.['uses'] === undefined)
    .flatMap(({ entries, result }) =>
      // A plan has no entry yet for a database that the apply will adopt.
      entries.every(({ createdBy }) => createdBy === 'adopted') ? (result?.changes ?? []) : [],
    )
    .find(({ key }) => isNamedAfter(key, run));
}
