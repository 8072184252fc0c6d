import { memoryTable } from '../support/ports/memory-table.ts';
import { emulatorAt } from './aws-target.ts';
import { startDynalite } from './dynalite.ts';
import { dynamoFailuresContract } from './dynamo-failures-contract.ts';
import { type ProxiedTable, tableAt } from './table-at.ts';
import { tableContract } from './table-contract.ts';

tableContract('memory', async () => {
  const { table, faults } = memoryTable();
  return {
    table,
    loseNextWrite: (effect) => faults.loseResponse((call) => call.op === 'write', effect),
    stop: async () => {},
  };
});

tableContract('dynalite', onDynalite);
dynamoFailuresContract('dynalite', onDynalite);

async function onDynalite(): Promise<ProxiedTable> {
  const dynalite = await startDynalite();
  const under = await tableAt(emulatorAt(dynalite.url));
  return { ...under, stop: () => under.stop().then(dynalite.stop) };
}
