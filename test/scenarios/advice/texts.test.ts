/** Checks every verb in every channel, including those that no scenario prints. */
import { expect, it } from 'vitest';
import { parseComment } from '../../../events/comments/comment-commands.ts';
import { dispatchRules } from '../../../functions/cli/model/dispatch-rules.ts';
import { commandOf } from '../../../shared/advice/command.ts';
import { commentOf } from '../../../shared/advice/comment.ts';
import { offersFor } from '../../../shared/advice/offers.ts';
import type { Reader } from '../../../shared/advice/reader.ts';
import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { codes } from '../../../shared/errors/codes.ts';
import { type VerbRow, verbs } from '../../../shared/errors/verbs.ts';
import { isScoped, isStateless } from './check.ts';
import { invocationOf, suggestionsIn } from './suggestions.ts';

const reader: Reader = {
  channel: 'terminal',
  mode: 'installation',
  environment: 'staging',
  pullRequest: 4,
  plan: 'data.yaml',
  run: '5d41402abc4b',
  line: 'db',
  digest: '3f2a9c81e4d0',
  installation: 'releases',
  takesLineComments: true,
};

const values: Record<string, string | true> = {
  ...{
    only: 'db',
    replace: 'aws_instance.web',
    recreate: 'db',
    to: 'abc1234',
    as: 'db2',
    include: 'db',
    exclude: 'web',
  },
  ...{ output: 'out', sha: 'abc1234', export: 'csv', 'new-password': 'preview', from: 'local', 'state-dir': 'state' },
  ...{
    repositories: 'acme/*',
    'control-concurrency': '5',
    'line-concurrency': '5',
    'max-function-memory': '512',
    ci: 'github',
    'ci-source': 'acme/lockkeeper@abc1234',
    'from-version': '0.3.0',
    'app-host': 'fly',
    database: 'neon',
    'database-variable': 'DB',
    production: 'migrate,promote',
    plan: 'new.yaml',
  },
};
const switches = ['state-init replace', 'set-secret replace'];
const names: Record<string, string> = { keys: 'reset', help: 'plan' };
const required: Record<string, object> = {
  move: { to: 'other' },
  'move-all': { to: 'other' },
  'state-copy': { from: 'local', to: 'postgres' },
  unsaved: { output: 'out' },
};

/** Each verb alone, and with each of its flags. */
const steps = Object.entries<VerbRow>(verbs).flatMap(([verb, { flags = [] }]) =>
  [undefined, ...flags].map((flag) => {
    const own = flag && { [flag]: switches.includes(`${verb} ${flag}`) || (values[flag] ?? true) };
    return {
      verb,
      name: names[verb] ?? 'x',
      scope: { environment: 'staging', pullRequest: 4 },
      flags: { ...own, ...required[verb] },
    } as Step;
  }),
);

const parse = (step: Step) => invocationOf(suggestionsIn(`\`${commandOf(step, reader)}\``)[0] ?? { argv: ['?'] });

it.each(steps.map((step) => [commandOf(step, reader), step] as const))('`%s` is a valid command', (_, step) => {
  const invocation = parse(step);
  if (!invocation) return expect(step.verb).toBe('help');
  if (isStateless(invocation) && verbs[step.verb].selects !== 'scope') return expect(invocation.command).toBeDefined();
  expect(invocation.sim || invocation.installation === 'releases').toBe(true);
  if (isScoped(invocation) && verbs[step.verb].selects === 'scope')
    expect(invocation).toMatchObject({ env: 'staging', pr: 4, plan: 'data.yaml' });
});

it('every comment is understood', () => {
  const comments = steps.flatMap((step) => commentOf(step, reader)?.comment ?? []);
  expect(comments.length).toBeGreaterThan(20);
  const isRefused = (comment: string) => {
    const command = parseComment(comment)?.command;
    return !command || command.unclear !== undefined || command.rollback?.fault !== undefined;
  };
  expect(comments.filter(isRefused)).toEqual([]);
});

it('the CI form is offered only for the commands that it starts', () => {
  const inJob: Reader = {
    ...reader,
    installation: undefined,
    mode: 'postgres',
    channel: 'job',
    form: () => 'the form',
  };
  const offered = steps.filter((step) => offersFor(step, inJob)[0]?.as === 'form');
  expect(offered.length).toBeGreaterThan(30);
  expect(offered.filter((step) => !dispatchRules.has(parse(step)?.command ?? ''))).toEqual([]);
});

it('the advice of every code leaves nothing to fill in, and deletes no whole scope', () => {
  const texts = Object.values(codes).map(({ advice }) => say({ ...reader, command: 'plan' }, ...advice));
  const commands = texts.flatMap(suggestionsIn).map(({ command }) => command);
  expect(commands.length).toBeGreaterThan(30);
  expect(commands.filter((command) => command.includes('<') || command.startsWith('lockkeeper destroy'))).toEqual([]);
});
