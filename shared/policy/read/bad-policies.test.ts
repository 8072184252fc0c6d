import { describe, expect, it } from 'vitest';
import { LockkeeperError } from '../../errors/error.ts';
import { environmentPolicy, policyOf } from '../policy.ts';
import { policyFrom, readPolicy } from './read.ts';

/** An invalid policy file and its single expected problem. */
type BadPolicy = readonly [title: string, text: string | Uint8Array, line: number, column: number, message: string];

/** `body` starts at line 2. */
const file = (body: string) => `version: 1\n${body}`;
/** Puts `entry` in the production block, at line 4, column 5. */
const inProduction = (entry: string) => file(`environments:\n  production:\n    ${entry}\n`);
/** `entry` is one approver, on line 5 from column 9. */
const approver = (entry: string) => inProduction(`approvers:\n      - ${entry}`);
/** `entry` is one plan, on line 3 from column 5. */
const plan = (entry: string) => file(`plans:\n  - ${entry}\n`);
const role = 'arn:aws:iam::111122223333:role/release';

const files: readonly BadPolicy[] = [
  ['is empty', '', 1, 1, 'start it with `version: 1`, or delete it to use the defaults'],
  ['holds comments alone', '# nothing yet\n', 1, 1, 'the policy file is empty'],
  ['is a list', '- version: 1\n', 1, 1, 'a policy file must be a map, not a list'],
  ['is one word', '\nhello\n', 2, 1, 'a policy file must be a map, not text'],
  ['is larger than 256 KiB', file(`#${'x'.repeat(256 * 1024)}`), 1, 1, 'the limit is 262144 (256 KiB): split it'],
  ['is UTF-16', new Uint8Array([0xff, 0xfe, 0x76, 0x00]), 1, 1, 'save it as UTF-8'],
  ['holds a control character', file('stack: a\u0007b\n'), 2, 9, 'U+0007 is not allowed in a policy file'],
  ['is not YAML', file('plans: [\n'), 3, 1, 'close all brackets'],
  ['is indented with tabs', file('environments:\n\tproduction: {}\n'), 3, 1, 'indent with spaces'],
  ['says a key twice', file('stack: a\nstack: b\n'), 3, 1, 'duplicate key `stack`'],
  ['follows an alias to nowhere', inProduction('secrets: *shared'), 4, 14, '`*shared` has no matching anchor above it'],
  [
    'expands without bound',
    file(`environments:\n  a: &a { secrets: [${'"env://A",'.repeat(1000)}] }\n${bomb(600)}`),
    500,
    9,
    'more than 500000 values',
  ],
  ['declares no loss', inProduction('rollback_may: {}'), 4, 19, 'list addresses under `replace` or `delete`'],
  ['declares a loss with its verb', inProduction('rollback_may: { delete: [delete a.b] }'), 4, 30, 'only an address'],
  ['has no version', 'stack: shop\n', 1, 1, '`version` is missing: write `1`'],
  ['has another version', 'version: 2\n', 1, 10, '`version` must be `1`'],
  ['has its version as text', 'version: "1"\n', 1, 10, '`version` must be `1`'],
  ['misspells a key', file('enviroments: {}\n'), 2, 1, 'did you mean `environments`?'],
  ['holds the text of a plan', file('changes: []\n'), 2, 1, 'unknown key `changes`'],
  ['gives a key nothing', file('environments:\n'), 2, 14, '`environments` is missing: write a map'],
  ['calls a key __proto__', file('__proto__: {}\n'), 2, 1, 'choose another name'],
  ['has a name that CloudFormation would not take', file('installation: my_stack\n'), 2, 15, 'name must start with'],
  ['names two installations', file('installation: a\nstack: b\n'), 3, 8, '`stack` is an alias of `installation`'],
];

/** Lines that expand to a thousand values each. */
function bomb(lines: number): string {
  return Array.from({ length: lines }, (_, index) => `  b${index}: *a\n`).join('');
}

