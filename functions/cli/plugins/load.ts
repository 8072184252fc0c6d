/** Loads the plugins in `LOCKKEEPER_PLUGINS` into this process (docs/guides/adapters.md#load-it-as-a-plugin). */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { setPluginOps } from '../../../shared/adapters/registry.ts';
import { codedError, hasCode, type LockkeeperError } from '../../../shared/errors/error.ts';
import { pluginsVariable } from '../../../shared/input/plugins-variable.ts';
import { sha256 } from '../../../shared/json/sha256.ts';
import { pluginSchemes } from '../../../shared/secrets/reference.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { loadedPlugins as loaded, type UnmergedPlugin } from '../backends/loaded-plugins.ts';
import { runnerHost } from '../backends/local/workers/runner-host.ts';
import { fetchMissing } from '../checkout/fetch-missing.ts';
import { inCi } from '../checkout/git/ci-variables.ts';
import { refuseForkCheckout } from '../checkout/pull-requests/job-checkout.ts';
import { type Checkout, resolveCheckout, resolveRelease } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import { addExports, type PluginExports } from './exports.ts';
import { type FileCheck, importPlugin } from './import-plugin.ts';
import { mergeCheck } from './merged-files.ts';
import { findProtection, type PluginUse } from './protection.ts';
import { pluginSecretSource } from './secret-source.ts';

/** These check files, so a pull request can use them with its own plugins in any environment. */
const fileCommands: readonly string[] = ['validate', 'schema', 'recipes'];
/** These only display state, and can do so without a plugin that they may not load. */
const displayCommands: readonly string[] = ['show', 'ui'];
/** These write, but run no line. */
const withoutLines = /^(state|keys|secrets|setup)\b/;

/**
 * Makes the plugins' ops and secret sources available to a command, if it can use them.
 * @throws LockkeeperError PLUGIN_INVALID, PLUGIN_UNMERGED; USAGE for a fork's checkout
 */
export async function loadPlugins(use: PluginUse & { readonly access: string }, context: Context): Promise<void> {
  const { command, input, access } = use;
  if (entriesIn(context.environment).length === 0) return;
  const isDisplay = displayCommands.includes(command);
  const isOnFiles = fileCommands.includes(command);
  if (access === 'read' ? !isDisplay && !isOnFiles : withoutLines.test(command)) return;
  if (input.installation !== undefined)
    return context.reporter.note(
      `${pluginsVariable} has no effect with --installation. ` +
        'An installation gets adapters when it is built: see docs/guides/adapters.md.',
    );
  if (!isOnFiles && inCi(context.environment))
    await refuseForkCheckout(input, context, runnerHost(context.cwd, context));
  const checkout = await checkoutOf(use, isOnFiles, context);
  const protection = isOnFiles || input.sim ? undefined : await findProtection(use, checkout, context);
  const before = loaded.protection;
  loaded.protection = protection ?? before;
  try {
    loaded.done ??= importAll(checkout, resolve(context.cwd, input.plan), context).catch((error: unknown) => {
      loaded.done = undefined;
      throw error;
    });
    await loaded.done;
    if (protection !== undefined && loaded.unmerged) throw refusal(protection, loaded.unmerged);
  } catch (error) {
    loaded.protection = before;
    if (!isDisplay || !hasCode(error, 'PLUGIN_UNMERGED')) throw error;
  }
}

const entriesIn = (environment: Context['environment']): string[] =>
  (environment[pluginsVariable] ?? '').split(/[,\n]/).flatMap((one) => one.trim() || []);

/** A CI job knows the default branch's name, and its checkout may lack that branch. */
async function checkoutOf({ input }: PluginUse, isOffline: boolean, context: Context): Promise<Checkout> {
  const { cwd, environment, reporter } = context;
  const release = inCi(environment) ? await resolveRelease(input, environment, cwd).catch(() => undefined) : undefined;
  if (release && !isOffline) await fetchMissing(release, reporter.note);
  return release ?? resolveCheckout(cwd);
}

const refusal = (protection: string, { entry, reason }: UnmergedPlugin): LockkeeperError =>
  codedError('PLUGIN_UNMERGED', `${protection}, so plugin ${quoted(entry)} must be merged, but ${reason}.`);

async function importAll(checkout: Checkout, planFile: string, context: Context): Promise<void> {
  const whyUnmerged = await mergeCheck(checkout.folder, checkout.repository.defaultBranch, planFile);
  const files = new Set<string>();
  const checkFor =
    (entry: string): FileCheck =>
    (file) => {
      files.add(file.path);
      const reason = loaded.unmerged && !loaded.protection ? undefined : whyUnmerged(file);
      if (reason === undefined) return;
      // mutation-point: plugins.merged-only
      if (loaded.protection) throw refusal(loaded.protection, { entry, reason });
      loaded.unmerged = { entry, reason };
    };
  const folders = [dirname(planFile), context.cwd, checkout.folder] as const;
  let exported: PluginExports = { adapters: [], secretSources: [] };
  for (const entry of entriesIn(context.environment))
    exported = addExports(exported, entry, await importPlugin(entry, folders, checkFor(entry)));

  setPluginOps(
    exported.adapters,
    () => loaded.unmerged && refusal('The run writes a protected environment', loaded.unmerged).problem,
  );
  pluginSchemes.clear();
  for (const { scheme } of exported.secretSources) pluginSchemes.add(scheme);
  loaded.secrets = pluginSecretSource(exported.secretSources, context.redactor);
  const contents = [...files].map((path) => sha256(readFileSync(path))).sort();
  loaded.digest = sha256(`${loaded.unmerged !== undefined} ${contents}`);
}
