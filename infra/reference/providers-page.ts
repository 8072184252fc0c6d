/** The generated parts of docs/reference/providers.md. */

import type { Adapter } from '../../shared/adapters/definition/adapter.ts';
import { providerAdapters } from '../../shared/adapters/registry.ts';
import { defaultTools } from '../../shared/iac/stack-tools.ts';
import type { Op, OpRegistry } from '../../shared/model/op/op.ts';
import { builtinRecipes } from '../../shared/plan/recipes/builtin/index.ts';
import { unsupportedRecipes } from '../../shared/plan/unsupported.ts';
import { code, codes, page, table } from './markdown.ts';
import { recipeChecks, sourceChecks, type TestedAgainst, testedAgainst, testTargets } from './provider-checks.ts';
import type { Lists } from './provider-lists.ts';

const verification = ({ validatedAgainst }: Adapter): string =>
  validatedAgainst
    ? `Op contract suite, with traffic validated against ${validatedAgainst}.`
    : 'Op contract suite on a fake with [listed assumptions](../../infra/simulator/assumptions.md).';

function testTarget(name: string): string {
  const [target, how]: TestedAgainst = testedAgainst[name] ?? ['Published description'];
  return how === undefined ? target : `${target} (${how})`;
}

function connectionRow({ title, ops }: Adapter): string[] {
  const each = (pick: (op: Op) => string | string[]): string => codes([...new Set(ops.flatMap(([op]) => pick(op)))]);
  return [
    title,
    each(({ credentials }) => credentials.map(({ variable }) => variable)),
    each(({ baseUrl }) => (baseUrl ? new URL(baseUrl.default).host : [])),
  ];
}

function testedTable(registry: OpRegistry): string {
  const row = (adapter: string, title: string, target: string, verified: string): string[] => [
    title,
    'adapter',
    codes(registry.ops(adapter).map((op) => `${adapter}.${op}`)),
    target,
    verified,
  ];
  const adapters = [
    ...providerAdapters.map((adapter) =>
      row(adapter.name, adapter.title, testTarget(adapter.name), verification(adapter)),
    ),
    ...defaultTools().map(({ op, reference }) =>
      row(op.adapter, reference.title, reference.testedAgainst, reference.verified),
    ),
  ];
  const recipes = [...builtinRecipes].map(([provider, { title = provider, source, ops }]) => {
    const { note = '', unvalidated } = recipeChecks[provider] ?? {};
    const verified = unvalidated
      ? `Written from its [generated client](${source}), with no schema validation.`
      : `Traffic validated against its [API description](${source}).`;
    return [
      title,
      'recipe',
      codes(Object.keys(ops).map((op) => `${provider}.${op}`)),
      testTarget(provider),
      `${verified} ${note}`.trim(),
    ];
  });
  const sources = Object.entries(sourceChecks).map(([scheme, [title, verified]]) => [
    title,
    'secret source',
    code(`${scheme}://`),
    testTarget(scheme),
    verified,
  ]);
  return table(
    ['Provider', 'Kind', 'Ops', 'Tested against', 'Verification'],
    [...adapters, ...recipes, ...sources].sort(([a = ''], [b = '']) => a.localeCompare(b, 'en')),
  );
}

/** Markdown needs a blank line between a marker and a table or heading. */
const block = (...sections: readonly string[]): string => `\n\n${page(...sections)}\n`;

export const providersPageLists = (registry: OpRegistry): Lists => ({
  connections: block(table(['Provider', 'Credentials', 'Host'], providerAdapters.map(connectionRow))),
  tested: block(table(['Tested against', 'Meaning'], Object.entries(testTargets)), testedTable(registry)),
  unsupported: codes(unsupportedRecipes),
});
