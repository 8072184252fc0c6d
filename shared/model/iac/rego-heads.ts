/** Finds Rego rules that Conftest may count as passed whatever they say: it reads only sets and lists of messages. */

export interface RegoFile {
  readonly path: string;
  readonly text: string;
}

export interface SingleValueRule {
  readonly path: string;
  readonly line: number;
  readonly namespace: string;
  readonly name: string;
  /** Otherwise it is assigned a value, which may be a list. */
  readonly isBoolean: boolean;
}

const head =
  /^(?<indent>[ \t]*)(?:default +)?(?<name>(?:deny|violation|warn)(?:_[a-zA-Z0-9]+)*) *(?<rest>if\b|\{|:?= *true\b|:?=(?!=))/gm;

/** Keeps the line breaks. */
const codeOf = (text: string): string =>
  text.replace(/"(?:[^"\\\n]|\\.)*"|`[^`]*`|#.*/g, (found) => found.replace(/.+/g, found.startsWith('#') ? '' : '""'));

/** A rule such as `deny_all` that other rules use is their helper, and is left out. @param namespaces empty for all. */
export function singleValueRules(files: readonly RegoFile[], namespaces: readonly string[]): SingleValueRule[] {
  const policies = files.filter(({ path }) => path.endsWith('.rego') && !path.endsWith('_test.rego'));
  const bodies = policies.map(({ text }) => codeOf(text).replace(head, '')).join('\n');
  const isHelper = (name: string): boolean => name.includes('_') && new RegExp(`\\b${name}\\b`).test(bodies);
  return policies.flatMap(({ path, text }) => {
    const code = codeOf(text);
    const [, namespace] = /^\s*package +([\w.]+)\s*$/m.exec(code) ?? [];
    if (namespace === undefined || (namespaces.length > 0 && !namespaces.includes(namespace))) return [];
    return [...code.matchAll(head)].flatMap(({ index, groups }) => {
      const { indent, name = '', rest = '' } = groups ?? {};
      // An indented assignment declares a variable.
      if ((indent !== '' && rest.includes('=')) || isHelper(name)) return [];
      return [{ path, line: code.slice(0, index).split('\n').length, namespace, name, isBoolean: !rest.endsWith('=') }];
    });
  });
}

export const messageRuleAdvice = (name: string): string => `write it as \`${name} contains "a message" if …\``;
