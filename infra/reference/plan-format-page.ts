import { z } from 'zod';
import { adapters } from '../../adapters.ts';
import type { Adapter } from '../../shared/adapters/definition/adapter.ts';
import { providerAdapters } from '../../shared/adapters/registry.ts';
import { defaultTools } from '../../shared/iac/stack-tools.ts';
import { allOps, type OpRegistry } from '../../shared/model/op/op.ts';
import { variableNames } from '../../shared/plan/context-variables.ts';
import { planFile } from '../../shared/plan/plan-file.ts';
import { overrideDescription } from '../../shared/plan/provider-override.ts';
import { reservedOps } from '../../shared/plan/read/reserved-ops.ts';
import { fileSchema, lineSchema } from '../../shared/plan/schema.ts';
import { fromForm, keepForm, secretForm, templateText } from '../../shared/plan/value-forms.ts';
import { type Scheme, schemes } from '../../shared/secrets/reference.ts';
import { MAX_DEPTH } from '../../shared/yaml/depth.ts';
import { MAX_TEXT } from '../../shared/yaml/tree.ts';
import { actionText, listItemText, resourceText } from './http-ops.ts';
import { code, codes, generatedFrom, keyTable, page, table } from './markdown.ts';
import { opSection } from './op-section.ts';
import { guideOf, typeOf } from './provider-lists.ts';
import { driftKinds, inputStates, lineStatuses, planStatuses } from './statuses.ts';

const example = `\`\`\`yaml
version: 1
providers:
  neon: { project: calm-river-12345678 }
  vercel: { project: storefront, team: acme }
changes:
  - id: database
    adapter: neon
    op: branch
    environments: [preview]
  - id: variables
    adapter: vercel
    op: env
    environments: [preview]
    values:
      DATABASE_URL: { from: database.connection_string }
      STRIPE_KEY: { secret: env://STRIPE_KEY }
      APP_NAME: shop-\${ctx.scope}
  - id: login
    adapter: clerk
    op: redirect_allow
    url: "\${lines.variables.branch_url}/callback"
    environments: [preview]
\`\`\``;

/** Generation fails if a variable is missing here or no longer exists. */
const variables: Readonly<Record<string, string>> = {
  'ctx.env': 'the environment of the run',
  'ctx.scope': '`pr-<number>`, `branch-<name>`, or `main` for the default branch',
  'ctx.slug':
    'the scope as a DNS label of at most 40 characters, for host names: `pr-<number>`, `main`, or `branch-<simplified name>-<hash of the exact name>`',
  'ctx.short_slug': 'the same in at most 12 characters, for short names: a branch is `b-<hash>`',
  'ctx.git.branch': 'the branch',
  'ctx.git.base_branch':
    "the branch that the pull request targets, or else the default branch. A local run takes it from `LOCKKEEPER_CTX_BASE_BRANCH`, or from GitHub's or GitLab's CI",
  'ctx.git.sha': 'the full commit SHA',
  'ctx.git.short_sha': 'its first seven characters',
  'ctx.pr.number': 'the pull request number; an error outside pull requests',
};

/** Generation fails if an op is missing here or no longer exists. */
const ops: Readonly<Record<string, string>> = {
  ...Object.fromEntries(providerAdapters.flatMap(opSummaries)),
  ...Object.fromEntries(defaultTools().map(({ op, reference }) => [typeOf(op), reference.summary])),
  'command.run':
    'A program from the commit, such as a migration, run in a tool job when its inputs change. The policy must enable `commands`. It runs before an approval only as a [rehearsal](schema-changes.md#rehearsal), and is never rolled back. See [Commands](../guides/commands.md).',
  'http.action': actionText,
  'http.list_item': listItemText,
  'http.resource': resourceText,
  'manual.step':
    'A task for a user. An apply prints the instructions, continues with independent lines and ends as `partial` (exit 2). Run `lockkeeper run confirm <line>`, or comment `/lockkeeper confirm <line>`, to resume. Steps are never rolled back. Other lines wait for one with `depends_on`.',
};

const rules = [
  `The file is one UTF-8 YAML 1.2 document. Limits, after expanding aliases: ${planFile.maxBytes / 1024 / 1024} MiB, ${MAX_DEPTH} nesting levels, ${MAX_TEXT.toLocaleString('en')} characters per string.`,
  'Unknown keys are errors. So is `null`, except in [a Helm line’s `values`](secrets.md#helm-values).',
  `\`\${…}\` must name a variable above or \`\${lines.<id>.<output>}\`. Write \`$\${\` for a literal \`\${\`. Substitution is single-pass and skips keys, provider blocks and \`from\`. Secret references cannot contain outputs or be embedded in a string.`,
  'Names ending in `_KEY`, `_SECRET`, `_TOKEN`, `PASSWORD`, `_PASS` or `PRIVATE` (case-insensitive) cannot have literal text or numbers: use `{ secret: … }` or `{ from: … }`. [Publishable keys](secrets.md#keys-and-passwords) are exempt.',
  'Where a parameter is text, an unquoted `1.10` or `0123` is used [as typed](secrets.md#how-values-are-read).',
  'Placeholders pasted from plan output, such as `(secret)`, are rejected.',
  'Dependencies cannot form a cycle or refer to a line excluded from the environment.',
  'Validation reports all errors at once, with their positions.',
];

