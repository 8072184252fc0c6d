import { z } from 'zod';
import { definedFields } from '../../json/defined-fields.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import type { Op } from '../../model/op/op.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { keyText } from '../../plan/params/param.ts';
import { literalAt, textAt, valueTree } from '../../plan/params/value-tree.ts';
import { templated } from '../../plan/value-forms.ts';
import {
  declaredOutputs,
  exactVersion,
  invalidName,
  repositoryPath,
  stackOp,
  stackVariables,
  whenChangedParam,
} from '../definition/stack-params.ts';
import { setupParams, stackSetup } from '../definition/stack-setup.ts';

export const stackName = z
  .string()
  .regex(
    /^(?:[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}\/){0,2}[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}$/,
    invalidName(
      'a stack name must look like `dev`, `acme/dev` or `acme/shop/dev` and use only letters, digits, `.`, `_` and `-`',
    ),
  );
/** Pulumi would parse a leading dash as an option. Keys without a colon belong to the project's namespace. */
const configName = z
  .string()
  .regex(
    /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,199}(?::[A-Za-z0-9_][A-Za-z0-9_.-]{0,199})?$/,
    'expected a config key such as `size` or `aws:region`',
  );
const outputName = z
  .string()
  .regex(/^[^\s\p{Cc}]{1,200}$/u, 'an output name must be 1 to 200 characters without whitespace');

const params = z.strictObject({
  path: repositoryPath.describe(
    'Directory containing `Pulumi.yaml`, relative to the repository root. Use `.` for the root.',
  ),
  stack: templated(stackName).describe('Name of the Pulumi stack. Part of the stack’s identity.'),
  create: z
    .boolean()
    .optional()
    .describe('Create the stack if it is missing, and then delete it on destroy. Default: `false`.'),
  config_from: templated(
    z
      .string()
      .regex(
        /^(?!.*\.(?:ya?ml|json)$)[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}$/,
        'expected a name such as `dev`, for the file `Pulumi.dev.yaml`',
      ),
  )
    .optional()
    .describe('Use the settings in `Pulumi.<config_from>.yaml` if the stack has no file of its own.'),
  config: z
    .record(configName, valueTree)
    .optional()
    .describe(
      'Config values, set in a private copy of the stack’s settings file. Lists and maps are set as JSON for `getObject`. Secrets are encrypted.',
    ),
  version: exactVersion('3.259.0')
    .optional()
    .describe('Exact Pulumi version. Default: the installed version, or else the one Lockkeeper was tested with.'),
  ...setupParams,
  when_changed: whenChangedParam,
  outputs: z
    .array(outputName)
    .optional()
    .describe('Stack outputs that other lines may use. Secret outputs stay sensitive.'),
});

/** `pulumi.stack`: one Pulumi stack, using the backend and credentials that the policy sets for its environment. */
export const stack: Op<undefined> = {
  ...stackOp,
  adapter: 'pulumi',
  name: 'stack',
  params,
  keyParams: ['path', 'stack'],
  valueParams: ['config'],
  // A single value is text, but programs may not parse `True` as a boolean. Lists and maps are JSON.
  keepsType: ({ path, value }) => typeof value === 'boolean' || path.length > 2,
  outputsFor: (line) => declaredOutputs(line, outputName, 'An output of the stack.'),
  stack: { readsLive: false, of },
};

function of(given: ResolvedParams): StackLine {
  return {
    tool: 'pulumi',
    ...definedFields({ version: textAt(given, 'version') }),
    root: {
      path: keyText(given, 'path'),
      stack: keyText(given, 'stack'),
      varFiles: [],
      ...(literalAt(given, 'create') === true && { creates: true }),
      ...definedFields({ configFrom: textAt(given, 'config_from') }),
    },
    ...stackSetup(given),
    ...stackVariables(given, 'config', 'omit it to use the value in the stack’s settings file.'),
  };
}