const drift: readonly BadPolicy[] = [
  [
    'ignores everything',
    inProduction('drift: { ignore: [{ reason: everything }] }'),
    4,
    23,
    'set `line`, `resource` or `path`',
  ],
  ['says no reason but blanks', inProduction('drift: { ignore: [{ line: a, reason: "  " }] }'), 4, 42, 'give a reason'],
  [
    'ignores by a wildcard',
    inProduction('drift: { ignore: [{ line: a, path: values.*, reason: r }] }'),
    4,
    40,
    'wildcards are not supported: a path already includes everything below it, so write `values`',
  ],
  [
    'ignores an invalid path',
    inProduction('drift: { ignore: [{ line: a, path: "a..b", reason: r }] }'),
    4,
    40,
    '`a..b` is not a valid path',
  ],
  [
    'shows a type without a path',
    inProduction('drift: { show: ["aws_*"] }'),
    4,
    21,
    'or `*` for all non-sensitive values',
  ],
];

const plans: readonly BadPolicy[] = [
  ['lists no plan', file('plans: []\n'), 2, 8, '`plans` is empty'],
  ['has a map of plans', file('plans:\n  main: release.plan.yaml\n'), 3, 3, '`plans` must be a list, not a map'],
  ['gives a plan as text', plan('release.plan.yaml'), 3, 5, '`plans.0` must be a map, not text'],
  [
    'gives a plan no name',
    plan('path: release.plan.yaml'),
    3,
    5,
    '`plans.0.name` is missing: write text, as in `billing`',
  ],
  [
    'gives a plan no path',
    plan('name: main'),
    3,
    5,
    '`plans.0.path` is missing: write text, as in `services/billing/release.plan.yaml`',
  ],
  ['gives a plan a name with a space', plan('{ name: my plan, path: a.yaml }'), 3, 13, 'lower-case letters'],
  ['gives a plan an absolute path', plan('{ name: main, path: /a.yaml }'), 3, 25, 'relative to the repository root'],
  ['leaves the repository', plan('{ name: main, path: a/../../b.yaml }'), 3, 25, 'no `.` or `..` segments'],
  ['starts a path with ./', plan('{ name: main, path: ./a.yaml }'), 3, 25, 'no `.` or `..` segments'],
  ['names a plan file that is not YAML', plan('{ name: main, path: a.json }'), 3, 25, 'a `.yaml` or `.yml` path'],
  ['names itself as a plan', plan('{ name: main, path: lockkeeper.yaml }'), 3, 25, 'is the policy file'],
  [
    'misspells a key of a plan',
    plan('{ name: main, file: a.yaml, path: b.yaml }'),
    3,
    19,
    'valid keys are `name`, `path`, `paths` and `events`',
  ],
  [
    'gives two plans one name',
    plan('{ name: a, path: a.yaml }\n  - { name: a, path: b.yaml }'),
    4,
    13,
    'already used by the plan at 3:13',
  ],
  [
    'gives two plans one file',
    plan('{ name: a, path: a.yaml }\n  - { name: b, path: a.yaml }'),
    4,
    22,
    'already used by the plan at 3:22',
  ],
];

const events: readonly BadPolicy[] = [
  ['names an unknown event', file('events: { pull_requests: [preview] }\n'), 2, 11, 'did you mean `pull_request`?'],
  ['gives an event one environment as text', file('events:\n  push: production\n'), 3, 9, 'write `push: [production]`'],
  ['misspells an environment', file('events: { push: [prodution] }\n'), 2, 18, 'did you mean `production`?'],
  [
    'names an undeclared environment',
    file('events: { pull_request: [qa] }\n'),
    2,
    26,
    'or give it a block under `environments`',
  ],
  ['names an environment twice', file('events: { push: [production, production] }\n'), 2, 30, 'already listed at 2:18'],
  [
    'lets pull requests into production',
    file('events: { pull_request: [production] }\n'),
    2,
    26,
    'list it under `push`',
  ],
  [
    'lets pull requests of one plan into production',
    plan('{ name: main, path: a.yaml, events: { pull_request: [production] } }'),
    3,
    58,
    'unreviewed code',
  ],
  [
    'gives an environment a name with a slash',
    file('environments:\n  team/qa: {}\n'),
    3,
    3,
    'an environment name must',
  ],
  [
    'has a list of environments',
    file('environments: [production]\n'),
    2,
    15,
    '`environments` must be a map, not a list',
  ],
];

