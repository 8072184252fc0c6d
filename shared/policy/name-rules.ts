/** Cross-field policy rules: names are unique, environments are declared, and pull requests never target production. */
import type { Problem } from '../errors/error.ts';
import { didYouMean, nearest } from '../errors/nearest.ts';
import { isPlainMap, listed, quoted } from '../errors/quoted.ts';
import type { Add } from '../yaml/findings.ts';
import type { PositionOf } from '../yaml/place.ts';
import { alwaysProtected, usualEnvironments } from './policy.ts';
import { policyPath } from './policy-file.ts';
import { type SelectedText, selected, selectedTexts } from './selected.ts';

type Root = Readonly<Record<string, unknown>>;

export function judgeNames(root: Root, positionOf: PositionOf, add: Add): void {
  const refuse = (at: SelectedText, message: string) =>
    add(() => ({ code: 'POLICY_INVALID', message: `${quoted(at.path.join('.'))}: ${message}`, at: positionOf(at.path) }));
  const once = (texts: readonly SelectedText[], message: (first: string) => string, same = (text: string) => text) => {
    const first = new Map<string, SelectedText>();
    for (const text of texts) {
      const earlier = first.get(same(text.value));
      if (earlier === undefined) first.set(same(text.value), text);
      else {
        const { line, column } = positionOf(earlier.path);
        refuse(text, message(`${line}:${column}`));
      }
    }
  };

  once(selectedTexts(root, ['plans', '*', 'name']), (first) => `the name is already used by the plan at ${first}: choose another`);
  const paths = selectedTexts(root, ['plans', '*', 'path']);
  once(paths, (first) => `the file is already used by the plan at ${first}, and both would manage the same resources: remove one`);
  for (const path of paths) if (path.value === policyPath) refuse(path, `${quoted(policyPath)} is the policy file: use the path of a plan file`);
  for (const { path } of selected(root, ['environments', '*'])) {
    const logins = selectedTexts(root, [...path, 'approvers', '*', 'github']);
    once(
      logins,
      (first) => `this user is already listed at ${first}: remove one entry`,
      (login) => login.toLowerCase(),
    );
    const teams = selectedTexts(root, [...path, 'approvers', '*', 'team']);
    once(
      teams,
      (first) => `this team is already listed at ${first}: remove one entry`,
      (team) => team.toLowerCase(),
    );
  }
  judgeReadCredentials(root, refuse);
  for (const list of eventLists(root)) {
    once(list.names, (first) => `this environment is already listed at ${first}: remove one entry`);
    judgeEnvironments(list, environmentsOf(root), refuse);
  }
}

/**
 * A secret named after a credential variable holds that provider's write credential. Using it as a read credential would expose it to
 * unreviewed pull requests.
 */
function judgeReadCredentials(root: Root, refuse: (at: SelectedText, message: string) => void): void {
  for (const { value, path } of selected(root, ['environments', '*', 'read_credentials'])) {
    const variables = isPlainMap(value) ? Object.keys(value) : [];
    for (const secret of selectedTexts(root, [...path, '*'])) {
      if (variables.includes(secret.value))
        refuse(secret, `${quoted(secret.value)} is a write credential of this environment: use a separate, read-only secret`);
    }
  }
}

interface EventList {
  readonly event: string;
  readonly names: readonly SelectedText[];
}

function eventLists(root: Root): readonly EventList[] {
  const maps = [...selected(root, ['events']), ...selected(root, ['plans', '*', 'events'])];
  return maps.flatMap(({ path }) => ['pull_request', 'push'].map((event) => ({ event, names: selectedTexts(root, [...path, event, '*']) })));
}

/** Without this check, a misspelled environment would silently never run. */
function judgeEnvironments({ event, names }: EventList, declared: readonly string[], refuse: (at: SelectedText, message: string) => void): void {
  for (const name of names) {
    if (event === 'pull_request' && name.value === alwaysProtected) {
      refuse(name, `pull requests cannot target ${quoted(alwaysProtected)}, because unreviewed code could read its secrets: list it under \`push\``);
    } else if (!declared.includes(name.value)) {
      const instead = `use ${listed(declared, 'or')}, or give it a block under \`environments\``;
      refuse(name, `the environment ${quoted(name.value)} is not declared${didYouMean(name.value, declared)}: ${instead}`);
    }
  }
}

const environmentsOf = (root: Root): readonly string[] => [
  ...new Set([...usualEnvironments, ...selected(root, ['environments', '*']).map(({ path }) => String(path.at(-1)))]),
];

/** Settings that apply only to protected environments. */
const ofDecisions = ['approvers', 'required', 'approval_channels', 'allow_self', 'recheck', 'slack'] as const;

/** Warns about valid settings that are probably mistakes. */
export function doubtful(root: Root, positionOf: PositionOf): readonly Problem[] {
  const doubts: Problem[] = [];
  for (const { path } of selected(root, ['environments', '*'])) {
    const name = String(path.at(-1));
    const meant = usualEnvironments.includes(name) ? undefined : nearest(name, usualEnvironments);
    if (meant === undefined) continue;
    const message = `settings for the environment ${quoted(name)} do not apply to ${quoted(meant)}: check the spelling`;
    doubts.push({ code: 'POLICY_DOUBTFUL', message, at: positionOf(path, 'key') });
  }
  for (const { value, path } of selected(root, ['environments', alwaysProtected, 'protected'])) {
    if (value !== false) continue;
    const message = `${quoted(alwaysProtected)} is always protected: remove \`protected: false\``;
    doubts.push({ code: 'POLICY_DOUBTFUL', message, at: positionOf(path) });
  }
  for (const { path, value } of selected(root, ['environments', '*'])) {
    const name = String(path.at(-1));
    const meant = !usualEnvironments.includes(name) && nearest(name, usualEnvironments) !== undefined;
    if (name === alwaysProtected || meant || !isPlainMap(value) || value['protected'] === true) continue;
    const idle = ofDecisions.find((key) => value[key] !== undefined);
    if (idle === undefined) continue;
    const message = `${quoted(idle)} has no effect because ${quoted(name)} is not protected: add \`protected: true\``;
    doubts.push({ code: 'POLICY_DOUBTFUL', message, at: positionOf([...path, idle], 'key') });
  }
  return doubts;
}

/** Provider rules for an unknown adapter match no line. */
export function doubtfulAdapters(root: Root, positionOf: PositionOf, adapters: readonly string[]): readonly Problem[] {
  return selected(root, ['environments', '*', 'providers', '*']).flatMap(({ path }): Problem[] => {
    const name = String(path.at(-1));
    if (adapters.includes(name)) return [];
    const message = `there is no adapter ${quoted(name)}${didYouMean(name, adapters)}: use ${listed(adapters, 'or')}`;
    return [{ code: 'POLICY_DOUBTFUL', message, at: positionOf(path, 'key') }];
  });
}
