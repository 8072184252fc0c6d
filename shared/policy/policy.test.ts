import { describe, expect, it } from 'vitest';
import type { Policy } from '../model/config/policy.ts';
import {
  approversOf,
  environmentPolicy,
  expiresOf,
  isProtected,
  loginForPrincipal,
  loginForSlackMember,
  policyOf,
  requiresRecheck,
  runsFor,
  teamsOf,
} from './policy.ts';
import { readPolicy } from './read/read.ts';

const hour = 60 * 60 * 1000;
const pullRequest = { kind: 'pull_request' } as const;
const push = (branch: string) => ({ kind: 'push', branch, defaultBranch: 'trunk' }) as const;

function policyFrom(text: string): Policy {
  const { policy, problems } = readPolicy(`version: 1\n${text}`, 'lockkeeper.yaml');
  expect(problems).toEqual([]);
  return policy as Policy;
}

describe('without a file', () => {
  const policy = policyOf();

  it('the main plan applies to preview on pull requests and to production on push', () => {
    expect(runsFor(policy, pullRequest)).toEqual([{ plan: 'main', path: 'release.plan.yaml', environment: 'preview' }]);
    expect(runsFor(policy, push('trunk'))).toEqual([
      { plan: 'main', path: 'release.plan.yaml', environment: 'production' },
    ]);
  });

  it('a push to another branch starts nothing', () => {
    expect(runsFor(policy, push('main'))).toEqual([]);
  });

  it('only production is protected, maintainers approve, and requests expire in a day', () => {
    expect(['production', 'preview', 'Production', 'constructor'].map((name) => isProtected(policy, name))).toEqual([
      true,
      false,
      false,
      false,
    ]);
    expect(approversOf(policy, 'production')).toBeUndefined();
    expect(expiresOf(policy, 'production')).toBe(24 * hour);
  });

  it('no host is allowed, secrets and provider blocks are unrestricted, and no stack is set', () => {
    expect(environmentPolicy(policy, 'preview')).toEqual({
      protected: false,
      required: 1,
      allowSelf: false,
      ciOnly: false,
      expiresMs: 24 * hour,
      readCredentials: {},
      httpHosts: [],
      drift: { enabled: false, scheduleMs: 86_400_000, notify: true, ignore: [] },
      planOnPullRequest: false,
    });
    expect(policy.installation).toBeUndefined();
    expect(policy.checks).toBeUndefined();
  });
});

describe('a file with no settings', () => {
  it('equals the default policy', () => {
    expect(policyFrom('')).toEqual(policyOf());
  });
});

describe('a file that lists plans', () => {
  const policy = policyFrom(`
plans:
  - { name: shop, path: shop/release.plan.yaml }
  - { name: billing, path: billing/release.plan.yml, events: { push: [staging, production] } }
  - { name: docs, path: docs/release.plan.yaml, events: { pull_request: [], push: [] } }
events: { pull_request: [preview, qa] }
environments: { qa: {}, staging: {} }
`);

  it('starts one run per plan and environment, in the order of the file, and none called main', () => {
    expect(runsFor(policy, pullRequest).map(({ plan, environment }) => `${plan} ${environment}`)).toEqual([
      'shop preview',
      'shop qa',
      'billing preview',
      'billing qa',
    ]);
  });

  it('prefers a plan’s events, then top-level events, then the defaults', () => {
    expect(runsFor(policy, push('trunk'))).toEqual([
      { plan: 'shop', path: 'shop/release.plan.yaml', environment: 'production' },
      { plan: 'billing', path: 'billing/release.plan.yml', environment: 'staging' },
      { plan: 'billing', path: 'billing/release.plan.yml', environment: 'production' },
    ]);
  });
});

describe('a file that configures environments', () => {
  const policy = policyFrom(`
stack: releases
environments:
  staging: { protected: true, expires: 90m }
  production: { protected: false, expires: 14d, approvers: [{ github: ada }] }
`);

  it('sets protection, but warns and keeps production protected', () => {
    const { warnings } = readPolicy('version: 1\nenvironments: { production: { protected: false } }\n', 'f');

    expect(['staging', 'production', 'preview'].map((name) => isProtected(policy, name))).toEqual([true, true, false]);
    expect(warnings).toMatchObject([{ code: 'POLICY_DOUBTFUL', at: { line: 2, column: 42 } }]);
  });

  it('sets the expiry, approvers and stack', () => {
    expect([expiresOf(policy, 'staging'), expiresOf(policy, 'production')]).toEqual([1.5 * hour, 14 * 24 * hour]);
    expect(approversOf(policy, 'production')).toEqual([{ github: 'ada' }]);
    expect(approversOf(policy, 'staging')).toBeUndefined();
    expect(policy.installation).toBe('releases');
  });

  it('warns about a name that resembles production', () => {
    const { policy: read, warnings } = readPolicy(
      'version: 1\nenvironments:\n  Production: { approvers: [{ github: ada }] }\n',
      'f',
    );

    expect(warnings).toMatchObject([{ code: 'POLICY_DOUBTFUL', at: { line: 3, column: 3 } }]);
    expect(warnings[0]?.message).toContain('do not apply to `production`');
    expect(read && approversOf(read, 'production')).toBeUndefined();
  });

  it('may repeat a block by an anchor, with a warning', () => {
    const { policy: read, warnings } = readPolicy('version: 1\nenvironments:\n  a: &a { expires: 1h }\n  b: *a\n', 'f');

    expect(read && expiresOf(read, 'b')).toBe(hour);
    expect(warnings.map(({ code }) => code)).toEqual(['YAML_ANCHOR']);
  });

  it('survives being stored as JSON', () => {
    expect(JSON.parse(JSON.stringify(policy))).toEqual(policy);
  });
});

