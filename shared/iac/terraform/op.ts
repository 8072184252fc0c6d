import { z } from 'zod';
import { definedFields } from '../../json/defined-fields.ts';
import type { BackendConfig } from '../../model/iac/tool-work.ts';
import type { StackLine } from '../../model/op/kinds.ts';
import type { Op } from '../../model/op/op.ts';
import { isValue, outputsOf, type Resolved, type ResolvedParams } from '../../model/op/value.ts';
import { invalid, invalidParam } from '../../plan/params/param.ts';
import { textAt, valueTree } from '../../plan/params/value-tree.ts';
import { leaves } from '../../plan/resolve.ts';
import { templated } from '../../plan/value-forms.ts';
import {
  declaredOutputs,
  exactVersion,
  invalidName,
  mapLeaves,
  relativeFile,
  repositoryPath,
  secretsIn,
  stackOp,
  stackVariables,
  whenChangedParam,
} from '../definition/stack-params.ts';
import { setupParams, stackSetup } from '../definition/stack-setup.ts';
import { backendId } from './configuration/backend.ts';

const settings = z.record(
  z.string().regex(/^[a-z][a-z0-9_]*$/, 'expected a backend setting name, such as `bucket`'),
  valueTree,
);

const backendConfigParam = z.union([relativeFile, settings, z.array(z.union([relativeFile, settings]))]);

/**
 * Returns `backend_config` and its contribution to the stack's identity. Secrets contribute their reference, so rotation does not change the
 * identity.
 * @throws LockkeeperError PARAM_INVALID
 */
function parseBackendConfig(given: ResolvedParams): Pick<StackLine, 'backend'> & { readonly id?: string } {
  const node = given['backend_config'];
  if (node === undefined) return {};
  for (const { path, value } of leaves({ backend_config: node })) {
    if (value.kind === 'keep' || outputsOf(value).length > 0)
      throw invalidParam(
        path,
        `identifies the stack, so it cannot be \`keep\` or another line’s output. Use a literal, \`\${ctx.…}\` or a secret.`,
      );
  }
  const parts: readonly Resolved[] = Array.isArray(node) ? node : [node];
  if (parts.some((part) => isValue(part) && part.ref !== undefined))
    throw invalid(
      '`backend_config` takes secrets as the values of settings, as in `{ password: { secret: env://NAME } }`.',
    );
  const id = backendId(
    mapLeaves(parts, (leaf) => leaf.ref ?? (leaf.kind === 'known' ? String(leaf.value) : '')) as BackendConfig,
  );
  const config = mapLeaves(parts, (leaf) => (leaf.kind === 'known' ? leaf.value : null)) as BackendConfig;
  return { backend: { config, secrets: secretsIn(node) }, ...(id === undefined ? {} : { id }) };
}

const identifier = (what: string) =>
  z
    .string()
    .regex(
      /^[A-Za-z_][A-Za-z0-9_-]*$/,
      `${what} must start with a letter or \`_\` and contain only letters, digits, \`_\` and \`-\``,
    );
const outputName = identifier('an output name');

const params = z.strictObject({
  path: repositoryPath.describe('Root module directory, relative to the repository root. Use `.` for the root.'),
  tool: z
    .enum(['terraform', 'tofu', 'terragrunt'])
    .optional()
    .describe('Tool to run. Terragrunt runs one unit, which a stack file may generate. Default: `terraform`.'),
  version: exactVersion('1.11.4')
    .optional()
    .describe(
      'Exact tool version. Default: locally, the version on `PATH`; in AWS, the one in a file such as `.terraform-version`, or else a built-in default.',
    ),
  workspace: templated(
    z
      .string()
      .regex(
        /^[A-Za-z0-9][A-Za-z0-9._-]{0,89}$/,
        invalidName('a workspace name may contain up to 90 letters, digits, `.`, `_` and `-`'),
      ),
  )
    .optional()
    .describe(
      'Workspace, created by the first apply and deleted on destroy. Part of the stack’s identity. Default: `default`.',
    ),
  backend_config: backendConfigParam
    .optional()
    .describe(
      'Completes the backend block: a file relative to `path`, a map of settings, or a list of both. File paths and settings that select the state are part of the stack’s identity.',
    ),
  var_files: z.array(relativeFile).optional().describe('Variable files relative to `path`, loaded in order.'),
  variables: z
    .record(identifier('a variable name'), valueTree)
    .optional()
    .describe('Input variables, including lists, maps and objects. They override `var_files`.'),
  ...setupParams,
  when_changed: whenChangedParam,
  outputs: z
    .array(outputName)
    .optional()
    .describe('Root module outputs that other lines may use. Sensitive outputs stay sensitive.'),
});

/** `terraform.root`: one Terraform or OpenTofu root module, using the backend it declares. */
export const root: Op<undefined> = {
  ...stackOp,
  adapter: 'terraform',
  name: 'root',
  params,
  keyParams: ['path', 'workspace'],
  valueParams: ['variables'],
  // The tool converts decimal text to a declared number, but not `True` or `0x1F`. `variableValues` converts the latter for a whole variable.
  keepsType: ({ path, value, source }) => typeof value === 'boolean' || (path.length > 2 && /^0[xo]/.test(source)),
  outputsFor: (line) => declaredOutputs(line, outputName, 'An output of the root module.'),
  stack: { readsLive: true, credentialParams: ['backend_config'], variablePrefix: 'TF_VAR_', of },
};

function of(given: ResolvedParams): StackLine {
  const [tool, version, workspace] = ['tool', 'version', 'workspace'].map((name) => textAt(given, name));
  const { id, ...backend } = parseBackendConfig(given);
  return {
    tool: tool === 'tofu' || tool === 'terragrunt' ? tool : 'terraform',
    ...backend,
    ...definedFields({ version }),
    root: {
      path: textAt(given, 'path') ?? '.',
      ...definedFields({ stack: workspace === 'default' ? undefined : workspace, backend: id }),
      varFiles: texts(given, 'var_files'),
    },
    ...stackSetup(given),
    ...stackVariables(given, 'variables', 'set a value, because variables are not remembered between runs.'),
  };
}

function texts(given: ResolvedParams, name: string): string[] {
  const node = given[name];
  return Array.isArray(node)
    ? node.flatMap((item) => (isValue(item) && item.kind === 'known' ? [String(item.value)] : []))
    : [];
}
