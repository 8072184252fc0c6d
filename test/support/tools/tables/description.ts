/**
 * A made-up stack tool. A stack is a folder whose `tables.txt` lists tables. The database is the folder that
 * `TABLES_DATABASE` names, with one file for each table.
 */
import { z } from 'zod';
import { repositoryPath, stackOp } from '../../../../shared/iac/definition/stack-params.ts';
import type { StackTool } from '../../../../shared/iac/definition/stack-tool.ts';
import { keyText } from '../../../../shared/plan/params/param.ts';

export const tables: StackTool = {
  name: 'tables',
  op: {
    ...stackOp,
    adapter: 'tables',
    name: 'schema',
    params: z.strictObject({ path: repositoryPath }),
    keyParams: ['path'],
    stack: {
      readsLive: true,
      of: (given) => ({
        tool: 'tables',
        root: { path: keyText(given, 'path'), varFiles: [] },
        variables: {},
        secretVariables: [],
      }),
    },
  },
  minimumVersion: '1.0.0',
  defaultVersion: '1.0.0',
  versionFile: '.tables-version',
  versionCall: { args: ['--version'], env: {} },
  release: (version, { github }) => ({
    folder: `${github}/acme/tables/${version}`,
    archive: 'tables',
    checksums: 'SUMS',
    packed: 'binary',
  }),
  takesPolicyBackend: false,
  plansNameState: false,
  detection: async () => (await import('./cli.ts')).detection,
  drift: {
    engine: 'sql',
    reads: ['live-read'],
    scanRead: 'live-read',
    hasRoot: false,
    reader: async () => (await import('./cli.ts')).readTables,
    reports: null,
  },
  source: {
    useRoot: (walk) => walk.usePath(walk.root),
    inputsAmong: ({ named }) => [...named],
    generated: ['.tables'],
  },
  reference: {
    title: 'Tables',
    summary: 'The tables that a file lists.',
    testedAgainst: 'Real tool',
    verified: 'It is made up.',
  },
};
