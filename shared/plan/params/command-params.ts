/** A command and its variables, as `command.run` and the `setup` of a stack take them. */
import { z } from 'zod';
import { isPluginsVariable } from '../../input/plugins-variable.ts';
import { textParts } from '../template.ts';
import { fromForm, scalar, secretForm, templateText } from '../value-forms.ts';

/** A branch name can hold shell syntax, so nothing is ever substituted into a command. */
export const hasNoValue = (text: string): boolean =>
  textParts(text).every((part) => part.is !== 'output' && !(part.is === 'placeholder' && part.name.startsWith('ctx.')));
const noValue = 'values cannot be substituted into a command: set a variable under `env`, and read it as `"$NAME"`';

const word = z
  .string()
  .max(8192)
  .regex(/^[^\0]*$/, 'a command cannot contain a NUL character')
  .refine(hasNoValue, noValue);
const empty = 'the command is empty';
const words = z.array(word).refine(([program = '']) => program.trim() !== '', empty);

export const command = z.union([word.regex(/\S/, empty), words], {
  error: 'expected a shell command, or a list such as `[npm, run, migrate]`',
});

export const name = z
  .string()
  .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, 'a name may contain letters, digits and `_`, and cannot start with a digit');

export const variables = z.record(
  name
    .refine(
      (text) => !/^(?:PATH|HOME|TMPDIR|LOCKKEEPER_OUTPUT.*)$/.test(text),
      'the job sets this variable itself: remove it',
    )
    .refine((text) => !isPluginsVariable(text), 'a plan cannot name plugins: remove this variable'),
  z.union([scalar, templateText, fromForm, secretForm]),
);
