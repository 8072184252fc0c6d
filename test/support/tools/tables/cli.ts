import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildReading, type Finding } from '../../../../shared/drift/readers/parsing/reading.ts';
import type { Detection } from '../../../../shared/iac/definition/detection.ts';
import type { DriftReader } from '../../../../shared/iac/definition/drift-reader.ts';
import { notObserved } from '../../../../shared/iac/definition/not-observed.ts';

export const detection: Detection = {
  find: ({ folders }) => ({
    stacks: [...folders]
      .filter(([, names]) => names.includes('tables.txt'))
      .map(([path]) => ({
        name: path,
        adapter: 'tables',
        params: { path },
        watches: 'everything',
        keys: [],
        dependencies: [],
        notes: [],
      })),
    notes: [],
  }),
};

export const readTables: DriftReader = async (request) => {
  const of = { engine: 'sql', read: 'live-read' } as const;
  const listed = await request.call([request.environment['TABLES_DATABASE'] ?? ''], {}, 'ls');
  if (listed.end !== 'output') return notObserved(request, of, 'read-failed', 'The database cannot be listed.');
  const live = listed.bytes.toString().split('\n');
  const findings = readFileSync(join(request.folder, 'tables.txt'), 'utf8')
    .split(' ')
    .map((name): Finding => ({ address: `table.${name}`, status: live.includes(name) ? 'in-sync' : 'missing' }));
  return buildReading(findings, { ...of, evidence: { tool: 'tables' } }, request.context);
};
