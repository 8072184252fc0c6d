import type { Clock } from '../../ports/clock.ts';
import type { Table } from '../../ports/table.ts';
import { readApprovalRequest } from './approval-request.ts';

/** Age of the oldest open approval request in whole seconds, or 0 if there is none. */
export async function oldestApprovalRequestSeconds({ table, clock }: { readonly table: Table; readonly clock: Pick<Clock, 'now'> }): Promise<number> {
  const parked = await table.list({ index: 'due', partition: 'awaiting' });
  const questions = await Promise.all(
    parked.map((item) => {
      // An unexpected item in the index must not break the scheduled job.
      const question = item['question'] as { digest: string; q: number } | undefined;
      return question === undefined ? undefined : readApprovalRequest(table, question.digest, item['id'] as string, question.q);
    }),
  );
  const asked = questions.flatMap((question) => (question?.state === 'open' ? [Date.parse(question.askedAt)] : []));
  return asked.length === 0 ? 0 : Math.max(0, Math.floor((clock.now() - Math.min(...asked)) / 1000));
}
