import type { PlanDocument } from '../../model/approval/plan-document.ts';
import { migrationsNote } from '../../model/ledger/migration-record.ts';

/** The warning about rewritten migrations is for a person, so no rule may allow such a plan. */
export function whyMigrationsNeedReview({ lines }: PlanDocument): string | undefined {
  const line = lines.find(({ warnings }) => warnings?.includes(migrationsNote));
  return line && `line ${line.id} has a warning about its migrations`;
}
