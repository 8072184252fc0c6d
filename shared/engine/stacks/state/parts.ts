/** A tool job knows one root, so it reports a part that another root manages as drift. The engine knows the other roots. */

import { setPartsApart } from '../../../drift/format/set-apart.ts';
import type { StackPlan } from '../../../model/iac/tool-work.ts';
import { stackEntriesIn } from '../../../model/kinds/stack.ts';
import { ledgerLineOf } from '../../../model/ledger/codec.ts';
import type { Table } from '../../../ports/table.ts';
import { unlessDamaged } from '../../../table/damaged.ts';
import { ledgerPrefix, scopePartition } from '../../../table/keys.ts';

interface LineInScope {
  readonly ports: { readonly table: Table };
  readonly scope: string;
}

/** Sets apart what the scope's stacks managed after their last applies. An orphan does not count, because no scan would find edits of its parts. */
export async function withPartsOfLedger({ ports, scope }: LineInScope, plan: StackPlan): Promise<StackPlan> {
  if (!plan.drift.some(({ attributes }) => attributes?.some(({ part }) => part !== undefined))) return plan;
  // Another line's damaged item must not keep a finished apply from being recorded.
  const items = await ports.table.query(scopePartition(scope), ledgerPrefix);
  const entries = items.flatMap((item) => stackEntriesIn(unlessDamaged(() => ledgerLineOf(item))));
  const managed = new Set(entries.flatMap(({ orphan, record }) => (orphan ? [] : (record.observed?.parts ?? []))));
  return { ...plan, drift: plan.drift.map((record) => setPartsApart(record, 'sibling', (part) => managed.has(part))) };
}
