/** The values that `init` and the manual leave for the user to replace. The simulator accepts them, and real providers do not. */

import { isPlainMap } from '../json/json-value.ts';
import type { Path } from '../yaml/path.ts';

export interface Placeholder {
  readonly path: Path;
  readonly text: string;
  /** What belongs there, if that is known without its adapter. */
  readonly wanted: string | undefined;
}

/** The sample names that the simulator's projects have are not listed, because the tutorial runs with them. */
const inManual: ReadonlyMap<string, string> = new Map([
  ['your-github-login', 'the GitHub login of an approver'],
  ['my-zone', 'the zone id, from the domain’s overview at your DNS provider'],
  ['my-client', 'the client id, from the application’s settings at Auth0'],
  ['srv-api', 'the service id, from the service’s settings at Render'],
  ['shop-12345678', 'the project id, from the project’s settings at your database provider'],
  ['blog-12345678', 'the project id, from the project’s settings at your database provider'],
]);

/** The placeholders of `init` whose names do not say enough, and which belong to no adapter's settings. */
const ofAppHosts: ReadonlyMap<string, string> = new Map([
  ['fill-in-the-name', 'a short name for your app, and keep the ending, which gives each preview its own app'],
  ['fill-in-the-fly-org', 'the slug of your Fly.io organization, which `fly orgs list` shows'],
  ['fill-in-the-render-workspace', 'the ID from the workspace’s settings at Render'],
  ['fill-in-the-repository-url', 'the URL of the repository that the host builds from'],
  ['fill-in-the-runtime', '`docker`, or a language such as `python` with `build_command` and `start_command`'],
]);

/** A whole value, or a part of a path, an address or a command. */
const ofInit = /(?<![\w-])fill-in-(?:the|your)-[\w.-]*\w|^fill-in-[\w.-]+$|^your-scheme(?=:\/\/)/;

/** The placeholders among the texts of parsed YAML. */
export function findPlaceholders(value: unknown, path: Path = []): Placeholder[] {
  if (Array.isArray(value)) return value.flatMap((item, index) => findPlaceholders(item, [...path, index]));
  if (isPlainMap(value)) return Object.entries(value).flatMap(([key, item]) => findPlaceholders(item, [...path, key]));
  if (typeof value !== 'string') return [];
  const text = inManual.has(value) ? value : ofInit.exec(value)?.[0];
  return text === undefined ? [] : [{ path, text, wanted: inManual.get(text) ?? ofAppHosts.get(text) }];
}
