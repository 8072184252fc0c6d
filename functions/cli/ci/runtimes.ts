/** The interpreters that a generated GitLab job installs for its lines. */

import type { ActiveLine } from '../../../shared/model/config/plan.ts';

export type Runtime = 'python' | 'ruby';

const launchers: Readonly<Record<Runtime, RegExp>> = {
  python: /\b(python3?|pip3?|uv|poetry|pipenv)\b/,
  ruby: /\b(bundle|ruby|rails)\b/,
};

export function runtimesOf(lines: readonly ActiveLine[]): Runtime[] {
  const commands = lines.flatMap(({ params }) => [params['setup'], params['run']]).join(' ');
  return (Object.keys(launchers) as Runtime[]).filter((name) => launchers[name].test(commands));
}
