/** With the review role, a command works on its own copy of what that role reads. */
import type { Step } from '../../../../../shared/errors/advice.ts';
import { asReviewRole, readProductionItems } from '../../../../../shared/platform/postgres/roles/review.ts';
import { createDatabase } from '../../../../../shared/platform/sqlite/database.ts';
import { sqliteTable } from '../../../../../shared/platform/sqlite/table.ts';
import { always, type Item, type Table } from '../../../../../shared/ports/table.ts';
import { assertNotMoved } from '../../../../../shared/store/moves/move-mark.ts';
import { stateAccessIn } from '../../../checkout/state-variables.ts';
import type { Context } from '../../../model/context.ts';
import { identifyRepository } from '../identity/identify.ts';
import type { StoredRepository } from '../state/local-storage.ts';

export const narrowReviewRoleStep: Step = {
  verb: 'state-init',
  first: 'take away its memberships and its SUPERUSER or CREATEROLE',
  how: 'as the administrator',
};

export async function fillTable(table: Table, items: readonly Item[]): Promise<void> {
  await Promise.all(items.map(({ pk, sk, ...put }) => table.write({ pk, sk }, { put }, always)));
}

/** Reads production's items, and finds the repository in them. @throws LockkeeperError STATE_DATABASE, STORE_UNREACHABLE, STATE_IDENTITY, STATE_MOVED */
export async function readCopy(
  url: string,
  context: Context,
): Promise<StoredRepository & { readonly copy: readonly Item[] }> {
  // Refuses variables that contradict each other.
  stateAccessIn(context.environment);
  const copy = await asReviewRole(url, readProductionItems, (reason) =>
    context.reporter.note(`${reason} Waiting for it.`),
  );
  const memory = createDatabase(':memory:');
  try {
    const table = sqliteTable(memory);
    await fillTable(table, copy);
    const { id, is } = await identifyRepository([table], context);
    await assertNotMoved(table, id);
    return { id, copy, ...(is === 'new' && { warning: noState }) };
  } finally {
    memory.close();
  }
}

const noState = {
  code: 'STATE_MISSING',
  message: 'This database has no state of this repository. That is expected only before its first apply.',
  hint: 'Check that the secret names the right database. If the repository was renamed, set LOCKKEEPER_STATE_REPOSITORY to its old address.',
} as const;
