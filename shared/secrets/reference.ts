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
  /** The 1Password CLI takes the full address. */
  | { readonly scheme: 'op'; readonly address: string };

export type Scheme = SecretReference['scheme'];
export type ReferenceTo<S extends Scheme> = Extract<SecretReference, { scheme: S }>;

/** Each scheme's syntax. Vault and Google addresses become URL paths, so they exclude dot segments and escapes. */
export const schemes: Readonly<Record<Scheme, { readonly form: string; readonly rest: RegExp }>> = {
  env: { form: 'env://NAME', rest: /^[A-Za-z_][A-Za-z0-9_]*$/ },
  'aws-sm': { form: 'aws-sm://id#KEY', rest: /^[\w/+=.@!:-]+(?:#[^#\s]+)?$/ },
  ssm: { form: 'ssm://name', rest: /^[\w/.:-]+$/ },
  doppler: { form: 'doppler://project/config/NAME', rest: /^[\w.-]+\/[\w.-]+\/[\w.-]+$/ },
  op: { form: 'op://vault/item/field', rest: /^[^/\p{Cc}]+\/[^/\p{Cc}]+\/[^/\p{Cc}]+(?:\/[^/\p{Cc}]+)?$/u },
  vault: { form: 'vault://mount/path#KEY', rest: /^\w[\w.@+=-]*(?:\/(?!\.\.?[/#])[\w.@+=:-]+)+#[^#\s]+$/ },
  'gcp-sm': { form: 'gcp-sm://project/secret[/version]', rest: /^\w[\w.:-]*\/[\w-]+(?:\/[\w-]+)?$/ },
};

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
  if (parts === undefined || !isScheme(parts.scheme)) return undefined;
  const { scheme, rest } = parts;
  if (!schemes[scheme].rest.test(rest) || rest.split(/[/#]/).some((segment) => segment.startsWith('-')))
    return undefined;
  return referenceOf(scheme, rest, text);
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
    case 'gcp-sm': {
      const [project = '', name = '', version = 'latest'] = rest.split('/');
      return { scheme, project, name, version };
    }
    case 'op':
      return { scheme, address };
  }
}

/** `rest` is unvalidated and could be a secret value, so never print it. */
function partsOf(text: string): { scheme: string; rest: string } | undefined {
  const [, scheme, rest] = /^([a-z][a-z0-9+.-]{0,19}):\/\/(.+)$/s.exec(text) ?? [];
  return scheme === undefined || rest === undefined ? undefined : { scheme, rest };
}

/** Explains why {@link parseReference} rejected the text. Quotes only the scheme, in case the user pasted the secret itself. */
export function describeInvalidReference(text: string): string {
  const scheme = partsOf(text)?.scheme;
  if (scheme === undefined)
    return `expected a secret address: write \`{ secret: env://NAME }\`, or one of ${supportedForms}`;
  if (!isScheme(scheme)) return `there is no secret source ${quoted(`${scheme}://`)}: use ${supportedForms}`;
  return `invalid ${quoted(`${scheme}://`)} address: write ${listed([schemes[scheme].form])}, with no segment empty or starting with \`-\``;
}