/** Generates `docs/reference/plan-format.md`. */
export function planFormatPage(registry: OpRegistry): string {
  const found = allOps(registry);
  const sections = found.map((op, index) =>
    opSection(
      op,
      adapters.includes(op) ? 'A custom op from `adapters.ts`.' : described(ops, typeOf(op)),
      op.provider !== found[index - 1]?.provider,
    ),
  );
  rejectUnused(ops, found.map(typeOf));
  rejectUnused(variables, variableNames);
  return page(
    generatedFrom('the plan schema and the ops'),
    '# The plan file',
    '`release.plan.yaml` lists the changes that accompany your code. Each entry under `changes` is a *line*. Check the file with `lockkeeper validate`, which needs no credentials. Editors can use [`release.plan.schema.json`](../release.plan.schema.json).',
    example,
    `## Top-level keys\n\n${keyTable(fileSchema(z.unknown(), z.unknown()), { version: 'Format version: `1`.' })}`,
    `## Line keys\n\n${keyTable(lineSchema(z.unknown()).extend({ provider: z.unknown().optional().describe(`${overrideDescription} See [several projects](../guides/init.md#release-several-projects).`) }))}\n\nOther keys are parameters of the op. A line runs after the lines it references or lists in \`depends_on\`. Independent lines run in parallel.`,
    `## Values\n\n${valueForms()}`,
    `## Variables in text\n\n${table(
      ['Variable', 'Value'],
      variableNames.map((name) => [code(`\${${name}}`), described(variables, name)]),
    )}`,
    `## Rules\n\n${rules.map((rule) => `- ${rule}`).join('\n')}`,
    `## Ops\n\n${sections.join('\n\n')}`,
    `## Plan statuses\n\n${planStatuses()}\n\nA \`blocked\` or \`error\` line makes the plan exit with 1. With \`--json\`, \`inputs\` gives the state of each value:\n\n${inputStates()}`,
    `## Apply statuses\n\n${lineStatuses()}`,
    `## Drift\n\nDrift is a difference between live state and the ledger.\n\n${driftKinds()}`,
    `## Reserved ops\n\nThese are not implemented and fail with \`ADAPTER_UNKNOWN\` or \`OP_UNKNOWN\`: ${reservedOpList(registry)}.`,
  );
}

/** Where each secret scheme is read from. */
const sources: Readonly<Record<Scheme, { readonly terminal: string; readonly deployed: string }>> = {
  env: { terminal: 'the variable `NAME`', deployed: 'Secrets Manager: `lockkeeper/<environment>/NAME`' },
  'aws-sm': {
    terminal: 'Secrets Manager, with [your AWS credentials](secrets.md#aws)',
    deployed: 'Secrets Manager, by name or ARN; `#KEY` selects a JSON property',
  },
  ssm: { terminal: 'Parameter Store, likewise', deployed: 'Parameter Store, decrypted' },
  doppler: { terminal: 'the Doppler CLI', deployed: 'the Doppler API' },
  op: { terminal: 'the 1Password CLI', deployed: 'a 1Password Connect server' },
  vault: { terminal: 'the Vault API, KV version 1 or 2', deployed: 'the same' },
  infisical: { terminal: 'the Infisical API', deployed: 'the same' },
  'gcp-sm': { terminal: 'the gcloud CLI', deployed: 'the Google Secret Manager API' },
};

const secretSources = table(
  ['Secret', 'Local run', 'Deployed installation'],
  Object.entries(sources).map(([scheme, { terminal, deployed }]) => [
    code(schemes[scheme as Scheme].form),
    terminal,
    deployed,
  ]),
);

function valueForms(): string {
  const form = (written: string, schema: z.ZodType) => [code(written), schema.meta()?.description ?? ''];
  return table(
    ['Syntax', 'Meaning'],
    [
      ['a literal', 'Text, number or boolean. Visible in plans, comments and receipts.'],
      form('text with ${lines.<id>.<output>}', templateText),
      form('{ from: line.output }', fromForm),
      form('{ secret: env://NAME }', secretForm),
      form('{ keep: true }', keepForm),
    ],
  ).concat(
    `\n\n${secretSources}\n\nA run resolves each secret once, if the policy allows it, and stores it encrypted until the run finishes. An unresolved secret blocks the lines that use it.`,
  );
}

function opSummaries(adapter: Adapter): string[][] {
  const guide = guideOf(adapter);
  return adapter.ops.map(([op, summary]) => [
    typeOf(op),
    guide && !summary.includes(' See [') ? `${summary} See [${adapter.title}](../${guide}).` : summary,
  ]);
}

const reservedOpList = (registry: OpRegistry): string =>
  codes(
    Object.entries(reservedOps).flatMap(([adapter, names]) =>
      names.flatMap((name) => (registry.find(adapter, name) ? [] : `${adapter}.${name}`)),
    ),
  );

function described(texts: Readonly<Record<string, string>>, name: string): string {
  const text = texts[name];
  if (text !== undefined) return text;
  throw new Error(`infra/reference/plan-format-page.ts has no description of ${name}`);
}

function rejectUnused(texts: Readonly<Record<string, string>>, names: readonly string[]): void {
  const leftOver = Object.keys(texts).filter((name) => !names.includes(name));
  if (leftOver.length > 0)
    throw new Error(`infra/reference/plan-format-page.ts describes unknown names: ${leftOver.join(', ')}`);
}
