import { z } from 'zod';
import type { CredentialSpec } from '../../http/credential.ts';
import { canonicalJson } from '../../json/canonical-json.ts';
import { isPlainMap } from '../../json/json-value.ts';
import { valueAt } from '../../json/pointer.ts';
import type { Params, ProviderBlock } from '../../model/config/plan.ts';
import type { Connection, OpCall } from '../../model/op/call.ts';
import type { Step } from '../../model/op/kinds.ts';
import type { Op } from '../../model/op/op.ts';
import { isValue, type ResolvedParams, type Value } from '../../model/op/value.ts';
import { noResource } from '../../plan/params/no-resource.ts';
import { invalid, known, oneValue } from '../../plan/params/param.ts';
import { leaves } from '../../plan/resolve.ts';
import { fromForm, scalar, templateText } from '../../plan/value-forms.ts';
import { didYouMean } from '../../text/nearest.ts';
import { quoted } from '../../text/quoted.ts';
import { get } from '../http/requests.ts';
import { connection, credentialsFor, keepsType, provider, providerFor } from '../http-api/api-block.ts';
import { expandPath, placeholder, placeholdersIn } from '../http-api/placeholders.ts';
import { fieldName, path as requestPath, variableName } from '../http-api/request-params.ts';
import { orGone } from '../http-api/status-errors.ts';
import { createdField } from '../params/created-fields.ts';
import { stateDigest } from '../params/digest.ts';

const verify = z
  .strictObject({
    api: z.string().min(1).describe('Name of an API under `providers.manual`.'),
    path: requestPath,
    match: z.record(fieldName, z.union([scalar, templateText, fromForm])).optional(),
    absent_status: z.array(z.int().min(400).max(599)).optional(),
  })
  .describe(
    'GET request that checks the step on every run: `{ api, path, match, absent_status }`. The step is done if it succeeds and all `match` fields match. 404 or an `absent_status` means not done. A confirmation overrides the check. A run that waits does not poll it.',
  );

/** Narrows the provider block to the `verify` API. Empty if the line has no `verify`. */
function providerOf(
  blocks: ProviderBlock,
  { verify: check }: Params,
  variableOf: (name: string) => string | undefined,
): ProviderBlock {
  return isPlainMap(check) ? providerFor(blocks, check as Params, variableOf, 'manual') : {};
}

/** A step without `verify` sends no requests, so it gets a dummy URL. */
function connectionOf(narrowed: ProviderBlock, credential: (spec: CredentialSpec) => string): Connection {
  return Object.keys(narrowed).length === 0
    ? { baseUrl: 'https://nowhere.invalid', headers: {} }
    : connection(narrowed, credential);
}

/** Whether the API shows the step as done. Undefined if the line has no `verify`. */
async function verifyStep(given: ResolvedParams, call: OpCall): Promise<boolean | undefined> {
  const check = given['verify'] as ResolvedParams | undefined;
  if (check === undefined) return undefined;
  const vars = Object.entries((given['vars'] ?? {}) as ResolvedParams).flatMap(([name, value]) =>
    isValue(value) ? [[name, known(value, name)] as const] : [],
  );
  const path = expandPath(known(check['path'] as Value, 'verify.path'), Object.fromEntries(vars));
  const answer = await orGone(
    get(call, path, z.unknown()).then((found) => ({ found })),
    statusesIn(check),
  );
  if (answer === undefined) return false;
  return Object.entries((check['match'] ?? {}) as Record<string, Value>).every(([at, wanted]) => {
    const found = valueAt(answer.found, at);
    return found !== undefined && wanted.kind === 'known' && canonicalJson(found) === canonicalJson(wanted.value);
  });
}

const statusesIn = (check: ResolvedParams): readonly number[] => {
  const listed = check['absent_status'];
  return Array.isArray(listed) ? listed.map((status) => Number(known(status as Value, 'absent_status'))) : [];
};

/** Substitutes placeholders in a single pass. */
const interpolate = (text: string, lookUp: (name: string) => string): string =>
  text.replace(placeholder, (_whole, name: string) => lookUp(name));

