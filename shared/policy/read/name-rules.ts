/** Cross-field policy rules: names are unique, environments are declared, and pull requests never target production. */
import { isPlainMap } from '../../json/json-value.ts';
import { didYouMean, nearest } from '../../text/nearest.ts';
import { listed, quoted } from '../../text/quoted.ts';
import { alwaysProtected, defaultEnvironments, policyPath } from '../policy.ts';
import { type PolicyCheck, type StringMatch, selectStrings, selectValues } from './policy-check.ts';

export function validateNames(check: PolicyCheck): void {
  const { root, refuse, positionText } = check;
  const requireUnique = (
    texts: readonly StringMatch[],
    message: (first: string) => string,
    normalize = (text: string) => text,
  ) => {
    const first = new Map<string, StringMatch>();
    for (const text of texts) {
      const earlier = first.get(normalize(text.value));
      if (earlier === undefined) first.set(normalize(text.value), text);
      else refuse(text.path, message(positionText(earlier.path)));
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
  for (const { path, value } of paths)
    if (value === policyPath) refuse(path, `${quoted(policyPath)} is the policy file: use the path of a plan file`);
  const lowerCase = (text: string) => text.toLowerCase();
  for (const { path } of selectValues(root, ['environments', '*'])) {
    for (const [key, kind] of Object.entries({ github: 'user', team: 'team' })) {
      const names = selectStrings(root, [...path, 'approvers', '*', key]);
      requireUnique(names, (first) => `this ${kind} is already listed at ${first}: remove one entry`, lowerCase);
    }
  }
  validateReadCredentials(check);
  for (const list of eventLists(root)) {
    requireUnique(list.names, (first) => `this environment is already listed at ${first}: remove one entry`);
    validateEventEnvironments(check, list);
  }
  const notified = { event: 'notify', names: selectStrings(root, ['notify', '*', 'environments', '*']) };
  validateEventEnvironments(check, notified);
}

/**
 * A secret named after a credential variable holds that provider's write credential. Using it as a read credential would expose it to
 * unreviewed pull requests.
 */
function validateReadCredentials({ root, refuse }: PolicyCheck): void {
  for (const { value, path } of selectValues(root, ['environments', '*', 'read_credentials'])) {
    const variables = isPlainMap(value) ? Object.keys(value) : [];
    for (const secret of selectStrings(root, [...path, '*'])) {
      const message = `${quoted(secret.value)} is a write credential of this environment: use a separate, read-only secret`;
      if (variables.includes(secret.value)) refuse(secret.path, message);
    }
  }
}

interface EventList {
  readonly event: string;
  readonly names: readonly StringMatch[];
}

function eventLists(root: unknown): readonly EventList[] {
  const maps = [...selectValues(root, ['events']), ...selectValues(root, ['plans', '*', 'events'])];
  return maps.flatMap(({ path }) =>
    ['pull_request', 'push'].map((event) => ({ event, names: selectStrings(root, [...path, event, '*']) })),
  );
}

/** Without this check, a misspelled environment would silently never run. */
function validateEventEnvironments({ root, refuse }: PolicyCheck, { event, names }: EventList): void {
  const written = selectValues(root, ['environments', '*']).map(({ path }) => String(path.at(-1)));
  const declared = [...new Set([...defaultEnvironments, ...written])];
  for (const { path, value: name } of names) {
    if (event === 'pull_request' && name === alwaysProtected) {
      const why = `pull requests cannot target ${quoted(name)}, because unreviewed code could read its secrets`;
      refuse(path, `${why}: list it under \`push\``);
    } else if (!declared.includes(name)) {
      const instead = `use ${listed(declared, 'or')}, or give it a block under \`environments\``;
      refuse(path, `the environment ${quoted(name)} is not declared${didYouMean(name, declared)}: ${instead}`);
    }
  }
}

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
export function checkEnvironments({ root, warn }: PolicyCheck): void {
  for (const { value, path } of selectValues(root, ['environments', alwaysProtected, 'protected']))
    if (value === false) warn(path, `${quoted(alwaysProtected)} is always protected: remove \`protected: false\``);
  for (const { path, value } of selectValues(root, ['environments', '*'])) {
    const name = String(path.at(-1));
    const meant = defaultEnvironments.includes(name) ? undefined : nearest(name, defaultEnvironments);
    if (meant) {
      const message = `settings for the environment ${quoted(name)} do not apply to ${quoted(meant)}: check the spelling`;
      warn(path, message, { of: 'key' });
    }
    if (name === alwaysProtected || meant || !isPlainMap(value) || value['protected'] === true) continue;
    const unusedKey = approvalKeys.find((key) => value[key] !== undefined && !servesUnprotected(value, key));
    if (unusedKey === undefined) continue;
    const isMapping = unusedKey === 'approvers' && onlyMapsPrincipals({ ...value, protected: false });
    const mapping = isMapping ? ', or `protected: false` if it only identifies AWS callers' : '';
    const message = `${quoted(unusedKey)} has no effect because ${quoted(name)} is not protected: add \`protected: true\`${mapping}`;
    warn([...path, unusedKey], message, { of: 'key' });
  }
}

/** Provider rules for an unknown adapter match no line. */
export function checkAdapters({ root, warn }: PolicyCheck, adapters: readonly string[]): void {
  for (const { path } of selectValues(root, ['environments', '*', 'providers', '*'])) {
    const name = String(path.at(-1));
    if (adapters.includes(name)) continue;
    const message = `there is no adapter ${quoted(name)}${didYouMean(name, adapters)}: use ${listed(adapters, 'or')}`;
    warn(path, message, { of: 'key' });
  }
}

/** Approvers also identify AWS callers, such as a CI role. An explicit `protected: false` shows that protection was not just forgotten. */
function onlyMapsPrincipals({ protected: isProtected, approvers }: Readonly<Record<string, unknown>>): boolean {
  return (
    isProtected === false &&
    Array.isArray(approvers) &&
    approvers.every((approver) => isPlainMap(approver) && approver['aws'] !== undefined)
  );
}
