/** Worker thread that receives ids, such as `seed/17`, and posts a verdict for each. */
import { parentPort, workerData } from 'node:worker_threads';
import type { SimulationResult } from './result.ts';
import { runAny } from './run-any.ts';

export interface Verdict extends Pick<SimulationResult, 'broken' | 'deliveries' | 'befell' | 'judged'> {
  readonly id: string;
}

for (const id of workerData as readonly string[]) {
  const { broken, deliveries, befell, judged } = await runAny(id);
  parentPort?.postMessage({ id, broken, deliveries, befell, judged } satisfies Verdict);
}
