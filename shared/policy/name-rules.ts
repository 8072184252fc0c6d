/** Cross-field policy rules: names are unique, environments are declared, and pull requests never target production. */
import type { Problem } from '../errors/error.ts';
import { isPlainMap } from '../json/json-value.ts';
import { didYouMean, nearest } from '../text/nearest.ts';
import { listed, quoted } from '../text/quoted.ts';
import type { PositionOf } from '../yaml/path.ts';
import type { AddProblem } from '../yaml/problem-collector.ts';
import { alwaysProtected, defaultEnvironments } from './policy.ts';
import { policyPath } from './policy-file.ts';
import { type StringMatch, selectStrings, selectValues } from './select.ts';

type Root = Readonly<Record<string, unknown>>;

export function validateNames(root: Root, positionOf: PositionOf, add: AddProblem): void {
  const refuse = ({ path }: StringMatch, message: string) =>
    add(() => ({ code: 'POLICY_INVALID', message: `${quoted(path.join('.'))}: ${message}`, at: positionOf(path) }));
  const requireUnique = (
    texts: readonly StringMatch[],
    message: (first: string) => string,
    normalize = (text: string) => text,
  ) => {
    const first = new Map<string, StringMatch>();
    for (const text of texts) {
      const earlier = first.get(normalize(text.value));
      if (earlier === undefined) first.set(normalize(text.value), text);
      else {
        const { line, column } = positionOf(earlier.path);
        refuse(text, message(`${line}:${column}`));
      }
    }
  };

  requireUnique(
    selectStrings(root, ['plans', '*', 'name']),
    (first) => `the name is already used by the plan at ${first}: choose another`,
  );
  const paths = selectStrings(root, ['plans', '*', 'path']);
  requireUnique(
    paths,
    (first) => `the file is already used by the plan at ${first}, and both would manage the same resources: remove one`,
  );
  for (const path of paths)
    if (path.value === policyPath)
      refuse(path, `${quoted(policyPath)} is the policy file: use the path of a plan file`);
  const lowerCase = (text: string) => text.toLowerCase();
  for (const { path } of selectValues(root, ['environments', '*'])) {
    for (const [key, kind] of Object.entries({ github: 'user', team: 'team' })) {
      const names = selectStrings(root, [...path, 'approvers', '*', key]);
      requireUnique(names, (first) => `this ${kind} is already listed at ${first}: remove one entry`, lowerCase);
    }
  }
  validateReadCredentials(root, refuse);
  for (const list of eventLists(root)) {
    requireUnique(list.names, (first) => `this environment is already listed at ${first}: remove one entry`);
    validateEventEnvironments(list, environmentsOf(root), refuse);
  }
  const notified = { event: 'notify', names: selectStrings(root, ['notify', '*', 'environments', '*']) };
  validateEventEnvironments(notified, environmentsOf(root), refuse);
}

/**
 * A secret named after a credential variable holds that provider's write credential. Using it as a read credential would expose it to
 * unreviewed pull requests.
 */
function validateReadCredentials(root: Root, refuse: (at: StringMatch, message: string) => void): void {
  for (const { value, path } of selectValues(root, ['environments', '*', 'read_credentials'])) {
    const variables = isPlainMap(value) ? Object.keys(value) : [];
    for (const secret of selectStrings(root, [...path, '*'])) {
      const message = `${quoted(secret.value)} is a write credential of this environment: use a separate, read-only secret`;
      if (variables.includes(secret.value)) refuse(secret, message);
    }
  }
}

interface EventList {
  readonly event: string;
  readonly names: readonly StringMatch[];
}

function eventLists(root: Root): readonly EventList[] {
  const maps = [...selectValues(root, ['events']), ...selectValues(root, ['plans', '*', 'events'])];
  return maps.flatMap(({ path }) =>
    ['pull_request', 'push'].map((event) => ({ event, names: selectStrings(root, [...path, event, '*']) })),
  );
}

