import { listed, quoted } from '../text/quoted.ts';

/** A parsed `{ secret: … }` address. */
export type SecretReference =
  | { readonly scheme: 'env'; readonly name: string }
  /** `key` selects one property of a JSON secret. */
  | { readonly scheme: 'aws-sm'; readonly id: string; readonly key?: string }
  | { readonly scheme: 'ssm'; readonly name: string }
  | { readonly scheme: 'doppler'; readonly project: string; readonly config: string; readonly name: string }
  | { readonly scheme: 'vault'; readonly path: string; readonly key: string }
  | { readonly scheme: 'gcp-sm'; readonly project: string; readonly name: string; readonly version: string }
  | {
      readonly scheme: 'infisical';
      readonly project: string;
      readonly environment: string;
      /** Starts with `/`. */
      readonly folder: string;
      readonly name: string;
      /** Whether references to other secrets are replaced by their values. */
      readonly form: 'expanded' | 'raw';
    }
  /** The 1Password CLI takes the full address. */
  | { readonly scheme: 'op'; readonly address: string }
  /** `<source>://<name>`, where a plugin provides the source. */
  | { readonly scheme: 'plugin'; readonly source: string; readonly name: string };

/** The built-in schemes. */
export type Scheme = Exclude<SecretReference['scheme'], 'plugin'>;
export type ReferenceTo<S extends Scheme> = Extract<SecretReference, { scheme: S }>;

