import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ApplyResult } from '../../../../functions/tool-job/stack/driver.ts';
import { stackJob } from '../../../../functions/tool-job/stack/stack-job.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { sampleResources, shortDigest } from '../../../../shared/model/iac/state-facts.ts';
import type { StackAction, StackChange } from '../../../../shared/model/iac/tool-work.ts';

const addressOf = (table: string): string => `table.${table}`;

const changesOf = (action: StackAction, among: readonly string[], except: readonly string[]): StackChange[] =>
  among
    .filter((table) => !except.includes(table))
    .map((table) => ({ address: addressOf(table), type: 'table', actions: [action], paths: [] }));

export const tablesJob = stackJob({
  open({ work, root }) {
    const database = work.environment['TABLES_DATABASE'] ?? '';
    const live = (): string[] => readdirSync(database);
    const resultOf = (changes: readonly StackChange[]): ApplyResult => ({
      changes,
      differs: [],
      outputs: {},
      resources: live().map(addressOf),
    });
    return {
      version: async () => '1.0.0',
      prepare: async () => undefined,
      readState: async () => ({
        location: shortDigest(database),
        lineage: 'tables',
        ...sampleResources(live().map((table) => ({ address: addressOf(table), ids: [table], provider: 'tables' }))),
      }),
      async plan(version) {
        const wanted = work.destroys ? [] : readFileSync(join(root, 'tables.txt'), 'utf8').split(' ');
        const changes = [...changesOf('create', wanted, live()), ...changesOf('delete', live(), wanted)];
        const saved = Buffer.from(JSON.stringify(changes));
        return {
          changes,
          drift: [],
          outputs: {},
          version,
          saved: { bytes: saved.toString('base64'), sha256: sha256(saved) },
        };
      },
      async apply({ changes }) {
        for (const { address, actions } of changes) {
          const file = join(database, address.slice('table.'.length));
          if (actions.includes('create')) writeFileSync(file, '');
          else rmSync(file);
        }
        return resultOf(changes);
      },
      leaveAsIs: async () => resultOf([]),
    };
  },
});