const approvers: readonly BadPolicy[] = [
  ['lists no approver', inProduction('approvers: []'), 4, 16, 'is empty: give it a value, or remove the key'],
  ['gives an approver as text', approver('ada'), 5, 9, '`environments.production.approvers.0` must be a map, not text'],
  [
    'gives an approver no login',
    approver(`aws: ${role}`),
    5,
    9,
    '`environments.production.approvers.0.github` is missing: write text, as in `ada`',
  ],
  ['writes a login with @', approver('github: "@ada"'), 5, 17, 'without `@`'],
  ['lists a team', approver('github: acme/releases'), 5, 17, 'teams use `team: acme/releases`'],
  ['lists a bot', approver('github: deploy[bot]'), 5, 17, 'bots are not allowed'],
  ['has a number for a login', approver('github: 7'), 5, 17, 'must be text, not a number: for example, `ada`'],
  ['lists a team by its slug alone', approver('team: releases'), 5, 15, 'an organization and team slug'],
  ['lists a team by its name', approver('team: acme/Release people'), 5, 15, 'as in `acme/releases`'],
  ['has a number for a team', approver('team: 7'), 5, 15, 'must be text, not a number: for example, `acme/releases`'],
  [
    'lists a team and a person in one',
    approver('{ github: ada, team: acme/releases }'),
    5,
    24,
    '`team` cannot be combined with the other keys',
  ],
  ['lists a team twice', approver('team: acme/releases\n      - team: Acme/releases'), 6, 15, 'already listed at 5:15'],
  ['names a Slack member by a handle', approver('{ github: ada, slack: "@ada" }'), 5, 31, 'expected a Slack member id'],
  [
    'maps one Slack member to two people',
    approver('{ github: ada, slack: U024BE7LH }\n      - { github: bob, slack: U024BE7LH }'),
    6,
    31,
    'already mapped to `ada` at 5:31',
  ],
  [
    'wants more approvals than people',
    inProduction('required: 3\n    approvers: [{ github: ada }, { github: bob }]'),
    4,
    15,
    'only 2 approvers are listed: use 2 or less',
  ],
  ['wants no approval', inProduction('required: 0'), 4, 15, 'is below the minimum of 1'],
  ['wants half an approval', inProduction('required: 1.5'), 4, 15, 'must be a whole number, not a fraction'],
  ['wants more approvals than anybody can have', inProduction('required: 11'), 4, 15, 'exceeds the maximum of 10'],
  [
    'lets people approve their own by a word',
    inProduction('allow_self: "no"'),
    4,
    17,
    'must be true or false, not text',
  ],
  ['writes a key as other tools do', inProduction('allowSelf: true'), 4, 5, 'did you mean `allow_self`?'],
  ['lists a person twice', approver('github: ada\n      - github: Ada'), 6, 17, 'already listed at 5:17'],
  [
    'maps a wildcard',
    approver('{ github: ada, aws: "arn:aws:iam::111122223333:role/*" }'),
    5,
    29,
    'wildcards and root are not allowed',
  ],
  [
    'maps the root of an account',
    approver('{ github: ada, aws: "arn:aws:iam::111122223333:root" }'),
    5,
    29,
    'root are not allowed',
  ],
  [
    'maps an account number',
    approver('{ github: ada, aws: 111122223333 }'),
    5,
    29,
    'must be text, not a number: for example, `arn:aws:iam::',
  ],
  [
    'maps one role to two people',
    approver(`{ github: ada, aws: "${role}" }\n      - { github: bob, aws: "${role}" }`),
    6,
    29,
    'also matches `ada` at 5:29',
  ],
  [
    'maps a session of a role that is another person',
    approver(
      `{ github: ada, aws: "arn:aws:sts::111122223333:assumed-role/release/bob" }\n      - { github: bob, aws: "${role}" }`,
    ),
    6,
    29,
    'give each user a separate principal',
  ],
  [
    'maps one user to two people in two environments',
    file(
      'environments:\n  a: { approvers: [{ github: ada, aws: "arn:aws:iam::111122223333:user/x" }] }\n  b: { approvers: [{ github: bob, aws: "arn:aws:iam::111122223333:user/x" }] }\n',
    ),
    4,
    40,
    'also matches `ada` at 3:40',
  ],
];