/** @throws LockkeeperError PARAM_INVALID for an undefined placeholder, which is usually a typo. */
function validatePlaceholders(param: string, text: string, vars: readonly string[]): void {
  const unknown = placeholdersIn(text).find((name) => !vars.includes(name));
  if (unknown === undefined) return;
  const what = `\`${param}\` uses ${quoted(`{${unknown}}`)}, which is not defined in \`vars\`${didYouMean(unknown, vars)}`;
  throw invalid(`${what}: define it, or add spaces (\`{ ${unknown} }\`) to use it as plain text.`);
}

/** Accepts a literal, template or `from` reference, but not `secret` or `keep`. */
const nonSecret = <T extends z.ZodType>(literal: T) => z.union([literal, templateText, fromForm]);
const markdown = z.string().trim().min(1);

const params = z.strictObject({
  title: z
    .union([
      z
        .string()
        .min(1)
        .max(200)
        .regex(/^[^\r\n]+$/, 'the title must be a single line'),
      templateText,
    ])
    .describe('One-line summary that identifies the step. Changing it creates a new step.'),
  instructions: nonSecret(markdown).describe('Instructions in Markdown. Changing them requires a new confirmation.'),
  undo: nonSecret(markdown)
    .optional()
    .describe('Undo instructions in Markdown. If set, a destroy waits until the undo is confirmed.'),
  vars: z
    .record(variableName, nonSecret(scalar))
    .optional()
    .describe('Values for `{name}` placeholders in `title`, `instructions`, `undo` and `verify.path`.'),
  verify: verify.optional(),
});

const texts = ['title', 'instructions', 'undo'] as const;

/** `manual.step`: shows instructions and waits until a user confirms them. It has no outputs, so other lines refer to it with `depends_on`. */
export const step: Op<undefined> = {
  ...noResource,
  adapter: 'manual',
  name: 'step',
  version: 1,
  provider,
  providerFor: providerOf,
  credentialsFor,
  connection: connectionOf,
  params,
  keyParams: ['title', 'vars'],
  effectForms: { addresses: ['step:*'] },
  keepsType,
  identity: async () => ({}),
  manual: { step: stepOf, seen: verifyStep },

  defaults(given) {
    const vars = Object.keys((given['vars'] ?? {}) as object);
    for (const name of texts) {
      const text = given[name];
      if (typeof text === 'string') validatePlaceholders(name, text, vars);
    }
    const check = given['verify'];
    if (isPlainMap(check) && typeof check['path'] === 'string')
      validatePlaceholders('verify.path', check['path'], vars);
    return given;
  },

  /** Always returns one change. The engine decides from the ledger whether the step is already done. */
  diff(given) {
    const title = renderText(given, 'title') ?? '';
    const instructions = isKnown(given)
      ? { hash: stateDigest({ title, instructions: renderText(given, 'instructions') ?? '' }) }
      : {};
    // `verify` is not part of the user's task, so the diff omits it.
    const displayed = leaves(given).filter(({ path }) => !path.startsWith('verify'));
    const fields = displayed.map(({ path, value }) => createdField(path, value));
    return [{ key: `step:${title}`, kind: 'create', label: title, ...instructions, fields }];
  },
};

const isKnown = (given: ResolvedParams): boolean => leaves(given).every(({ value }) => value.kind === 'known');

function stepOf(given: ResolvedParams): Step {
  for (const { path, value } of leaves(given)) {
    if (value.kind === 'keep' || value.kind === 'unresolved' || value.sensitive)
      throw invalid(`\`${path}\` cannot be secret, because manual steps are displayed in full.`);
  }
  const undo = renderText(given, 'undo');
  return {
    title: renderText(given, 'title') ?? '',
    instructions: renderText(given, 'instructions') ?? '',
    ...(undo === undefined ? {} : { undo }),
  };
}

/** Substitutes `vars` into the text. Pending values keep the engine's placeholder. */
function renderText(given: ResolvedParams, name: (typeof texts)[number]): string | undefined {
  const text = oneValue(given, name);
  if (text === undefined) return undefined;
  const vars = (given['vars'] ?? {}) as ResolvedParams;
  const shown = interpolate(textOf(text), (variable) => {
    const value = vars[variable];
    return value !== undefined && isValue(value) ? textOf(value) : `{${variable}}`;
  });
  return name === 'title' ? shown.replace(/\s+/g, ' ').trim() : shown;
}

const textOf = (value: Value): string => (value.kind === 'known' ? String(value.value) : '');
