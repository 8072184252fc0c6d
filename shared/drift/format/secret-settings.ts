/**
 * Tells a structured secret's settings from its credentials. A document holds both, as `"type": "prometheus"` beside a
 * password. Masking a word that the plan also uses as a name hides the plan, and reveals the word by where it is missing.
 */

export interface Settings {
  /** Whether this part of a secret is plain, and a reader sees it anyway. Never ask about a whole secret or a credential. */
  has(part: string): boolean;
  /** Adds names that readers see. Returns whether that changes an earlier answer of `has`. */
  publish(names: Iterable<string>): boolean;
}

const word = /[A-Z]?[a-z]{1,15}|\d{1,5}|[a-z\d]{2,3}/.source;
/** Up to three short words or numbers, such as `proxy`, `9090` or `eu-west-1`. No generated token is one. */
const plain = new RegExp(`^(?:${word})(?:[-_./:](?:${word})){0,2}$`);

/** Too few of these exist for one to be a secret. */
const common = /^(?:\d{1,2}|true|false|null)$/;

/** Other text, such as a script or a document, may be the secret itself. */
const name = /^[\w.:/@$-]{1,512}$/;

export function createSettings(): Settings {
  const published = new Set<string>();
  const refused = new Set<string>();
  let text = '';
  return {
    has(part) {
      if (!plain.test(part)) return false;
      if (common.test(part) || text.includes(part)) return true;
      refused.add(part);
      return false;
    },
    publish(names) {
      const fresh = [...new Set(names)].filter((one) => !published.has(one) && name.test(one));
      for (const one of fresh) published.add(one);
      const added = ` ${fresh.join(' ')}`;
      text += added;
      const found = [...refused].filter((part) => added.includes(part));
      for (const part of found) refused.delete(part);
      return found.length > 0;
    },
  };
}

/** The name and value of a line such as `"type": "proxy",` or `- port = 9090`. */
export function assignmentIn(line: string): { readonly name: string; readonly value: string } | undefined {
  const [, name, value] = /^[\s-]*"?([a-z][a-z_.-]{0,30})"? ?[:=] ?"?([^\s",]+)"?,?$/i.exec(line) ?? [];
  return name === undefined || value === undefined ? undefined : { name, value };
}