const lists: readonly BadPolicy[] = [
  ['misspells a key of an environment', inProduction('aprovers: []'), 4, 5, 'did you mean `approvers`?'],
  ['protects with a word', inProduction('protected: "yes"'), 4, 16, 'must be true or false, not text'],
  [
    'writes a time without a unit',
    inProduction('expires: 24'),
    4,
    14,
    'must be text, not a number: for example, `24h`',
  ],
  ['writes a time in words', inProduction('expires: one day'), 4, 14, 'write a whole number and `m`, `h` or `d`'],
  ['sets a zero approval expiry', inProduction('expires: 0h'), 4, 14, 'write a whole number'],
  ['sets too long an approval expiry', inProduction('expires: 15d'), 4, 14, '`14d` or less'],
  ['sets too long an approval expiry, in minutes', inProduction('expires: 20161m'), 4, 14, '`14d` or less'],
  ['gives secrets as text', inProduction('secrets: env://A'), 4, 14, 'write `secrets: [env://A]`'],
  ['names a secret without its scheme', inProduction('secrets: [STRIPE_KEY]'), 4, 15, 'expected an `env://`'],
  [
    'names a secret of another environment',
    inProduction('secrets: ["env://preview/KEY"]'),
    4,
    15,
    'expected an `env://`',
  ],
  [
    'names a secret of a source there is not',
    inProduction('secrets: ["keychain://item/field"]'),
    4,
    15,
    '`aws-sm://`, `ssm://`',
  ],
  [
    'gives one block for a list',
    inProduction('providers: { vercel: { project: shop } }'),
    4,
    26,
    'must be a list, not a map',
  ],
  ['gives an adapter no block', inProduction('providers: { vercel: [] }'), 4, 26, 'is empty'],
  ['gives a block as text', inProduction('providers: { vercel: [shop] }'), 4, 27, 'must be a map, not text'],
  ['gives a block a key without a value', inProduction('providers: { vercel: [{ project: }] }'), 4, 38, 'is missing'],
  [
    'names a credential with its scheme',
    inProduction('credentials: ["env://NEON_API_KEY"]'),
    4,
    19,
    'without a scheme',
  ],
  [
    'names one credential as text',
    inProduction('credentials: NEON_API_KEY'),
    4,
    18,
    'write `credentials: [NEON_API_KEY]`',
  ],
  [
    'has an invalid read_credentials value',
    inProduction('read_credentials: { NEON_API_KEY: "a b" }'),
    4,
    39,
    'expected a variable name',
  ],
  [
    'has an invalid read_credentials key',
    inProduction('read_credentials: { "a b": NEON_READ_KEY }'),
    4,
    25,
    'expected a variable name',
  ],
  [
    'names a channel by its name',
    inProduction('slack: { channel: "#releases" }'),
    4,
    23,
    'expected a Slack channel id',
  ],
  [
    'names no channel',
    inProduction('slack: { mention: S0614TZR7 }'),
    4,
    12,
    'is missing: write text, as in `C024BE91L`',
  ],
  [
    'mentions a user instead of a group',
    inProduction('slack: { channel: C024BE91L, mention: U024BE7LH }'),
    4,
    43,
    'a Slack user group id',
  ],
  ['has a lease shorter than five minutes', inProduction('lease_ttl: 4m'), 4, 16, 'requires `300s` or more'],
  ['has a lease longer than a day', inProduction('lease_ttl: 25h'), 4, 16, '`24h` or less'],
  ['has a lease without a unit', inProduction('lease_ttl: 900'), 4, 16, 'must be text, not a number'],
  [
    'scans more often than anybody looks',
    inProduction('drift: { enabled: true, schedule: 5m }'),
    4,
    39,
    'between `15m` and `30d`',
  ],
  ['ignores drift without a reason', inProduction('drift: { ignore: [{ line: db }] }'), 4, 23, 'reason` is missing'],
  ['shows an attribute of no type', inProduction('drift: { show: [tags.Name] }'), 4, 21, 'expected `<type>#<path>`'],
  [
    'shows a path with an invalid escape',
    inProduction(String.raw`drift: { show: ['a#b["\q"]'] }`),
    4,
    21,
    'is not a valid path',
  ],
  ['misspells a key of drift', inProduction('drift: { enable: true }'), 4, 14, 'did you mean `enabled`?'],
  [
    'reads with what it writes with',
    inProduction('read_credentials: { NEON_API_KEY: NEON_API_KEY }'),
    4,
    39,
    '`NEON_API_KEY` is a write credential',
  ],
  [
    'reads with what another writes with',
    inProduction('read_credentials: { A_KEY: A_READ, B_KEY: A_KEY }'),
    4,
    47,
    '`A_KEY` is a write credential',
  ],
  ['plans on pull requests by a word', inProduction('plan_on_pull_request: yes'), 4, 27, '`true`, `false` or `ci`'],
  ['has checks sometimes', file('checks: sometimes\n'), 2, 9, 'must be `always`'],
  [
    'writes a host with its scheme',
    inProduction('http_hosts: ["https://api.example.com"]'),
    4,
    18,
    'no scheme, path or wildcard',
  ],
  ['writes a host in capitals', inProduction('http_hosts: [API.example.com]'), 4, 18, 'a lower-case host'],
  [
    'writes a host with a wildcard',
    inProduction('http_hosts: ["*.example.com"]'),
    4,
    18,
    'no scheme, path or wildcard',
  ],
];