describe('a file that lists approvers', () => {
  const policy = policyFrom(`
checks: always
environments:
  production:
    approvers: [{ github: ada, slack: U024BE7LH }, { team: acme/releases }]
    required: 2
    allow_self: true
    ci_only: true
    lease_ttl: 30m
    slack: { channel: C024BE91L, mention: S0614TZR7 }
  staging:
    protected: true
    approvers: [{ team: acme/releases }]
    drift: { enabled: true, schedule: 6h, ignore: [{ line: db, reason: set by its owner }], show: ['aws_instance#tags["a.b"]'] }
`);

  it('separates users from teams, and a team alone disables the maintainer default', () => {
    expect(approversOf(policy, 'production')).toEqual([{ github: 'ada', slack: 'U024BE7LH' }]);
    expect([teamsOf(policy, 'production'), teamsOf(policy, 'preview')]).toEqual([['acme/releases'], []]);
    expect(approversOf(policy, 'staging')).toEqual([]);
  });

  it('sets required approvals, self-approval, the Slack channel and the lease duration', () => {
    expect(environmentPolicy(policy, 'production')).toMatchObject({
      required: 2,
      allowSelf: true,
      ciOnly: true,
      leaseTtlMs: hour / 2,
      slack: { channel: 'C024BE91L', mention: 'S0614TZR7' },
    });
    expect(environmentPolicy(policy, 'staging').drift).toEqual({
      enabled: true,
      scheduleMs: 6 * hour,
      notify: true,
      ignore: [{ line: 'db', reason: 'set by its owner' }],
      show: ['aws_instance#tags["a.b"]'],
    });
    expect(policy.checks).toBe('always');
  });

  it('maps only listed Slack member ids to users', () => {
    expect(loginForSlackMember(policy, 'U024BE7LH')).toBe('ada');
    expect([loginForSlackMember(policy, 'U024BE7L'), loginForSlackMember(policyOf(), 'U024BE7LH')]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it('warns about approval settings in an unprotected environment', () => {
    const { warnings } = readPolicy(
      'version: 1\nenvironments:\n  qa: { required: 2 }\n  test: { recheck: true }\n',
      'f',
    );

    expect(warnings.map(({ code, message }) => [code, message.includes('add `protected: true`')])).toEqual([
      ['POLICY_DOUBTFUL', true],
      ['POLICY_DOUBTFUL', true],
    ]);
  });
});

describe('recheck after approval', () => {
  it.each([
    ['', false],
    ['ci_only: true', true],
    ['ci_only: false', false],
    ['recheck: true', true],
    ['recheck: false', false],
    ['recheck: true, ci_only: false', true],
    ['recheck: true, ci_only: true', true],
    ['recheck: false, ci_only: true', false],
  ])('with { %s }: %s', (settings, wanted) => {
    expect(requiresRecheck(policyFrom(`environments: { production: { ${settings} } }`), ['production'])).toBe(wanted);
  });

  it('applies if any of the run’s environments requires it', () => {
    const policy = policyFrom(
      'environments: { production: { recheck: false }, staging: { protected: true, recheck: true } }',
    );

    expect(requiresRecheck(policy, ['production', 'staging'])).toBe(true);
    expect(requiresRecheck(policy, ['production'])).toBe(false);
  });
});

describe('the user for an AWS principal', () => {
  const policy = policyFrom(`
environments:
  staging:
    approvers: [{ github: ada, aws: 'arn:aws:iam::111122223333:role/sso/Ada' }, { github: eve }]
  production:
    approvers: [{ github: bob, aws: 'arn:aws:iam::111122223333:user/bob' }, { github: ada, aws: 'arn:aws:iam::111122223333:role/sso/Ada' }]
`);

  it('comes from a mapping in any environment', () => {
    expect(loginForPrincipal(policy, 'arn:aws:iam::111122223333:user/bob')).toBe('bob');
    expect(loginForPrincipal(policy, 'arn:aws:sts::111122223333:assumed-role/Ada/ada@example.com')).toBe('ada');
  });

  it('is undefined for an unmapped principal, however similar', () => {
    const strangers = [
      'arn:aws:iam::111122223333:user/eve',
      'arn:aws:iam::444455556666:user/bob',
      'arn:aws:sts::111122223333:assumed-role/Ada2/ada',
      'arn:aws:sts::444455556666:assumed-role/Ada/ada',
      'arn:aws-cn:sts::111122223333:assumed-role/Ada/ada',
      'arn:aws:iam::111122223333:role/sso/Ada',
      'arn:aws:iam::111122223333:root',
      '',
    ];
    expect(strangers.map((caller) => loginForPrincipal(policy, caller))).toEqual(strangers.map(() => undefined));
    expect(loginForPrincipal(policyOf(), 'arn:aws:iam::111122223333:user/bob')).toBeUndefined();
  });
});

it.each([
  ['protected: false, approvers: [{ github: ci, aws: "arn:aws:iam::123456789012:role/ci" }]', 0],
  ['approvers: [{ github: ci, aws: "arn:aws:iam::123456789012:role/ci" }]', 1],
  ['protected: false, approvers: [{ github: ci }]', 1],
])('an unprotected environment with %s has %i warnings', (settings, count) => {
  expect(readPolicy(`version: 1\nenvironments: { preview: { ${settings} } }`, 'lockkeeper.yaml').warnings).toHaveLength(
    count,
  );
});
