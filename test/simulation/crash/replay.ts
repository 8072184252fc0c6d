/** Worker thread that receives ids, such as `seed/17`, and posts a verdict for each. */
import { parentPort, workerData } from 'node:worker_threads';
import { tellAny } from './tell-any.ts';
import type { Told } from './told.ts';

export interface Verdict extends Pick<Told, 'broken' | 'deliveries' | 'befell' | 'judged'> {
  readonly id: string;
}

for (const id of workerData as readonly string[]) {
  const { broken, deliveries, befell, judged } = await tellAny(id);
  parentPort?.postMessage({ id, broken, deliveries, befell, judged } satisfies Verdict);
}
