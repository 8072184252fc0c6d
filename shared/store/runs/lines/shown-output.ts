/** The end of a failed command's output that the policy shows. It is stored with the run's details, so its readers need no access to tool output. */

import { type ObjectStorePorts, storeUserReadableObject } from '../../../iac/jobs/stored-object.ts';
import type { EncryptedObjectRef } from '../../../model/iac/tool-work.ts';
import { commandJobOf } from '../../../model/kinds/command.ts';
import type { RunReport } from '../../../model/run/report.ts';
import type { Ports } from '../../../runtime/ports.ts';
import { readIntactLines } from '../run-store.ts';
import { detailPrefix, tryDecrypt } from './detail.ts';

export interface OutputEnd {
  readonly line: string;
  readonly rows: readonly string[];
}

export const storeShownOutput = (
  ports: ObjectStorePorts,
  id: string,
  rows: readonly string[],
): Promise<EncryptedObjectRef> => storeUserReadableObject(ports, detailPrefix, id, Buffer.from(rows.join('\n')));

export const failedCommandsOf = ({ lines }: RunReport): string[] =>
  lines.filter(({ adapter, problem }) => adapter === 'command' && problem).map(({ id }) => id);

/** Leaves out an output that has expired or is damaged. */
export async function readShownOutputs(
  { table, objects }: Pick<Ports, 'table' | 'objects'>,
  report: RunReport,
): Promise<OutputEnd[]> {
  const failed = failedCommandsOf(report);
  if (failed.length === 0) return [];
  const ends: OutputEnd[] = [];
  for (const { spec, result, applied } of await readIntactLines(table, report.run)) {
    const reference = commandJobOf(result)?.shownOutput ?? commandJobOf(applied)?.shownOutput;
    const text = reference && failed.includes(spec.id) && (await readText(objects, reference));
    if (text) ends.push({ line: spec.id, rows: text.split('\n') });
  }
  return ends;
}

async function readText(objects: Ports['objects'], reference: EncryptedObjectRef): Promise<string | undefined> {
  const stored = await objects.get(reference.object);
  return stored && tryDecrypt(stored.body, reference)?.toString('utf8');
}
