/** Gives a history's policy a webhook, and checks what it gets. */
import { readRun } from '../../../../shared/store/runs/run-store.ts';
import type { Harness } from '../../../support/harness/harness.ts';
import { entryFor, type WebhookEvent } from '../../../support/harness/notifications.ts';

export function withNotify(files: Readonly<Record<string, string>>): Record<string, string> {
  const policy = { ...JSON.parse(files['lockkeeper.yaml'] ?? ''), notify: [entryFor('webhook')] };
  return { ...files, 'lockkeeper.yaml': JSON.stringify(policy) };
}

/** Returns a function that describes the events since its last call that are repeated, or that their run contradicts. */
export function watchNotifications({ receivers, memory }: Harness): () => Promise<string[]> {
  const seen = new Set<string>();
  return async () => {
    const faults: string[] = [];
    for (const { body } of receivers.posted.splice(0)) {
      const { type, data }: WebhookEvent = JSON.parse(body);
      const what = [type, data['run'], data['status'] ?? data['request'] ?? (data['line'] && data['id'])].join(' ');
      if (seen.size === seen.add(what).size) faults.push(`${what} was sent twice`);
      const run = await readRun(memory.table, String(data['run']));
      if (data['status'] === 'complete' && run?.phase === 'done' && run.outcome !== 'complete')
        faults.push(`${what} was sent for a run that is ${run.outcome}`);
    }
    return faults;
  };
}
