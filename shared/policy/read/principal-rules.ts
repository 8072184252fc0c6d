import { quoted } from '../../text/quoted.ts';
import { approverPaths } from '../every-approver.ts';
import { parsePrincipal } from '../schema/principal.ts';
import { type PolicyCheck, type StringMatch, selectStrings } from './policy-check.ts';

interface Mapping {
  readonly login: string;
  readonly arn: StringMatch;
  /** The session or user name. Undefined for a role, which matches all its sessions. */
  readonly name: string | undefined;
}

/** Each approver's AWS principal or Slack member, with the login in lower case. */
const selectIds = (root: unknown, key: 'aws' | 'slack'): { readonly id: StringMatch; readonly login: string }[] =>
  approverPaths
    .flatMap((path) => selectStrings(root, [...path, key]))
    .flatMap((id) =>
      selectStrings(root, [...id.path.slice(0, -1), 'github']).map(({ value }) => ({ id, login: value.toLowerCase() })),
    );

/** Each AWS principal must map to one user across the file, or one caller could count as two approvers. */
export function validatePrincipals({ root, refuse, positionText }: PolicyCheck): void {
  const families = new Map<string, Mapping[]>();
  for (const { id: arn, login } of selectIds(root, 'aws')) {
    const principal = parsePrincipal(arn.value);
    if (principal === undefined) continue;
    const mapped: Mapping = { login, arn, name: principal.one };
    const family = families.get(principal.family) ?? [];
    families.set(principal.family, family);
    const other = family.find((earlier) => earlier.login !== mapped.login && overlap(earlier, mapped));
    const who = other && `${quoted(other.login)} at ${positionText(other.arn.path)}`;
    if (who) refuse(arn.path, `this principal also matches ${who}: give each user a separate principal`);
    if (!family.some((earlier) => earlier.login === login && earlier.name === mapped.name)) family.push(mapped);
  }
}

const overlap = (a: Mapping, b: Mapping): boolean => a.name === undefined || b.name === undefined || a.name === b.name;

/** Each Slack member must map to one user across the file. */
export function validateSlackMembers({ root, refuse, positionText }: PolicyCheck): void {
  const first = new Map<string, { readonly login: string; readonly slack: StringMatch }>();
  for (const { id: slack, login } of selectIds(root, 'slack')) {
    const earlier = first.get(slack.value) ?? { login, slack };
    first.set(slack.value, earlier);
    if (earlier.login === login) continue;
    const who = `${quoted(earlier.login)} at ${positionText(earlier.slack.path)}`;
    refuse(slack.path, `this Slack member is already mapped to ${who}: use each user's own member id`);
  }
}
