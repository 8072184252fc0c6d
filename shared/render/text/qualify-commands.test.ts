import { expect, it } from 'vitest';
import { type Place, qualifyCommands } from './qualify-commands.ts';

const place: Place = {
  environment: 'staging',
  pullRequest: 4,
  plan: 'data/plan.yaml',
  run: '5d41402abc4b2a76',
  line: 'db',
  installation: 'releases',
};
const where = '--env staging --pr 4 --plan data/plan.yaml --installation releases';

it.each([
  ['prune db', `resource prune db ${where}`],
  ['forget <line>', `resource forget db ${where}`],
  ['move db --to web', `resource move db --to web ${where}`],
  [
    'move db --to data --plan web',
    'resource move db --to data --plan web --env staging --pr 4 --installation releases',
  ],
  ['show', `show ${where}`],
  ['show 3f2a9c81e4d0 --full', 'show 3f2a9c81e4d0 --full --installation releases'],
  ['retry', 'run retry 5d41402abc4b --installation releases'],
  ['unfreeze <environment>', 'env unfreeze staging --installation releases'],
  ['doctor --installation <name>', 'doctor --installation releases'],
  ['validate', 'validate --plan data/plan.yaml'],
  ['apply --help', 'apply --help'],
  ['accept db --until 7d --reason "see --pr 5"', `drift accept db --until 7d --reason "see --pr 5" ${where}`],
])('completes `%s`, once', (written, completed) => {
  expect(qualifyCommands(`Run \`lockkeeper ${written}\`.`, place)).toBe(`Run \`lockkeeper ${completed}\`.`);
  expect(qualifyCommands(`Run \`lockkeeper ${completed}\`.`, place)).toBe(`Run \`lockkeeper ${completed}\`.`);
});

it('quotes a line id for the shell, and offers no comment for it', () => {
  expect(qualifyCommands('`lockkeeper resource adopt <line>`', { line: "kim's db", comments: 'all' })).toBe(
    "`lockkeeper resource adopt 'kim'\\''s db'`",
  );
});

it.each<[string, Place['comments'], string | undefined]>([
  [
    'accept db --until 7d --reason "why"',
    'all',
    '/lockkeeper accept db until 7d why --env staging --plan data/plan.yaml',
  ],
  ['recreate db', 'merged', '/lockkeeper recreate db --env staging --plan data/plan.yaml'],
  [
    'apply --recreate a --recreate b',
    'all',
    '/lockkeeper apply --recreate a --recreate b --env staging --plan data/plan.yaml',
  ],
  ['apply --recreate a --reconcile', 'all', undefined],
  ['confirm db', 'all', '/lockkeeper confirm db --env staging --plan data/plan.yaml'],
  ['retry <run>', 'run', '/lockkeeper retry 5d41402abc4b'],
  ['undo <run> --restore', 'run', '/lockkeeper undo 5d41402abc4b --restore'],
  ['retry <run>', undefined, undefined],
  ['prune db', 'run', undefined],
  ['prune db --env production --branch main', 'all', undefined],
  ['prune db --plan web', 'all', undefined],
  ['plan', 'all', undefined],
])('offers a comment for `%s` only where it does the same (%s)', (written, comments, comment) => {
  expect(/or the comment `(.*)`/.exec(qualifyCommands(`\`lockkeeper ${written}\``, { ...place, comments }))?.[1]).toBe(
    comment,
  );
});
