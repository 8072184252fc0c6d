/** Release details from one source. `pullRequest: null` means there is no pull request; a missing field means unknown. */
export interface Facts {
  readonly environment?: string;
  readonly branch?: string;
  readonly sha?: string;
  readonly pullRequest?: number | null;
  readonly defaultBranch?: string;
}

/** For each field, the first source with a value wins. */
export function mergeFacts(...sources: readonly Facts[]): Facts {
  return Object.assign({}, ...[...sources].reverse().map(withoutEmpty)) as Facts;
}

/** An empty environment variable counts as unset. */
export const withoutEmpty = (facts: { readonly [K in keyof Facts]: Facts[K] | undefined }): Facts =>
  Object.fromEntries(Object.entries(facts).filter(([, value]) => value !== undefined && value !== ''));
