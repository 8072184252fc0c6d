import { createHash } from 'node:crypto';
import { strToU8, zipSync } from 'fflate';
import { defaultInstallation, placeholders, type SetupPackage } from '../../../../infra/constructs/settings.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';
import { readFunctionArchive } from '../../../../shared/platform/aws/function-archive.ts';
import { dist } from '../../doctor/installation/local-build.ts';

export function zipFunction(entry: string): Uint8Array {
  const texts = Object.entries(readFunctionArchive(dist)[entry] ?? {});
  const files = Object.fromEntries(texts.map(([name, text]) => [name, strToU8(text)]));
  // Unix mode 644: Lambda reads the files as another user.
  return zipSync(files, { level: 1, os: 3, attrs: 0o100644 * 0x10000 });
}

export interface RenderedTemplate {
  readonly body: string;
  /** Also the output `TemplateHash`, which tells a later setup whether the template has changed. */
  readonly hash: string;
  readonly resources: readonly SetupPackage['template']['Resources'][string][];
}

/**
 * The name that the CDK derives from the installation's name. It must be unique, and the same name lets a CDK app take
 * over without replacing the bus.
 */
function eventBusName(installation: string): string {
  const hash = createHash('md5').update(`${installation}/Events/Bus`).digest('hex').slice(0, 8).toUpperCase();
  return `${installation.replace(/Events$/, '').replaceAll('-', '')}EventsBus${hash}`;
}

/** Fills in the packaged template, and adds `variables` to each function's environment. */
export function renderTemplate(
  { template }: SetupPackage,
  values: typeof placeholders & { installation: string },
  variables: Readonly<Record<string, string>> = {},
): RenderedTemplate {
  const names = Object.keys(placeholders) as (keyof typeof placeholders)[];
  const filled = JSON.parse(JSON.stringify(template), (key, value: unknown) => {
    if (key === 'Name' && value === eventBusName(defaultInstallation)) return eventBusName(values.installation);
    if (key === 'Variables') return { ...(value as object), ...variables };
    return typeof value === 'string'
      ? names.reduce((text, name) => text.replaceAll(placeholders[name], () => values[name]), value)
      : value;
  }) as SetupPackage['template'];
  const hash = sha256(JSON.stringify(filled));
  const Outputs = { ...filled.Outputs, TemplateHash: { Value: hash } };
  return { hash, resources: Object.values(filled.Resources), body: JSON.stringify({ ...filled, Outputs }) };
}

export const secretNamesOf = ({ resources }: RenderedTemplate): string[] =>
  resources
    .filter(({ Type }) => Type === 'AWS::SecretsManager::Secret')
    .map(({ Properties }) => String(Properties?.['Name']));
