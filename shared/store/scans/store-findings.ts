import { codec } from '../../json/codec.ts';
import type { Run } from '../../model/run/run.ts';
import type { Ports } from '../../runtime/ports.ts';
import type { Findings } from './findings.ts';

export const findingsCodec = codec<Findings>({ lines: codec({ stack: codec({ toolScan: 'look' }) }) });
export const findingsKey = (run: string): string => `runs/${run}/findings.json`;

/** Returns undefined until the scan is being finalized. */
export async function readFindings(
  { objects }: Pick<Ports, 'objects'>,
  run: Pick<Run, 'id'>,
): Promise<Findings | undefined> {
  const stored = await objects.get(findingsKey(run.id));
  return stored && findingsCodec.decode(JSON.parse(stored.body));
}

/** The first write wins. Returns the findings that are stored. */
export async function storeFindings(ports: Pick<Ports, 'objects'>, findings: Findings): Promise<Findings> {
  const body = JSON.stringify(findingsCodec.encode(findings));
  const stored = await ports.objects.put(findingsKey(findings.run), body, { ifAbsent: true });
  return stored.stored ? findings : ((await readFindings(ports, { id: findings.run })) ?? findings);
}
