import { z } from 'zod';
import type { Problem } from '../../errors/error.ts';
import { orAbsent } from '../../http/absent.ts';
import type { Params, ReleaseContext } from '../../model/config/plan.ts';
import type { OpCall } from '../../model/op/call.ts';
import type { Op } from '../../model/op/op.ts';
import type { LiveResource } from '../../model/op/resource.ts';
import type { ResolvedParams } from '../../model/op/value.ts';
import { deployOutput, identityFrom, keyText, known, manyValues } from '../../plan/params/param.ts';
import { literalAt } from '../../plan/params/value-tree.ts';
import { mainScope } from '../../plan/scope.ts';
import { templated } from '../../plan/value-forms.ts';
import { createdMeanwhile } from '../http/write-errors.ts';
import { warnThatCodeStays } from '../params/code-stays.ts';
import {
  changedAmong,
  diffVariable,
  keepAll,
  type NamedVariable,
  type PlannedVariable,
  variableMap,
  variableName,
  variableResource,
} from '../params/named-variable.ts';
import { replacedValueWarnings } from '../params/shared-value.ts';
import { deploymentOutputs } from './deployments.ts';
import { labelOf, readTarget, type Variables, type VariableWrite, writeVariables } from './project.ts';

const paramsSchema = z
  .strictObject({
    target: templated(z.enum(['preview', 'production']))
      .optional()
      .describe(
        'Pages environment. All previews share one. Default: `production` in the production environment, otherwise `preview`.',
      ),
    vars: variableMap.default({}).describe('Plain-text variables by name.'),
    secrets: variableMap.default({}).describe('Encrypted variables by name. Cloudflare never shows their values.'),
    rewrite_secrets: z
      .boolean()
      .optional()
      .describe(
        'Write `secrets` on every apply, replacing edits that cannot be detected. Default: only when their values change.',
      ),
  })
  .superRefine(({ vars, secrets }, context) => {
    for (const name of Object.keys(secrets).filter((one) => Object.hasOwn(vars, one)))
      context.addIssue({
        code: 'custom',
        path: ['secrets', name],
        message: 'this name is also under `vars`: remove one of them',
      });
  });

/** `cloudflare.pages_env`: variables and secrets of one environment of a Pages project. They take effect with its next deployment. */
export const pagesEnv: Op<Variables> = {
  adapter: 'cloudflare',
  name: 'pages_env',
  version: 1,
  credentials: [{ variable: 'CLOUDFLARE_API_TOKEN', createAt: 'https://dash.cloudflare.com/profile/api-tokens' }],
  baseUrl: { variable: 'CLOUDFLARE_API_URL', default: 'https://api.cloudflare.com/client/v4' },
  provider: z.strictObject({
    account: z.string().min(1).describe('Account ID.'),
    project: z.string().min(1).describe('Pages project name.'),
  }),
  params: paramsSchema,
  outputs: {
    preview_url: deployOutput("URL of the commit's latest deployment."),
    branch_url: deployOutput('Stable URL of the branch; otherwise that of the deployment.'),
    deployment_id: deployOutput("ID of the commit's latest deployment."),
  },
  keyParams: ['target'],
  effectForms: { addresses: ['env:*:*'], paths: ['vars.*', 'secrets.*'] },
  hiddenParams: ({ secrets }) => Object.keys(secrets ?? {}).map((name) => `secrets.${name}`),
  nothingLive: new Map(),
  defaults: (params, context) => ({ ...params, target: targetOf(params, context) }),
  writesEnvironment: (params, _provider, context) => targetOf(params, context),
  identity: identityFrom('account', 'project'),
  lockOn: (params) => `pages:${keyText(params, 'target')}:env`,
  destroy: ({ key }, call) => writeIfPresent(call, key, null),
  restore: ({ key }, { secret, form }, call) => writeIfPresent(call, key, writeOf(secret, form?.['secret'] === true)),
  awaitExternal: (params, call) => deploymentOutputs(keyText(params, 'target'), call),
  preflight: warnThatCodeStays((commit, { provider }) => ({
    message: `A rollback sets the variables of Pages project ${provider['project']}, but does not take its code back.`,
    hint: `At Cloudflare, roll back to the deployment of ${commit}. It has the variables that it was built with.`,
  })),
  listParams: ['target'],
  sharedSettingHint:
    'Pages has no values per branch. Use one that suits every preview, such as that of a staging database.',

  async read(params, call) {
    const { target, variables } = await readTarget(call, keyText(params, 'target'));
    const planned = plannedIn(params);
    const replaced = planned.filter(({ key }) => call.lastWrites?.get(key)?.updatedByThisRun);
    const warnings = [...planned.flatMap(exposureWarnings), ...earlyBuildWarnings(target, replaced, call)];
    return { resources: resourcesIn(variables, planned), outputs: {}, live: variables, warnings };
  },

  diff(params, { live }) {
    const changes = plannedIn(params).map((variable) => diffVariable(variable, live.get(variable.name)));
    // Without `unreadable`, the engine does not compare a secret with its last write.
    return literalAt(params, 'rewrite_secrets') === true
      ? changes.map(({ unreadable: _unreadable, ...change }) => change)
      : changes;
  },

  async apply(params, reading, changes, call) {
    const changed = changedAmong(plannedIn(params), changes);
    if (changed.length === 0) return { done: true, resources: reading.resources, created: [], outputs: {} };
    const config = await readTarget(call, keyText(params, 'target'));
    const creates = changed.filter(({ name }) => !reading.live.has(name));
    const taken = creates.find(({ name }) => config.variables.has(name));
    if (taken) throw createdMeanwhile(taken.label);
    const writes = changed.map(({ name, value, path, secret }) => [name, writeOf(known(value, path), secret)]);
    const after = await writeVariables(call, config, Object.fromEntries(writes));
    const wrangler = config.wranglerHash !== undefined && changed.some(({ secret }) => !secret);
    const notes = {
      redeploy: 'the next Pages deployment takes the values',
      ...(wrangler && {
        wrangler:
          'a Wrangler file configures this project, so a deployment can replace `vars`; move them to that file or to `secrets`',
      }),
    };
    const replaced = changed.filter(({ name }) => reading.live.has(name));
    const warnings = earlyBuildWarnings(config.target, replaced, call).filter(
      ({ message }) => !reading.warnings?.some((one) => one.message === message),
    );
    const created = creates.map(({ key }) => key);
    return { done: true, resources: resourcesIn(after, plannedIn(params)), created, outputs: {}, notes, warnings };
  },

  async lookup({ key, id }, call) {
    const variable = parseKey(key);
    if (id !== undefined && id !== variable.name) return undefined;
    const config = await orAbsent(readTarget(call, variable.target));
    return config && resourcesIn(config.variables, [variable])[0];
  },

  capture(key, { live }) {
    const secret = live.get(parseKey(key).name)?.text;
    return secret === undefined ? undefined : { secret };
  },

  captureWritten(key, params) {
    const { value } = plannedIn(params).find((variable) => variable.key === key) ?? {};
    return value?.kind === 'known' ? { secret: String(value.value), form: { secret: true } } : undefined;
  },

  async list(params, call) {
    const { target, variables } = await readTarget(call, keyText(params, 'target'));
    return [...variables].map(([name, stored]) => variableResource(variableAt(target, name), stored));
  },

  /** A key does not show the type. `secrets` is the safe place: replacing `keep` with a value there never exposes one. */
  adopt(keys) {
    const variables = keys.map(parseKey).filter(({ name }) => variableName.safeParse(name).success);
    return [...Map.groupBy(variables, ({ target }) => target)].map(([target, group]) => ({
      id: `pages-${target}`,
      params: { target, secrets: keepAll(group) },
      keys: group.map(({ key }) => key),
    }));
  },
};