describe.each([
  ['as a file', files],
  ['in its plans', plans],
  ['in what it says of drift', drift],
  ['in its events', events],
  ['in its approvers', approvers],
  ['in the lists of an environment', lists],
])('a policy that is invalid %s', (_, cases) => {
  it.each(cases)('%s', (_title, text, line, column, message) => {
    const { policy, problems } = readPolicy(text, 'lockkeeper.yaml');

    expect(problems.map(({ code, at }) => ({ code, ...at }))).toEqual([
      { code: 'POLICY_INVALID', file: 'lockkeeper.yaml', line, column },
    ]);
    expect(problems[0]?.message).toContain(message);
    expect(policy).toBeUndefined();
  });
});

describe('lease_ttl', () => {
  const leased = (ttl: string, leastLeaseMs?: number) =>
    readPolicy(
      inProduction(`lease_ttl: ${ttl}`),
      'lockkeeper.yaml',
      leastLeaseMs === undefined ? {} : { leastLeaseMs },
    ).problems.map(({ code }) => code);

  it('must be at least five minutes and nine line timeouts', () => {
    expect([leased('5m'), leased('299s')]).toEqual([[], ['POLICY_INVALID']]);
    expect([leased('15m', 900_000), leased('14m', 900_000)]).toEqual([[], ['POLICY_INVALID']]);
    expect([leased('18s', 18_000), leased('17s', 18_000)]).toEqual([[], ['POLICY_INVALID']]);
  });
});

describe('a policy with several errors', () => {
  it('reports all of them in file order and never falls back to the defaults', () => {
    const text = `version: 1
plans: [{ name: main, path: ../a.yaml }]
events: { push: [prodution] }
environments:
  production:
    expires: 99d
    approvers: [{ github: ada }, { github: ada }]
`;
    const { policy, problems } = readPolicy(text, 'lockkeeper.yaml');

    expect(problems.map(({ at }) => at?.line)).toEqual([2, 3, 6, 7]);
    expect(policy).toBeUndefined();
  });
});

describe('the policy of a run', () => {
  const thrown = (text: string): unknown => {
    try {
      return policyFrom(text);
    } catch (error) {
      return error;
    }
  };

  it('uses the defaults for a missing file but rejects an empty one', () => {
    expect(policyFrom(undefined)).toEqual(policyOf());
    expect(thrown('')).toMatchObject({
      code: 'POLICY_INVALID',
      problem: { at: { file: 'lockkeeper.yaml', line: 1, column: 1 } },
    });
  });

  it('throws with all errors of an invalid file', () => {
    const error = thrown('version: 2\nstack: 7\n') as LockkeeperError;

    expect(error).toBeInstanceOf(LockkeeperError);
    expect(error.problem.at).toEqual({ file: 'lockkeeper.yaml', line: 1, column: 10 });
    expect(error.problem.details?.['problems']).toHaveLength(2);
  });

  it('comes from a valid file', () => {
    for (const key of ['installation', 'stack'])
      expect(thrown(`version: 1\n${key}: releases\n`)).toMatchObject({ installation: 'releases' });
  });
});

it('refuses a plaintext variable of the tool that looks like a secret, without showing its value', () => {
  const { problems } = readPolicy(
    inProduction('stacks: { env: { REGION: eu, API_TOKEN: CANARY } }'),
    'lockkeeper.yaml',
  );
  expect(problems).toMatchObject([{ message: expect.stringMatching(/API_TOKEN.*put its address under `secrets`/) }]);
  expect(JSON.stringify(problems)).not.toContain('CANARY');
});

it('reads an id with a leading zero in a provider rule as text, as the plan does', () => {
  const policy = policyFrom(inProduction('providers: { vercel: [{ team: 0123, size: 7, on: True }] }'));
  expect(environmentPolicy(policy, 'production').providers).toEqual({ vercel: [{ team: '0123', size: 7, on: true }] });
});
