/** Checks what a plugin's module exports. */
import { z } from 'zod';
import { bundledOps } from '../../../shared/adapters/registry.ts';
import { codedError, type LockkeeperError } from '../../../shared/errors/error.ts';
import type { Op } from '../../../shared/model/op/op.ts';
import type { PluginSecretSource } from '../../../shared/secrets/plugin-source.ts';
import { isReservedScheme, schemeName } from '../../../shared/secrets/reference.ts';
import { quoted } from '../../../shared/text/quoted.ts';

export interface PluginExports {
  readonly adapters: readonly Op[];
  readonly secretSources: readonly PluginSecretSource[];
}

export const invalidPlugin = (entry: string, reason: string, hint?: string): LockkeeperError =>
  codedError('PLUGIN_INVALID', `Plugin ${quoted(entry)} in LOCKKEEPER_PLUGINS ${reason}.`, hint);

const method = z.custom((value) => typeof value === 'function', 'expected a function');
const schema = z.instanceof(z.ZodType as unknown as typeof Object, { error: 'expected a schema of zod 4' });
const name = z.string().regex(/^[a-z][a-z0-9_-]*$/, 'expected lower-case letters, digits, `_` and `-`');
const toolJob = z.never('only built-in ops run tool jobs').optional();
const methods = ['defaults', 'writesEnvironment', 'identity', 'read', 'diff', 'apply', 'lookup', 'destroy'];

const op = z.object({
  adapter: name,
  name,
  version: z.int(),
  credentials: z.array(z.object({ variable: z.string() })),
  baseUrl: z.object({ variable: z.string(), default: z.url() }).optional(),
  provider: schema,
  params: schema,
  outputs: z.record(z.string(), z.object({ available: z.enum(['immediate', 'external']) })),
  keyParams: z.array(z.string()),
  ...Object.fromEntries(methods.map((one) => [one, method])),
  stack: toolJob,
  command: toolJob,
});

const secretSource = z.object({
  scheme: z.string().regex(new RegExp(`^${schemeName}$`), 'expected a short lower-case name without `://`'),
  resolve: method,
});

const shape = z.object({ adapters: z.array(op).optional(), secretSources: z.array(secretSource).optional() });

/**
 * Adds a module's exports to those of the plugins before it.
 * @throws LockkeeperError PLUGIN_INVALID if they are malformed, or a name is taken.
 */
export function addExports(earlier: PluginExports, entry: string, module: Record<string, unknown>): PluginExports {
  // Node.js cannot find every name that a CommonJS module exports.
  const exported: Partial<PluginExports> = { ...(module['default'] as object), ...module };
  const [issue] = shape.safeParse(exported).error?.issues ?? [];
  if (issue) throw invalidPlugin(entry, `has an invalid ${quoted(z.core.toDotPath(issue.path))}: ${issue.message}`);
  const { adapters = [], secretSources = [] } = exported;
  if (adapters.length + secretSources.length === 0) {
    const hint =
      'Export `adapters`, a list of ops, or `secretSources`, as docs/guides/adapters.md#load-it-as-a-plugin describes.';
    throw invalidPlugin(entry, 'exports no adapters and no secret sources', hint);
  }
  // A plugin that is listed twice gives the same objects again.
  const all = {
    adapters: [...new Set([...earlier.adapters, ...adapters])],
    secretSources: [...new Set([...earlier.secretSources, ...secretSources])],
  };
  const taken = takenName(all);
  if (taken) throw invalidPlugin(entry, taken, 'Rename it in the plugin, or remove the plugin from the list.');
  return all;
}

function takenName({ adapters, secretSources }: PluginExports): string | undefined {
  const builtIn = adapters.find(({ adapter }) => bundledOps.some((one) => one.adapter === adapter));
  if (builtIn) return `cannot replace or extend the built-in adapter ${quoted(builtIn.adapter)}`;
  const source = secretSources.find(({ scheme }) => isReservedScheme(scheme));
  if (source) return `cannot replace the built-in secret source ${quoted(`${source.scheme}://`)}`;
  const names = [
    ...adapters.map((one) => `${one.adapter}.${one.name}`),
    ...secretSources.map(({ scheme }) => `${scheme}://`),
  ];
  const twice = names.find((one, index) => names.indexOf(one) < index);
  return twice && `defines ${quoted(twice)} a second time`;
}
