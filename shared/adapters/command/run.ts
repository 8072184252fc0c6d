import { z } from 'zod';
import { canonicalJson } from '../../json/canonical-json.ts';
import { definedFields } from '../../json/defined-fields.ts';
import { sha256 } from '../../json/sha256.ts';
import type { Params, ReleaseContext } from '../../model/config/plan.ts';
import type { CommandText } from '../../model/iac/command-work.ts';
import type { CommandLine } from '../../model/op/kinds.ts';
import type { Op, OutputSpec } from '../../model/op/op.ts';
import type { ResolvedParams, Value } from '../../model/op/value.ts';
import { noResource } from '../../plan/params/no-resource.ts';
import { invalidParam, plainOutput, secretOutput } from '../../plan/params/param.ts';
import { partAt, textAt, toJsonValue } from '../../plan/params/value-tree.ts';
import { leaves } from '../../plan/resolve.ts';
import { shownCommand } from '../../text/shell-quote.ts';
import { createdField, literalValue } from '../params/created-fields.ts';
import { outputs, params } from './params.ts';

/** `command.run`: a program from the commit. This op only describes it; a tool job runs it. */
export const run: Op<undefined> = {
  ...noResource,
  adapter: 'command',
  name: 'run',
  version: 1,
  provider: z.strictObject({}),
  params,
  keyParams: [],
  effectForms: {
    addresses: ['command:*:*'],
    paths: ['run', 'setup', 'destroy', 'target', 'path', 'env.*', 'setup_env.*', 'file *', 'all files'],
  },
  valueParams: ['env.*'],
  defaults(given) {
    const other = ['migrations', 'when_changed'].find((name) => [given[name] ?? []].flat().length > 0);
    if (given['once'] === true && other !== undefined)
      throw invalidParam('once', `cannot be used with \`${other}\`, which runs the command again. Remove one of them.`);
    return given;
  },
  outputsFor,
  identity: async () => ({}),
  command: { of },

  diff(given, _reading, context) {
    const path = textAt(given, 'path') ?? '.';
    const commands = ['setup', 'run', 'destroy'].flatMap((name) => {
      const text = commandAt(given, name);
      return text === undefined ? [] : [{ path: name, value: literalValue(text) }];
    });
    const [env, setupEnv] = [leaves({ env: given['env'] ?? {} }), leaves({ setup_env: given['setup_env'] ?? {} })];
    const target = leaves(definedFields({ target: given['target'] }));
    const folder = path === '.' ? [] : [{ path: 'path', value: literalValue(path) }];
    const text = commandAt(given, 'run') ?? '';
    const sources = Object.fromEntries(env.map((one) => [one.path, sourceOf(one.value, context)]));
    return [
      {
        key: `command:${path}:${sha256(canonicalJson([text, sources])).slice(0, 12)}`,
        kind: 'create',
        label: `command ${shortened(text)}${path === '.' ? '' : ` in ${path}`}`,
        fields: [...folder, ...commands, ...target, ...setupEnv, ...env].map((one) =>
          createdField(one.path, one.value),
        ),
      },
    ];
  },
};

function of(given: Params): CommandLine {
  const line = given as z.output<typeof params>;
  const { path = '.', setup, destroy, repeatable = false } = line;
  const migrations = line.migrations === undefined ? undefined : [line.migrations].flat();
  const connectsTo = line.connects_to === undefined ? undefined : [line.connects_to].flat();
  const watches = migrations ? [...migrations, ...(line.when_changed ?? [])] : line.when_changed;
  return {
    path,
    run: line.run,
    repeatable,
    ...definedFields({ setup, destroy, watches, migrations, connectsTo, once: line.once }),
  };
}

function outputsFor(given: Params): Record<string, OutputSpec> {
  const { data = [] } = outputs.safeParse(given['outputs'] ?? []);
  const about = 'An output of the command.';
  if (Array.isArray(data)) return Object.fromEntries(data.map((name) => [name, plainOutput(about)]));
  return Object.fromEntries(
    Object.entries(data).map(([name, { sensitive }]) => [name, (sensitive ? secretOutput : plainOutput)(about)]),
  );
}

function commandAt(given: ResolvedParams, name: string): string | undefined {
  const part = partAt(given, name);
  return part && shownCommand(toJsonValue(part, name) as CommandText);
}

function shortened(text: string): string {
  const [first = '', ...rest] = text.trim().split('\n');
  return rest.length > 0 || first.length > 60 ? `${[...first].slice(0, 60).join('')}…` : first;
}

/** Tells apart lines that run one command on different targets. Holds no secret, and is the same for every commit. */
function sourceOf(value: Value, { sha }: ReleaseContext): string {
  const text = value.ref ?? (value.kind === 'known' ? String(value.value) : '');
  return text.replaceAll(sha, '').replaceAll(sha.slice(0, 7), '');
}