/** Each scheme's syntax. Vault, Infisical and Google addresses become URL paths, so they exclude dot segments and escapes. */
export const schemes: Readonly<Record<Scheme, { readonly form: string; readonly rest: RegExp }>> = {
  env: { form: 'env://NAME', rest: /^[A-Za-z_][A-Za-z0-9_]*$/ },
  'aws-sm': { form: 'aws-sm://id#KEY', rest: /^[\w/+=.@!:-]+(?:#[^#\s]+)?$/ },
  ssm: { form: 'ssm://name', rest: /^[\w/.:-]+$/ },
  doppler: { form: 'doppler://project/config/NAME', rest: /^[\w.-]+\/[\w.-]+\/[\w.-]+$/ },
  op: { form: 'op://vault/item/field', rest: /^[^/\p{Cc}]+\/[^/\p{Cc}]+\/[^/\p{Cc}]+(?:\/[^/\p{Cc}]+)?$/u },
  vault: { form: 'vault://mount/path#KEY', rest: /^\w[\w.@+=-]*(?:\/(?!\.\.?[/#])[\w.@+=:-]+)+#[^#\s]+$/ },
  infisical: { form: 'infisical://project/environment/[folder/]NAME', rest: /^(?:[\w-]+\/){2,}\w[\w.-]*(?:#raw)?$/ },
  'gcp-sm': { form: 'gcp-sm://project/secret[/version]', rest: /^\w[\w.:-]*\/[\w-]+(?:\/[\w-]+)?$/ },
};

/** The form of any scheme's name, as the source of a regular expression. */
export const schemeName = '[a-z][a-z0-9+.-]{0,19}';

/** The schemes of the plugins that this process has loaded. Always empty in an installation. */
export const pluginSchemes = new Set<string>();

export const knownSchemes = (): string[] => [...new Set([...Object.keys(schemes), ...pluginSchemes])];

/** Whether no plugin may provide the scheme. Version 0.2.0 advised a plugin for Infisical, so such a plugin replaces the built-in source. */
export const isReservedScheme = (text: string): boolean => isScheme(text) && text !== 'infisical';

const isScheme = (text: string): text is Scheme => Object.hasOwn(schemes, text);
const supportedForms = Object.values(schemes)
  .map(({ form }) => quoted(form))
  .join(', ');

/**
 * Returns undefined for an invalid address ({@link describeInvalidReference} explains why). Segments may not start with `-`, because a
 * CLI-backed source would read them as options.
 */
export function parseReference(text: string): SecretReference | undefined {
  const parts = partsOf(text);
  if (parts === undefined) return undefined;
  const { scheme, rest } = parts;
  const segments = rest.split(/[/#]/);
  if (segments.some((segment) => segment.startsWith('-'))) return undefined;
  if (isScheme(scheme) && !pluginSchemes.has(scheme))
    return schemes[scheme].rest.test(rest) ? referenceOf(scheme, rest, text) : undefined;
  // A source may put the name into a path or URL, where these would lead out of what the policy allows.
  const isPlain = !/[\s\p{Cc}%\\?]/u.test(rest) && !segments.includes('..');
  return pluginSchemes.has(scheme) && isPlain ? { scheme: 'plugin', source: scheme, name: rest } : undefined;
}

function referenceOf(scheme: Scheme, rest: string, address: string): SecretReference {
  switch (scheme) {
    case 'env':
    case 'ssm':
      return { scheme, name: rest };
    case 'aws-sm': {
      const [id = rest, key] = rest.split('#');
      return key === undefined ? { scheme, id } : { scheme, id, key };
    }
    case 'doppler': {
      const [project = '', config = '', name = ''] = rest.split('/');
      return { scheme, project, config, name };
    }
    case 'vault': {
      const [path = '', key = ''] = rest.split('#');
      return { scheme, path, key };
    }
    case 'infisical': {
      const [project = '', environment = '', ...path] = rest.replace(/#raw$/, '').split('/');
      const form = rest.endsWith('#raw') ? 'raw' : 'expanded';
      return { scheme, project, environment, folder: `/${path.slice(0, -1).join('/')}`, name: path.at(-1) ?? '', form };
    }
    case 'gcp-sm': {
      const [project = '', name = '', version = 'latest'] = rest.split('/');
      return { scheme, project, name, version };
    }
    case 'op':
      return { scheme, address };
  }
}

const addressPattern = new RegExp(`^(${schemeName})://(.+)$`, 's');

/** `rest` is unvalidated and could be a secret value, so never print it. */
function partsOf(text: string): { scheme: string; rest: string } | undefined {
  const [, scheme, rest] = addressPattern.exec(text) ?? [];
  return scheme === undefined || rest === undefined ? undefined : { scheme, rest };
}

/** Explains why {@link parseReference} rejected the text. Quotes only the scheme, in case the user pasted the secret itself. */
export function describeInvalidReference(text: string): string {
  const scheme = partsOf(text)?.scheme;
  if (scheme === undefined)
    return `expected a secret address: write \`{ secret: env://NAME }\`, or one of ${supportedForms}`;
  const source = quoted(`${scheme}://`);
  if (pluginSchemes.has(scheme))
    return `invalid ${source} address: remove spaces, \`%\`, \`?\`, backslashes, \`..\` and any segment's leading \`-\``;
  if (!isScheme(scheme))
    return `there is no secret source ${source}: use ${supportedForms}, or list its plugin in LOCKKEEPER_PLUGINS`;
  return `invalid ${source} address: write ${listed([schemes[scheme].form])}, with no segment empty or starting with \`-\``;
}

/** The environment secrets that each external store requires. The prefix leaves names such as `DOPPLER_TOKEN` free for plans. */
export const storeSettings: Readonly<Partial<Record<SecretReference['scheme'], readonly string[]>>> = {
  doppler: ['LOCKKEEPER_DOPPLER_TOKEN'],
  op: ['LOCKKEEPER_OP_CONNECT_HOST', 'LOCKKEEPER_OP_CONNECT_TOKEN'],
  vault: ['LOCKKEEPER_VAULT_ADDR', 'LOCKKEEPER_VAULT_TOKEN'],
  'gcp-sm': ['LOCKKEEPER_GCP_CREDENTIALS'],
  infisical: ['LOCKKEEPER_INFISICAL_URL', 'LOCKKEEPER_INFISICAL_CLIENT_ID', 'LOCKKEEPER_INFISICAL_CLIENT_SECRET'],
};

const reservedSettings: readonly string[] = [...Object.values(storeSettings).flat(), 'LOCKKEEPER_INFISICAL_TOKEN'];

/** Returns the store setting that a reference names, including by ARN or through Parameter Store's view of Secrets Manager. */
export function storeSettingIn(reference: SecretReference): string | undefined {
  if (reference.scheme !== 'env' && reference.scheme !== 'ssm' && reference.scheme !== 'aws-sm') return undefined;
  const parts = (reference.scheme === 'aws-sm' ? reference.id : reference.name).toUpperCase().split(/\W/);
  return reservedSettings.find((name) => parts.includes(name));
}
