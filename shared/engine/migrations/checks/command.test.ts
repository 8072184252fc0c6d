import { expect, test } from 'vitest';
import { sourceTree } from '../../../iac/checkout/tree.ts';
import type { CommandLine } from '../../../model/op/kinds.ts';
import { ignoredErrorsWarning } from './command.ts';

test.each([
  ['sh seed.sh', 'seed.sh', 'psql -f a.sql'],
  ['npm run seed', 'package.json', '{"scripts":{"seed":"psql -f a.sql"}}'],
  ['make seed', 'Makefile', 'seed:\n\tpsql -f a.sql'],
])('`%s` warns while its psql would ignore errors', (run, path, script) => {
  const warning = (text: string) => {
    const tree = sourceTree({ files: [{ path, body: Buffer.from(text) }], gaps: [] });
    return ignoredErrorsWarning('seed', tree, { path: '.', run, once: true } as CommandLine);
  };
  expect(warning(script)?.message).toContain('even if its SQL fails');
  expect(warning(script.replace('-f', '-v ON_ERROR_STOP=1 -f'))).toBeUndefined();
  expect(warning(script.replace('-f', '-v ON_ERROR_STOP=1 -f b.sql && psql -f'))).toBeDefined();
});
