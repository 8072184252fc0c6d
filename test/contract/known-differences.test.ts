import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emulatedMachineUnkept, fauxqsUnkept, machineUnkeptBy, memoryQueuesUnkept } from './known-differences.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/contributing/reliability.md'), 'utf8');
const tables = page.match(/(?:^\|.*\n)+/gm) ?? [];

test('docs/contributing/reliability.md lists exactly the known emulator differences', () => {
  const lists = {
    MiniStack: machineUnkeptBy('MiniStack 1.6.4'),
    'local emulator': emulatedMachineUnkept,
    fauxqs: fauxqsUnkept,
    memory: memoryQueuesUnkept,
  };
  const known = Object.entries(lists).flatMap(([who, unkept]) =>
    Object.entries(unkept).map(([promise, instead]) => ({ promise, who, instead })),
  );
  const table = tables.find((candidate) => known.some(({ promise }) => candidate.includes(`| ${promise} |`))) ?? '';
  const documented = table
    .trim()
    .split('\n')
    .slice(2)
    .map((row) => row.split('|').map((cell) => cell.trim()));
  expect(documented.map(([, promise, who, instead]) => ({ promise, who: who?.replace(/ \(.*/, ''), instead }))).toEqual(
    known,
  );
});
