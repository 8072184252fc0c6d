/** The job's copy of `Pulumi.<stack>.yaml`: where it comes from, and the values that are set in it. */
import { copyFileSync, lstatSync, writeFileSync } from 'node:fs';
import { extname, join, posix, resolve } from 'node:path';
import { parse, parseDocument } from 'yaml';
import { z } from 'zod';
import { orUndefined } from '../../../shared/errors/error.ts';
import { configGetArgs, configSetArgs } from '../../../shared/iac/pulumi/commands/arguments.ts';
import { decodeText } from '../../../shared/input/decode.ts';
import { maxBytes, readFileUpTo } from '../../../shared/input/limits.ts';
import { inputBytes } from '../../../shared/json/input-bytes.ts';
import { childNode, rootNode, textIn } from '../../../shared/json/json-node.ts';
import { isPlainMap } from '../../../shared/json/json-value.ts';
import { parseJson } from '../../../shared/json/parse-json.ts';
import { pathInSource } from '../checkout/source.ts';
import { ToolFailed } from '../diagnostics/tool-failed.ts';
import type { StackContext } from '../stack/driver.ts';
import { isStackMissing, parseOrFail, pulumi, requireSuccess } from './call.ts';
import { projectFileOf, stackOf } from './prepare.ts';

export interface ConfigValue {
  readonly name: string;
  readonly value: string;
  readonly isSecret: boolean;
}

const projectKeys = z.object({ name: z.string(), stackConfigDir: z.string() }).partial();
const settingsKeys = z.object({
  secretsprovider: z.string().nullish(),
  encryptionsalt: z.string().nullish(),
  encryptedkey: z.string().nullish(),
  config: z.record(z.string(), z.unknown()).nullish(),
});
type Settings = z.infer<typeof settingsKeys>;

/** Pulumi's parser also ends a line at a lone carriage return. */
const textOf = (file: string): string =>
  decodeText(readFileUpTo(file, maxBytes.stackFile))?.replace(/\r\n?/g, '\n') ?? '';

/** Pulumi reports a file that is invalid. */
const readKeys = <Keys>(file: string, schema: z.ZodType<Keys>): Partial<Keys> =>
  orUndefined(() => schema.parse(parse(textOf(file), { logLevel: 'error', uniqueKeys: false }))) ?? {};

export const projectName = (job: StackContext): string => readKeys(projectFileOf(job), projectKeys).name ?? '';

function settingsFile(job: StackContext, stack: string): string {
  const project = projectFileOf(job);
  const { stackConfigDir = '.' } = readKeys(project, projectKeys);
  return resolve(join(job.root, stackConfigDir), `Pulumi.${posix.basename(stack)}${extname(project)}`);
}

/** The file of `config_from`, unless the stack has its own. @throws ToolFailed `source-unusable` */
function templateFile(job: StackContext): string | undefined {
  const { configFrom } = job.work.root;
  if (configFrom === undefined || lstatSync(settingsFile(job, stackOf(job)), { throwIfNoEntry: false }))
    return undefined;
  return pathInSource(job.source, job.root, settingsFile(job, configFrom), 'file');
}

export interface StackSettings {
  /** What `stack init` has to be told, or it would replace the settings' key. */
  readonly secretsProvider: string;
  /** What is still to be set, with {@link setConfig}. */
  readonly config: readonly ConfigValue[];
}

/**
 * Gives a stack without a settings file that of `config_from`. The stack itself need not exist.
 * @throws ToolFailed `source-unusable`, `init-failed`, `not-understood`
 */
export async function prepareSettings(job: StackContext): Promise<StackSettings> {
  const own = settingsFile(job, stackOf(job));
  const template = templateFile(job);
  const settings = readKeys(template ?? own, settingsKeys);
  const secretsProvider = settings.secretsprovider || (settings.encryptionsalt ? 'passphrase' : 'default');
  if (template === undefined) return { secretsProvider, config: lineConfig(job) };
  const hasKey = Boolean(settings.encryptionsalt || settings.encryptedkey);
  if (settings.secretsprovider && !hasKey) writeFileSync(own, withoutProvider(textOf(template)));
  else copyFileSync(template, own);
  return { secretsProvider, config: [...(hasKey ? [] : await templateSecrets(job, settings)), ...lineConfig(job)] };
}

/** With a provider but no key in the file, each job would make a new key. Without either, it uses the state's. */
function withoutProvider(text: string): string {
  const document = parseDocument(text, { uniqueKeys: false });
  document.delete('secretsprovider');
  return document.toString({ lineWidth: 0 });
}

const lineConfig = ({ work }: StackContext): ConfigValue[] =>
  Object.entries(work.variables).map(([name, value]) => ({
    name,
    value: String(value),
    isSecret: work.secretVariables.includes(name) || Boolean(work.structured?.[name]?.secrets?.length),
  }));

/** In a file without a key, as on Pulumi Cloud, only the template's own stack can decrypt the secure values. */
async function templateSecrets(job: StackContext, { config }: Settings): Promise<ConfigValue[]> {
  const stack = posix.join(posix.dirname(stackOf(job)), job.work.root.configFrom ?? '');
  const values: ConfigValue[] = [];
  for (const [name, written] of Object.entries(config ?? {})) {
    if (secureParts(written, undefined).length === 0) continue;
    const end = await pulumi(job, configGetArgs(stack, name));
    if (isStackMissing(end))
      throw new ToolFailed({
        cause: 'init-failed',
        message: `The file of \`config_from\` has secure values but no key, and the stack ${stack} that could decrypt them does not exist.`,
      });
    const { stdout } = requireSuccess(job, end, { what: 'pulumi config get', cause: 'init-failed' });
    const { value, whole } = parseOrFail('pulumi config get', () => {
      const printed = rootNode(parseJson(inputBytes(stdout)));
      const value = textIn(childNode(printed, 'value'));
      return { value, whole: childNode(printed, 'objectValue').value ?? value };
    });
    job.log.addSecret(secureParts(written, whole));
    values.push({ name, value, isSecret: true });
  }
  return values;
}

/** The parts of a decrypted value that the file has as `secure`. */
function secureParts(written: unknown, decrypted: unknown): unknown[] {
  if (isPlainMap(written) && Object.keys(written).join() === 'secure') return [decrypted];
  if (typeof written !== 'object' || written === null) return [];
  return Object.entries(written).flatMap(([key, part]) => secureParts(part, Object(decrypted)[key]));
}

/** @throws ToolFailed `init-failed` */
export async function setConfig(job: StackContext, config: readonly ConfigValue[]): Promise<void> {
  for (const { name, value, isSecret } of config) {
    // Pulumi strips one trailing newline.
    const end = await pulumi(job, configSetArgs(stackOf(job), name, isSecret), { input: `${value}\n` });
    requireSuccess(job, end, { what: 'pulumi config set', cause: 'init-failed' });
  }
}