/** Without this check, a misspelled environment would silently never run. */
function validateEventEnvironments(
  { event, names }: EventList,
  declared: readonly string[],
  refuse: (at: StringMatch, message: string) => void,
): void {
  for (const name of names) {
    if (event === 'pull_request' && name.value === alwaysProtected) {
      refuse(
        name,
        `pull requests cannot target ${quoted(alwaysProtected)}, because unreviewed code could read its secrets: list it under \`push\``,
      );
    } else if (!declared.includes(name.value)) {
      const instead = `use ${listed(declared, 'or')}, or give it a block under \`environments\``;
      refuse(
        name,
        `the environment ${quoted(name.value)} is not declared${didYouMean(name.value, declared)}: ${instead}`,
      );
    }
  }
}

const environmentsOf = (root: Root): readonly string[] => [
  ...new Set([
    ...defaultEnvironments,
    ...selectValues(root, ['environments', '*']).map(({ path }) => String(path.at(-1))),
  ]),
];

/** Settings that apply only to protected environments. */
const approvalKeys = [
  'approvers',
  'required',
  'approval_channels',
  'allow_self',
  'recheck',
  'slack',
  'approve_on_pull_request',
  'solo_rollback',
] as const;

/** An unprotected environment may identify AWS callers, and may let the console hold it and roll it back. */
function servesUnprotected(settings: Readonly<Record<string, unknown>>, key: (typeof approvalKeys)[number]): boolean {
  if (key === 'approvers') return onlyMapsPrincipals(settings);
  return key === 'approval_channels' && [settings[key]].flat().includes('console');
}

/** Warns about valid settings that are probably mistakes. */
export function environmentWarnings(root: Root, positionOf: PositionOf): readonly Problem[] {
  const warnings: Problem[] = [];
  for (const { path } of selectValues(root, ['environments', '*'])) {
    const name = String(path.at(-1));
    const meant = defaultEnvironments.includes(name) ? undefined : nearest(name, defaultEnvironments);
    if (meant === undefined) continue;
    const message = `settings for the environment ${quoted(name)} do not apply to ${quoted(meant)}: check the spelling`;
    warnings.push({ code: 'POLICY_DOUBTFUL', message, at: positionOf(path, 'key') });
  }
  for (const { value, path } of selectValues(root, ['environments', alwaysProtected, 'protected'])) {
    if (value !== false) continue;
    const message = `${quoted(alwaysProtected)} is always protected: remove \`protected: false\``;
    warnings.push({ code: 'POLICY_DOUBTFUL', message, at: positionOf(path) });
  }
  for (const { path, value } of selectValues(root, ['environments', '*'])) {
    const name = String(path.at(-1));
    const meant = !defaultEnvironments.includes(name) && nearest(name, defaultEnvironments) !== undefined;
    if (name === alwaysProtected || meant || !isPlainMap(value) || value['protected'] === true) continue;
    const unusedKey = approvalKeys.find((key) => value[key] !== undefined && !servesUnprotected(value, key));
    if (unusedKey === undefined) continue;
    const isMapping = unusedKey === 'approvers' && onlyMapsPrincipals({ ...value, protected: false });
    const mapping = isMapping ? ', or `protected: false` if it only identifies AWS callers' : '';
    const message = `${quoted(unusedKey)} has no effect because ${quoted(name)} is not protected: add \`protected: true\`${mapping}`;
    warnings.push({ code: 'POLICY_DOUBTFUL', message, at: positionOf([...path, unusedKey], 'key') });
  }
  return warnings;
}

/** Provider rules for an unknown adapter match no line. */
export function unknownAdapterWarnings(root: Root, positionOf: PositionOf, adapters: readonly string[]): Problem[] {
  return selectValues(root, ['environments', '*', 'providers', '*']).flatMap(({ path }): Problem[] => {
    const name = String(path.at(-1));
    if (adapters.includes(name)) return [];
    const message = `there is no adapter ${quoted(name)}${didYouMean(name, adapters)}: use ${listed(adapters, 'or')}`;
    return [{ code: 'POLICY_DOUBTFUL', message, at: positionOf(path, 'key') }];
  });
}

/** Approvers also identify AWS callers, such as a CI role. An explicit `protected: false` shows that protection was not just forgotten. */
function onlyMapsPrincipals({ protected: isProtected, approvers }: Readonly<Record<string, unknown>>): boolean {
  return (
    isProtected === false &&
    Array.isArray(approvers) &&
    approvers.every((approver) => isPlainMap(approver) && approver['aws'] !== undefined)
  );
}
