import { z } from 'zod';
import type { Op, StackLine } from '../../engine/op.ts';
import { isValue, type ResolvedParams } from '../../engine/value.ts';
import { templated } from '../../plan/value-forms.ts';
import { valueTree } from '../http-api/value-tree.ts';
import { noResource } from '../no-resource.ts';
import { exactVersion, invalidName, outputsNamed, pathBelow, relativeFile, textGiven, valuesGiven } from '../stack-params.ts';
import { backendConfigParam, backendGiven } from './backend-config.ts';

const outputName = z.string().regex(/^[A-Za-z_][A-Za-z0-9_-]*$/, 'an output is named as the root declares it: letters, digits, `_` and `-`');

const params = z.strictObject({
  path: pathBelow.meta({ description: 'The folder of the root module, from the top of the repository; `.` is the top itself.' }),
  tool: z
    .enum(['terraform', 'tofu', 'terragrunt'])
    .optional()
    .meta({ description: 'Terraform, OpenTofu, or Terragrunt for a single unit. Left out: `terraform`.' }),
  version: exactVersion('1.11.4').optional().meta({
    description:
      'The exact version of the tool. Left out: locally the one on the `PATH`; in AWS that of a version file such as `.terraform-version`, else a default.',
  }),
  workspace: templated(
    z.string().regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,89}$/, invalidName('a workspace is named with at most 90 letters, digits, `.`, `_` and `-`')),
  )
    .optional()
    .meta({ description: 'The workspace; created by the first apply and deleted on destroy. Part of the stack’s identity. Left out: `default`.' }),
  backend_config: backendConfigParam.optional().meta({
    description:
      'Completes the backend block: a file relative to `path`, a map of settings, or a list of both. File paths and settings that select the state are part of the stack’s identity.',
  }),
  var_files: z.array(relativeFile).optional().meta({ description: 'Files with values of variables, from `path`, in their order.' }),
  variables: z
    .record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_-]*$/, 'a variable is named as the root declares it'), valueTree)
    .optional()
    .meta({ description: 'Values of variables, including lists, maps and objects. They win over those of files.' }),
  outputs: z
    .array(outputName)
    .optional()
    .meta({ description: 'The outputs of the root that other lines may use. Each is as sensitive as the root declares it.' }),
});

/** `terraform.root`: one Terraform or OpenTofu root module, using the backend it declares. This op only describes the stack; a tool job runs the tool. */
export const root: Op<undefined> = {
  ...noResource,
  adapter: 'terraform',
  name: 'root',
  version: 1,
  provider: z.strictObject({}),
  params,
  keyParams: ['path', 'workspace'],
  // The tool converts decimal text to a declared number, but not `True` or `0x1F`. `variableValues` converts the latter for a whole variable.
  keepsType: ({ path, value, source }) => typeof value === 'boolean' || (path.length > 2 && /^0[xo]/.test(source)),
  defaults: (given) => given,
  outputsFor: (line) => outputsNamed(line, outputName, 'An output of the root module.'),
  identity: async () => ({}),
  diff: () => [],
  stack: { readsLive: true, of },
};

function of(given: ResolvedParams): StackLine {
  const [tool, version, workspace] = [textGiven(given, 'tool'), textGiven(given, 'version'), textGiven(given, 'workspace')];
  const { id, ...backend } = backendGiven(given);
  return {
    tool: tool === 'tofu' || tool === 'terragrunt' ? tool : 'terraform',
    ...backend,
    ...(version === undefined ? {} : { version }),
    root: {
      path: textGiven(given, 'path') ?? '.',
      ...(workspace === undefined || workspace === 'default' ? {} : { stack: workspace }),
      ...(id === undefined ? {} : { backend: id }),
      varFiles: texts(given, 'var_files'),
    },
    ...valuesGiven(given, 'variables', 'the tool is given all of its variables each time.'),
  };
}

function texts(given: ResolvedParams, name: string): string[] {
  const node = given[name];
  return Array.isArray(node) ? node.flatMap((one) => (isValue(one) && one.kind === 'known' ? [String(one.value)] : [])) : [];
}
