import type { RunReport } from '../../model/run/report.ts';
import type { Ports } from '../../runtime/ports.ts';

const reportKey = (run: string, round: number): string => `runs/${run}/report-${round}.json`;

/** Stores a report outside the receipt chain, for a plan or a run that ended without a lease. The first write wins. */
export async function storeReport(ports: Ports, report: RunReport): Promise<string> {
  const key = reportKey(report.run, report.round);
  await ports.objects.put(key, JSON.stringify(report), { ifAbsent: true });
  return key;
}
