import { z } from 'zod';
import { repositoryPath } from '../../iac/definition/stack-params.ts';
import { command, hasNoValue, name, variables } from '../../plan/params/command-params.ts';
import { fromForm, templateText } from '../../plan/value-forms.ts';

const watchPattern = z
  .string()
  .regex(
    /^(?![/!])[^\\?[\]{}\p{Cc}]+$/u,
    'expected a path relative to `path` with only `*` and `**` as wildcards, such as `migrations`',
  );

export const outputs = z.union([z.array(name), z.record(name, z.strictObject({ sensitive: z.boolean().optional() }))], {
  error: 'expected a list of names, or a map such as `{ token: { sensitive: true } }`',
});

const line = z.strictObject({
  path: repositoryPath
    .refine(hasNoValue, 'the path must be literal')
    .optional()
    .describe('Folder to run in, relative to the repository root. Default: the root.'),
  setup: command.optional().describe('Runs first, without `env`, as in `npm ci`.'),
  setup_env: variables.optional().describe('Variables for `setup` alone, such as a package registry’s token.'),
  run: command.describe('The command. A list runs without a shell, and a string runs in `sh`.'),
  env: variables.optional().describe('Variables for `run` and `destroy`. A changed value runs the command again.'),
  when_changed: z
    .array(watchPattern)
    .optional()
    .describe(
      'Files and folders, relative to `path`. A commit runs the command only if it changes one. Default: every new commit runs it.',
    ),
  migrations: z
    .union([watchPattern, z.array(watchPattern).min(1)], { error: 'expected a folder, or a list of folders' })
    .optional()
    .describe(
      'Folders of migrations, relative to `path`, watched like `when_changed`. If one that has run is edited, a preview rebuilds its database.',
    ),
  connects_to: z
    .union([name, z.array(name).min(1)], { error: 'expected the name of a variable under `env`, or a list of names' })
    .optional()
    .describe(
      'Variables under `env` that hold a connection string or a host. A Node.js or Python program is stopped if it connects to any other PostgreSQL server.',
    ),
  once: z
    .boolean()
    .optional()
    .describe(
      'Run once per database, as for a seed. Changed files and variables do not run it again. Default: `false`.',
    ),
  repeatable: z
    .boolean()
    .optional()
    .describe('The command is safe to run again after an interruption. Default: `false`, which waits for a person.'),
  destroy: command.optional().describe('Runs when the line is removed, after `setup`. It must be safe to repeat.'),
  target: z
    .union([z.string().min(1), templateText, fromForm], { error: 'expected a name, such as `shop-${ctx.slug}`' })
    .optional()
    .describe(
      'The name of what `destroy` removes. It waits while another line of the environment has exactly this target. Default: inferred from `destroy` and its values.',
    ),
  outputs: outputs
    .optional()
    .describe(
      'Names that the command writes to the file `$LOCKKEEPER_OUTPUT`. As a map, each can set `sensitive: true`.',
    ),
});

export const params = line.superRefine(({ connects_to = [], env = {}, target, destroy }, context) => {
  if (target !== undefined && destroy === undefined)
    context.addIssue({
      code: 'custom',
      path: ['target'],
      message: 'it names what `destroy` removes: add `destroy`, or remove `target`',
    });
  const unset = [connects_to].flat().find((one) => !Object.hasOwn(env, one));
  if (unset !== undefined)
    context.addIssue({
      code: 'custom',
      path: ['connects_to'],
      message: `${unset} is not under \`env\`: name the variable that holds the connection string`,
    });
});
