import { alphanumeric, mixed, type Source, uuid } from '../../../infra/simulator/kit/ids.ts';
import type { Normalize } from './facts.ts';

/** No generated id is shorter, and each is a prefix of what its generator gives for a greater length. */
const prefixLength = 8;

const varying: readonly (readonly [RegExp, string])[] = [
  [/\d{4}-\d\d-\d\dT[\d:.]+Z|\b1[7-9]\d{11}\b/g, '<time>'],
  [/\b(br|ep)-[a-z]+-[a-z]+-<id>/g, '$1-<id>'],
  [/\bnpg_[a-z0-9]{16}\b/g, 'npg_<id>'],
  [/-variation-\d+/g, '-variation-<id>'],
  [/127\.0\.0\.1:\d+/g, '<loopback>'],
  [/\b[0-9a-f]{12,}\b|(?<=-|inherited:)[0-9a-f]{6}\b/g, '<hash>'],
];

/**
 * Replaces times, ports, hashes and generated ids. All simulated providers share one counter, so one more comment on GitHub changes
 * every later id. Commits are numbered, so that it still shows which one is live.
 */
export function normalizer({ salt, counter }: Source, commits: readonly string[]): Normalize {
  const generated = new Set<string>();
  for (let count = 0; count < counter; count += 1) {
    const source = (): Source => ({ salt, counter: count, moment: 0 });
    const letters = mixed(source(), prefixLength);
    const projectRef = letters.toLowerCase().replace(/\d/g, 'x');
    for (const id of [letters, projectRef, alphanumeric(source(), prefixLength), uuid(source())])
      generated.add(id.slice(0, prefixLength));
  }
  function nameOf(token: string): string {
    const commit = commits.findIndex((sha) => sha.startsWith(token));
    if (commit >= 0) return `<commit ${commit + 1}>`;
    return generated.has(token.slice(0, prefixLength)) ? '<id>' : token;
  }
  return (text) =>
    varying.reduce(
      (rest, [pattern, name]) => rest.replace(pattern, name),
      text.replace(/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|[A-Za-z0-9]{7,}/g, nameOf),
    );
}
