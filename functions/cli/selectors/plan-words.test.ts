import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { commandOf } from '../../../shared/advice/command.ts';
import { readerOf } from '../../queries/reader.ts';
import { cloned } from '../checkout/clone.fixture.ts';
import { resolveProjectFolder } from '../checkout/project/project-folder.ts';
import { parseInvocation } from '../command-line.ts';
import { withPlanWords } from './plan-words.ts';

const plans = { main: '', platform: 'services/', billing: 'services/billing/' };

it.each([
  ['.', '', 'main'],
  ['services', '', 'platform'],
  ['services/billing/src', '', 'billing'],
  ['services/billing/src', '../../../release.plan.yaml', 'main'],
  ['services/billing/src', '../../release.plan.yaml', 'platform'],
  ['services/billing/src', 'services/billing/release.plan.yaml', 'billing'],
  ['services/billing/src', 'main', 'main'],
  ['services/billing/src', '../unlisted.yaml', '../unlisted.yaml'],
])('in %s, advice after --plan "%s" says --plan %s', async (folder, plan, word) => {
  const listed = Object.entries(plans).map(([name, at]) => ({ name, path: `${at}release.plan.yaml` }));
  const clone = cloned({
    'lockkeeper.yaml': JSON.stringify({ version: 1, plans: listed }),
    ...Object.fromEntries(listed.map(({ path }) => [path, 'version: 1'])),
    'services/billing/unlisted.yaml': 'version: 1',
    'services/billing/src/index.ts': '',
  });
  onTestFinished(clone.remove);
  const start = join(clone.folder, folder);
  const typed = parseInvocation(['plan', '--pr', '9', ...(plan ? ['--plan', plan] : [])], 'test');
  const { cwd, invocation } = resolveProjectFolder(start, typed);
  const flags = await withPlanWords(invocation, start, { cwd, environment: {} });

  expect(commandOf({ verb: 'prune', line: 'old' }, readerOf(flags))).toBe(
    `lockkeeper resource prune old --pr 9 --plan ${word}`,
  );
});
