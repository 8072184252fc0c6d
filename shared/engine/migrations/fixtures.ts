/** Finds the files behind the labels that Django's `loaddata` gets. A label needs no folder and no extension. */

import { captured } from './imports.ts';
import { unrelatedFolder } from './listed-folders.ts';

const extension = /(?:\.default)?\.(?:jsonl?|ya?ml|xml)(?:\.(?:gz|zip|bz2|xz))?$/;

/** @param words all that the command or code mentions, because a label may be in a variable. */
export function fixturesNamedIn(text: string, words: ReadonlySet<string>, paths: readonly string[]): string[] {
  const fixtures = paths.filter((path) => extension.test(path));
  const inApps = fixtures.filter((path) => {
    const [, name] = /(?:^|\/)fixtures\/(.+)/.exec(path) ?? [];
    return name !== undefined && (words.has(name) || words.has(name.replace(extension, '')));
  });
  // FIXTURE_DIRS can name any folder, even one among the tests.
  const anywhere = (labels: readonly string[]): string[] =>
    labels.flatMap((label) => {
      const all = fixtures.filter((path) =>
        [path, path.replace(extension, '')].some((name) => `/${name}`.endsWith(`/${label}`)),
      );
      const usual = all.filter((path) => !unrelatedFolder.test(path));
      return usual.length > 0 ? usual : all;
    });
  const given = captured(text, /\bloaddata\b([^\n;&|)]*)/g).flatMap((list) =>
    captured(list, /[ "'](?:\.\/)?(\w[\w./-]*)/g),
  );
  const found = [...new Set([...inApps, ...anywhere(given)])];
  return found.length > 0 ? found : anywhere([...words]);
}
