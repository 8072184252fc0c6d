import type { UsedResources } from '../../../model/ledger/command-entry.ts';
import { traitsOfKind } from '../../../model/op/line-kind.ts';
import { outputsIn } from '../../../plan/references.ts';
import { opOf } from '../../../runtime/line-call.ts';
import { readLedgerLine } from '../../../store/ledger/ledger-line.ts';
import { readProducer } from '../../values/carried-outputs.ts';
import { isSensitive } from '../../values/production-outputs.ts';
import type { CommandContext } from './context.ts';

/** The resources whose outputs a command receives. A credential is followed through the lines that may pass it on. */
export async function readUsedResources({ ports, run, scope, line }: CommandContext): Promise<UsedResources[]> {
  const found = new Map<string, UsedResources['by']>();
  const queue = outputsIn(line.spec.params).map((used) => ({ ...used, isDirect: true }));
  for (const { line: id, output, isDirect } of queue) {
    const producer = await readProducer(ports, run.id, id);
    if (!producer || found.get(id) === 'credentials') continue;
    const isSecret = isSensitive(opOf(ports, producer.spec), producer, output);
    if (isSecret || isDirect) found.set(id, isSecret ? 'credentials' : 'names');
    if (isSecret) queue.push(...outputsIn(producer.spec.params).map((used) => ({ ...used, isDirect: false })));
  }
  const uses: UsedResources[] = [];
  for (const [id, by] of found) {
    const ledger = await readLedgerLine(ports.table, scope, id);
    const entries = (ledger?.entries ?? []).filter((entry) => !entry.orphan && traitsOfKind(entry).hasObjects);
    const [first] = entries;
    if (first) uses.push({ adapter: first.adapter, account: first.account, keys: entries.map(({ key }) => key), by });
  }
  return uses;
}