const targetOf = (params: Params, { environment }: ReleaseContext): string =>
  String(params['target'] ?? (environment === 'production' ? 'production' : 'preview'));
const variableAt = (target: string, name: string): NamedVariable => ({
  key: `env:${target}:${name}`,
  name,
  label: labelOf(target, name),
});
const writeOf = (value: string, secret = false): VariableWrite => ({
  type: secret ? 'secret_text' : 'plain_text',
  value,
});

function parseKey(key: string): NamedVariable & { readonly target: string } {
  const [, target = '', ...name] = key.split(':');
  return { ...variableAt(target, name.join(':')), target };
}

const plannedIn = (params: ResolvedParams): PlannedVariable[] =>
  ['vars', 'secrets'].flatMap((map) =>
    manyValues(params, map).map(([name, value]) => ({
      ...variableAt(keyText(params, 'target'), name),
      path: `${map}.${name}`,
      value,
      secret: map === 'secrets',
    })),
  );

const resourcesIn = (live: Variables, variables: readonly NamedVariable[]): LiveResource[] =>
  variables.flatMap((variable) => {
    const stored = live.get(variable.name);
    return stored ? [variableResource(variable, stored)] : [];
  });

const earlyBuildWarnings = (target: string, replaced: readonly PlannedVariable[], { context }: OpCall): Problem[] =>
  target === 'preview' && context.scope !== mainScope
    ? replaced.flatMap((one) => replacedValueWarnings(one, context))
    : [];

function exposureWarnings({ path, label, value, secret }: PlannedVariable): Problem[] {
  if (value.kind !== 'known' && value.kind !== 'pending') return [];
  if (!secret && value.sensitive) {
    const message = `${label} has a secret value, but Cloudflare stores \`vars\` as plain text.`;
    return [{ code: 'SECRET_READABLE', message, hint: `Move \`${path}\` to \`secrets\`.` }];
  }
  if (!secret || value.ref !== undefined) return [];
  const message = `\`${path}\` is a literal, which anyone who can read the plan file can see.`;
  return [{ code: 'SECRET_READABLE', message, hint: 'Write `{ secret: env://NAME }`, or move it to `vars`.' }];
}

async function writeIfPresent(call: OpCall, key: string, write: VariableWrite): Promise<void> {
  const { target, name } = parseKey(key);
  const config = await orAbsent(readTarget(call, target));
  if (config?.variables.has(name)) await writeVariables(call, config, { [name]: write });
}
