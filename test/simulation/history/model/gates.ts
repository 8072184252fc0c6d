/** The gates of production in a history that has them. The policy and the oracle each state them in their own terms. */
import { approvalChannels } from '../../../../shared/model/config/policy.ts';
import type { Gates } from './gate-settings.ts';
import { approvers, type Person, principalOf, slackIdOf } from './people.ts';
import type { Commit, Repository } from './repository.ts';

export const minute = 60_000;
export const soakMinutes = 30;
export const freezeMinutes = 60;

export const checkLine = 'smoke';
export const ciCheck = 'test';

export const hasAllowRule = ({ gates }: Repository, commit: Commit): boolean =>
  gates.allows || commit.addsRule === true;

const rule = (name: string, then: string, match: object): object => ({ name, match, then });

const denyRules = [
  rule('keep data', 'deny', { op: 'neon.branch', action: ['delete', 'replace'] }),
  rule('no extras', 'deny', { address: '*:SITE_EXTRA', action: 'create' }),
];
const allowRule = rule('values', 'allow', { op: 'vercel.env', action: 'update' });

const accountsOf = (person: Person): object => ({ github: person, aws: principalOf(person), slack: slackIdOf(person) });

function orderOf({ released, gates }: Repository, environment: string): object {
  const before = released[released.indexOf(environment) - 1];
  const verify = gates.verify && before === 'staging' && { verify: [checkLine] };
  return before ? { after: { environment: before, soak: `${soakMinutes}m`, ...verify } } : {};
}

/** Once the gates are lifted, only the people and the third environment stay in the policy. */
export function withGates(
  files: Record<string, string>,
  repository: Repository,
  commit: Commit,
): Record<string, string> {
  const { gates, gated, released } = repository;
  if (gated === undefined) return files;
  const policy = JSON.parse(files['lockkeeper.yaml'] ?? '');
  const { preview, staging, production } = policy.environments;
  // This entry only tells the installation who sam is.
  Object.assign(preview, { protected: false, approvers: [...approvers, 'sam' as const].map(accountsOf) });
  production.approvers = approvers.map(accountsOf);
  if (!gates.previews) policy.events.pull_request = [];
  if (released.includes('canary'))
    policy.environments.canary = { ...staging, ...(gated && orderOf(repository, 'canary')) };
  if (gated) {
    policy.dashboard.enabled = gates.dashboard;
    for (const name of gates.checks ? Object.keys(policy.environments) : [])
      policy.environments[name].wait_for = [ciCheck];
    for (const name of gates.console ? released : []) policy.environments[name].approval_channels = approvalChannels;
    Object.assign(production, {
      ...orderOf(repository, 'production'),
      rules: hasAllowRule(repository, commit) ? [...denyRules, allowRule] : denyRules,
      ...(gates.window && { windows: [{ deny: '10:00-11:30,13:00-14:00', zone: 'Europe/Berlin' }] }),
      ...(gates.slack && { slack: { channel: 'C0RELEASES' } }),
      solo_rollback: gates.solo,
      approve_on_pull_request: gates.review,
      read_credentials: { NEON_API_KEY: 'READ_KEY', VERCEL_TOKEN: 'READ_KEY' },
    });
  }
  const plans = commit.tree.map(({ path }) => [path, withGateLines(files[path] ?? '', repository)]);
  return { ...files, ...Object.fromEntries(plans), 'lockkeeper.yaml': JSON.stringify(policy) };
}

function withGateLines(file: string, { gates, released }: Repository): string {
  const plan = JSON.parse(file);
  if (released.includes('canary')) plan.environments.push('canary');
  const check = { adapter: 'command', op: 'run', run: [checkLine], repeatable: true, environments: ['staging'] };
  if (gates.verify) plan.changes.push({ id: checkLine, ...check });
  return JSON.stringify(plan);
}

/** What a run did to a resource of a provider. A replacement is a `delete`. */
export interface Write {
  readonly key: string;
  readonly action: 'create' | 'update' | 'delete';
}

export const isDenied = ({ key, action }: Write): boolean =>
  (action === 'delete' && key.startsWith('database ')) ||
  (action === 'create' && key.startsWith('variable SITE_EXTRA '));

export const matchesAllowRule = ({ key, action }: Write): boolean => action === 'update' && key.startsWith('variable ');

/** Histories play in February, when Berlin is an hour ahead of UTC. */
export function isWindowOpen({ window }: Gates, at: number): boolean {
  const hour = (at / (60 * minute) + 1) % 24;
  return !window || !((hour >= 10 && hour < 11.5) || (hour >= 13 && hour < 14));
}
