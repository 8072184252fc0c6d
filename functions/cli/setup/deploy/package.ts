import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { defaultStack, placeholders, type SetupPackage } from '../../../../infra/constructs/settings.ts';
import { sha256 } from '../../../../shared/json/sha256.ts';

/** The bundled CLI is in dist/cli. The second path is for running from source. */
const dist = join(
  import.meta.dirname,
  existsSync(join(import.meta.dirname, '../setup.json')) ? '..' : '../../../../dist',
);

export const readSetupPackage = (): SetupPackage =>
  JSON.parse(readFileSync(join(dist, 'setup.json'), 'utf8')) as SetupPackage;

export function zipFunction(entry: string): Uint8Array {
  const folder = join(dist, 'functions', entry);
  const files = Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name))]));
  // Unix mode 644: Lambda reads the files as another user.
  return zipSync(files, { level: 1, os: 3, attrs: 0o100644 * 0x10000 });
}

export interface RenderedTemplate {
  readonly body: string;
  /** Also the output `TemplateHash`, which tells a later setup whether the template has changed. */
  readonly hash: string;
  readonly resources: readonly SetupPackage['template']['Resources'][string][];
}

/** The name that the CDK derives from the stack name. It must be unique, and the same name lets a CDK app take over without replacing the bus. */
function eventBusName(stack: string): string {
  const hash = createHash('md5').update(`${stack}/Events/Bus`).digest('hex').slice(0, 8).toUpperCase();
  return `${stack.replace(/Events$/, '').replaceAll('-', '')}EventsBus${hash}`;
}

/** Fills in the packaged template, and adds `variables` to each function's environment. */
export function renderTemplate(
  { template }: SetupPackage,
  values: typeof placeholders & { stack: string },
  variables: Readonly<Record<string, string>> = {},
): RenderedTemplate {
  const names = Object.keys(placeholders) as (keyof typeof placeholders)[];
  const filled = JSON.parse(JSON.stringify(template), (key, value: unknown) => {
    if (key === 'Name' && value === eventBusName(defaultStack)) return eventBusName(values.stack);
    if (key === 'Variables') return { ...(value as object), ...variables };
    return typeof value === 'string'
      ? names.reduce((text, name) => text.replaceAll(placeholders[name], () => values[name]), value)
      : value;
  }) as SetupPackage['template'] & { Outputs?: object };
  const hash = sha256(JSON.stringify(filled));
  return {
    hash,
    resources: Object.values(filled.Resources),
    body: JSON.stringify({ ...filled, Outputs: { ...filled.Outputs, TemplateHash: { Value: hash } } }),
  };
}
