import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { anyReader } from '../../../shared/advice/reader.ts';
import { problemSentences } from '../../../shared/advice/sentences.ts';
import type { Problem } from '../../../shared/errors/error.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import type { CommandResult } from '../../queries/result.ts';
import type { Invocation } from '../model/input.ts';
import { validate } from './validate.ts';

const services = `version: 1
environments: [preview, staging, canary, production]
providers: { neon: { project: calm-river-12345678 }, vercel: { project: shop } }
changes:
  - { id: db, adapter: neon, op: branch, parent: main }
  - { id: banner, adapter: vercel, op: env, values: { BANNER: hello } }
  - { id: wipe, adapter: command, op: run, run: ./wipe }
  - { id: seed, adapter: command, op: run, run: ./seed, environments: [preview] }
  - { id: live, adapter: vercel, op: env, target: production, values: { LIVE: a }, environments: [preview] }
`;
const withStack = `${services}  - { id: infra, adapter: terraform, op: root, path: infra }\n`;

const cwd = mkdtempSync(join(tmpdir(), 'lockkeeper-guards-'));
afterAll(() => rmSync(cwd, { recursive: true }));

function validated(production: string, plan = withStack, others = ''): CommandResult {
  writeFileSync(join(cwd, 'release.plan.yaml'), plan);
  writeFileSync(join(cwd, 'lockkeeper.yaml'), `version: 1\nenvironments:\n  production: { ${production} }\n${others}`);
  return validate({ plan: 'release.plan.yaml' } as Invocation, { cwd });
}

/** Each warning with its hint. The policy must stay valid, and each warning must name its place. */
function warnings(...given: Parameters<typeof validated>): string[] {
  const { document } = validated(...given);
  expect(document['problems']).toEqual([]);
  const found = (document['warnings'] as Problem[]).filter(({ code }) => code === 'POLICY_DOUBTFUL');
  for (const { at } of found) expect(at?.file).toBe('lockkeeper.yaml');
  return found.map((warning) => problemSentences(warning, anyReader));
}

const rule = (match: string, then = 'deny', name = 'a'): string =>
  `{ name: ${name}, match: { ${match} }, then: ${then} }`;
const rules = (...all: string[]): string => `rules: [${all.join(', ')}]`;
const windows = (...entries: string[]): string =>
  `windows: [${entries.map((entry) => `{ ${entry}${entry.includes('zone') ? '' : ', zone: UTC'} }`).join(', ')}]`;

describe('a rule on losses', () => {
  const migrating = `${services}  - { id: migrate, adapter: command, op: run, run: ./migrate, migrations: sql }\n`;

  test.each([
    ['schema: loss', services, 'none of its lines has `migrations`'],
    ['schema: loss, line: wipe', migrating, 'none of its lines has `migrations`'],
    ['schema: loss, op: neon.branch', migrating, 'the `run` of a command'],
    ['schema: loss, action: delete', migrating, 'the `run` of a command'],
  ])('with %s gets a warning if it can match nothing', (match, plan, why) => {
    expect(warnings(rules(rule(match)), plan)).toEqual([expect.stringContaining(why)]);
  });

  test('does not shadow a wider rule, but a wider one shadows it', () => {
    expect(warnings(rules(rule('schema: loss'), rule('line: migrate', 'allow', 'b')), migrating)).toEqual([]);
    expect(warnings(rules(rule('schema: loss', 'review'), rule('line: "*"', 'deny', 'b')), migrating)).toEqual([
      expect.stringContaining('it has no effect'),
    ]);
  });
});

describe('a deny rule that can match nothing gets a warning [SEC-653]', () => {
  test.each([
    'line: "wipe, seed"',
    'line: wipe or seed',
    'line: "[wipe, seed]"',
    'line: "{wipe,seed}"',
    'line: "^wip.*$"',
    'line: command.run',
    'line: "migrate*"',
    'address: Neon branch main',
    'address: vercel.env',
    'type: neon',
    'type: terraform.root',
    'type: "AWS_IAM_*"',
    'type: "aws_iam_.*"',
    'type: "aws_s3_bucket|aws_db_instance"',
    'type: aws_s3_bucket.logs',
    'type: "aws:iam:Role"',
    'type: "AWS::IAM::Role"',
    'op: neon.branch, type: aws_db_instance',
    'address: "module.db, module.cache"',
    'address: module.db module.cache',
    'address: "module\\\\.db\\\\..*"',
    'address: "module.db[0-9]"',
    'address: "aws_instance.web[blue]"',
    'address: Module.db',
    'address: infra/',
    'address: infra/main.tf',
    'address: resource.aws_s3_bucket.logs',
    'address: ./infra/aws_s3_bucket.logs',
    'address: "env:${ctx.env}:*"',
    'address: "env:production:main:BANNER"',
    'type: Deployment.v1.apps',
    'op: helm.release, path: values.tag',
    'address: "env:prod:*"',
    'address: "Branch:main"',
    'op: neon.branch, address: module.db',
    'path: "tags, labels"',
    'path: "$.tags"',
    'path: /spec/containers/0/image',
    'path: "containers[].image"',
    'path: "containers[name=app].image"',
    'path: "containers[-1].image"',
    'path: "tags[Name]"',
    `path: "tags['Name']"`,
    'path: "{.spec.replicas}"',
    'type: pvc',
    `address: "module.db['eu'].aws_iam_user.a"`,
    'path: change.after.acl',
    'path: module.db.aws_s3_bucket.logs.acl',
    'path: infra/prod',
    'op: neon.branch, path: tags',
  ])('%s', (match) =>
    expect(warnings(rules(rule(match)))).toEqual([expect.stringContaining('` matches nothing. Write')]),
  );

  test.each([
    ['line: "wip?"', 'wipe'],
    ['line: "!wipe"', 'wipe'],
    ['line: "wipe "', 'wipe'],
    ['line: [db, Wipe]', 'wipe'],
    ['line: w\u0456pe', 'wipe'],
    ['line: "wipe\\u200b"', 'wipe'],
    ['line: \u201cwipe\u201d', 'wipe'],
    ['line: [db, wpie]', 'wipe'],
    ['type: Command.Run', 'command.run'],
    ['type: vercel.evn', 'vercel.env'],
    ['type: configmaps', 'ConfigMap'],
    ['address: "env:production:*:banner"', 'env:production:*:BANNER'],
    ['address: "env:production:BANNER"', 'env:production:*:BANNER'],
    ['op: vercel.env, address: BANNER', 'env:production:*:BANNER'],
    ['path: BANNER', 'values.BANNER'],
    ['path: values.banner', 'values.BANNER'],
  ])('%s, with the nearest value', (match, nearest) =>
    expect(warnings(rules(rule(match)))).toEqual([
      expect.stringContaining(`matches nothing; the nearest is \`${nearest}\`.`),
    ]),
  );

  test.each([
    ['line: seed', 'not applied in production'],
    ['line: wipe, op: neon.branch', 'exclude each other'],
    ['line: "wi*", action: update', 'of `line: wi*`'],
    ['address: "branch:*", action: run', 'of `address: branch:*`'],
    ['line: wipe, action: update', 'its actions are `run`'],
    ['line: [db, wipe], action: create', 'of `line: wipe`'],
    ['op: neon.branch, action: [run, redeploy]', 'its actions are `create`'],
    ['op: terraform.root, action: run', 'its actions are `create`'],
    ['op: http.action, action: create', 'its actions are `run`'],
    ['type: "aws_iam_*", action: adopt', '`import`'],
  ])('%s, with the reason', (match, text) =>
    expect(warnings(rules(rule(match)))).toEqual([expect.stringContaining(text)]),
  );

  test.each(['type: neon_branch', 'type: branch', 'address: db', 'address: BANNER'])(
    '%s, if no plan has a stack',
    (match) =>
      expect([warnings(rules(rule(match)), services).length, warnings(rules(rule(match))).length]).toEqual([1, 0]),
  );

  test('at the value’s line and column', () => {
    const { document } = validated(`\n    ${rules(rule('line: [db,\n      Wipe]'))}`);
    expect(document['warnings']).toContainEqual(
      expect.objectContaining({ at: expect.objectContaining({ line: 5, column: 7 }) }),
    );
  });
});

test('rules that can match get no warning', () => {
  const matches = [
    ...['', 'line: [wipe, retired]', 'line: live', 'line: wipe, action: delete', 'op: "stripe.*", action: create'],
    ...['op: vercel.env, action: redeploy', 'type: terraform.root, action: forget', 'type: "vercel.*"'],
    'type: ["aws_iam_*", "aws:iam/*", "ClusterRole*", output, Certificate.cert-manager.io, "Secret.*", external]',
    'type: ["azure-native:storage:StorageAccount", "kubernetes:apps/v1:Deployment", "*role*", fly_machines.app]',
    'address: [module.db, "module.db[*].*", \'a_b.c["x, y?"]\', "a.b (deposed *", "my infra/*", "./a_b.c", "*copy*"]',
    `address: ['aws_route.to["hosts[a]"]', 'module.zone["a\\"[b]"]']`,
    'address: ["env:production:*:FLAG_*", "env:*", "branch:main", "command:.*", "action:POST /purge", "shop/web@*"]',
    'address: ["step:Rotate the key, then wait – twice?", "*rotate the key*", "urn:pulumi:prod::shop::a:b:C$d:e:F::g"]',
    'address: [\'/hooks[kind="a",url="b"]\', "redirect:https://a.example/?next=1,2", "Deployment.apps/shop/web"]',
    'path: [tags, "ingress[*].cidr_blocks", \'tags["a/b"]\', tags.Cost Center, tags.Größe, values.OTHER, name]',
    'op: command.run, path: ["file db/migrations/*", env.TOKEN, run]',
  ];
  expect(warnings(rules(...matches.map((match, at) => rule(match, 'deny', `r${at}`))))).toEqual([]);
});

test('a rule may name a line of another plan', () => {
  writeFileSync(join(cwd, 'other.yaml'), 'version: 1\nchanges: [{ id: smoke, adapter: command, op: run, run: a }]');
  const plans = (path: string): string => `plans: [{ name: a, path: release.plan.yaml }, { name: b, path: ${path} }]`;
  expect(warnings(rules(rule('line: smoke')), services, plans('other.yaml'))).toEqual([]);
  expect(warnings(rules(rule('line: smoke')), services, plans('missing.yaml'))).toEqual([]);
  expect(warnings(rules(rule('line: cache')), services, plans('other.yaml'))).toHaveLength(1);
});

describe('an allow or review rule', () => {
  test.each([
    [[rule('action: redeploy', 'allow')], 'with the writes'],
    [[rule('action: delete, path: tags', 'allow')], 'Remove `path`'],
    [[rule('action: import', 'allow')], 'including: [adoption]'],
    [[rule('line: wipe, action: delete', 'allow')], 'its actions are `run`'],
    [[rule('line: banner', 'allow'), rule('', 'review', 'all')], 'under review rule "all"'],
    [[rule('line: banner', 'allow'), rule('op: "vercel.*"', 'deny', 'b')], 'under deny rule "b"'],
    [
      [rule('type: aws_iam_role, action: replace', 'review'), rule('type: "aws_*", action: delete', 'deny', 'b')],
      '"b"',
    ],
  ])('without effect gets a warning: %s', (all, text) =>
    expect(warnings(rules(...all))).toEqual([expect.stringContaining(text)]),
  );

  test('gets none if a stricter rule leaves a part of it, or its line is yet to come', () => {
    const strict = [rule('action: delete', 'deny', 'b'), rule('address: "env:*:SECRET_*"', 'review', 'c')];
    expect(warnings(rules(rule('line: banner', 'allow'), rule('line: flags', 'allow', 'd'), ...strict))).toEqual([]);
  });
});

describe('windows', () => {
  test.each([
    [['allow: Mon-Fri 9:00-5:00'], 'write `09:00-17:00`'],
    [['allow: 1:00-5:30'], '`13:00-17:30` for the afternoon'],
    [['allow: 13:00-5:00'], 'write `13:00-17:00`'],
    [['deny: 12:00-01:30'], 'write `12:00-13:30`'],
    [['allow: "9:00-12:00,1:00-5:00"'], 'write `13:00-17:00`'],
    [['deny: Sat-Sun 00:00-23:59'], 'one minute open on Sat at 23:59'],
    [['allow: Mon, zone: Etc/GMT+2'], 'UTC-2'],
    [['allow: Mon-Sun'], 'whole week'],
    [['allow: Mon-Thu', 'deny: Fri'], 'overlaps no `allow`'],
    [['allow: 09:00-16:00, zone: Europe/Berlin', 'deny: 12:00-13:00, zone: America/New_York'], 'different zones'],
    [['allow: Mon-Thu', 'allow: Tue 09:00-10:00'], 'other entries allow'],
    [['deny: Fri', 'deny: Fri'], 'other entries deny'],
    [['allow: Mon-Thu', 'allow: Fri 09:00-10:00', 'deny: Thu-Fri'], 'all of it is denied'],
  ])('%s get a warning [SEC-654]', (entries, text) =>
    expect(warnings(windows(...entries))).toEqual([expect.stringContaining(text)]),
  );

  test.each([
    [['allow: Fri 22:00-02:00'], 4, ['Fri 22:00-24:00', 'Sat 00:00-02:00']],
    [['allow: Sun 22:00-02:00'], 4, ['Mon 00:00-02:00', 'Sun 22:00-24:00']],
    [['allow: Mon\u2013Thu\u00a009:00\u201316:30'], 30, ['Mon-Thu 09:00-16:30']],
    [['allow: 09:00-00:00'], 105, ['Mon-Sun 09:00-24:00']],
    [['deny: 16:00-08:00', 'deny: Sat-Sun'], 40, ['Mon-Fri 08:00-16:00']],
    [['allow: Mon-Sun', 'deny: Fri'], 144, ['Mon-Thu 00:00-24:00', 'Sat-Sun 00:00-24:00']],
    [['allow: Mon 09:00-16:00', 'deny: Mon 19:00-20:00, zone: Asia/Tokyo'], 6, ['Mon 09:00-10:00,11:00-16:00']],
  ])('%s are open %d hours a week', (entries, hoursPerWeek, open) => {
    expect(warnings(windows(...entries))).toEqual([]);
    const summary = { environment: 'production', zone: 'UTC', open, hoursPerWeek, seasonal: false };
    expect(validated(windows(...entries)).document['windows']).toEqual([summary]);
  });

  test('are printed with their open hours', () => {
    const result = validated(windows('allow: Mon 09:00-17:00', 'deny: Mon 12:00-13:00, zone: Europe/Berlin'));
    expect(result.text({ paint: painter(false), colour: false, width: 200 })).toMatch(
      /production is open 7 hours a week: Mon 09:00-1[01]:00,1[12]:00-17:00 \(UTC\)\. That changes with daylight saving/,
    );
  });

  test.each([
    ['Mon-Fri 9am-5pm', '24-hour clock'],
    ['9:00-5:00 P.M.', '24-hour clock'],
    ['Mon\\u200b-Fri', 'U+200B'],
    ['Mon 09:00-17:00 CET', 'under `zone`'],
    ['Mon 09:00-17:00, Tue 09:00-12:00', 'an entry each'],
  ])('%s is refused with its cause', (text, cause) =>
    expect(validated(windows(`allow: "${text}"`)).problem?.message).toContain(cause),
  );
});

describe('approvals', () => {
  const two = 'approvers: [{ github: ada, slack: U024BE7LH }, { github: kim }]';
  const slack = 'slack: { channel: C024BE91L }';

  test.each([
    [`${two}, rules: [{ name: a, match: {}, then: review, required: 3 }]`, 'needs 3 approvals, but only 2'],
    [`${two}, ${slack}, required: 2, approval_channels: [slack]`, 'needs 2 approvals, but only 1'],
    [`${two}, approval_channels: [slack]`, 'nobody can approve'],
    ['approval_channels: [aws, dashboard]', 'nobody can approve'],
  ])('that cannot be given get a warning: %s', (settings, text) =>
    expect(warnings(settings)).toEqual([expect.stringContaining(text)]),
  );

  test('that can be given get none', () => {
    expect(warnings(`${two}, ${slack}, approval_channels: [slack]`)).toEqual([]);
    expect(
      warnings('approvers: [{ team: acme/a }], rules: [{ name: a, match: {}, then: review, required: 3 }]'),
    ).toEqual([]);
  });

  test('on a pull request get a warning if the soaks outlast them', () => {
    const once = 'approve_on_pull_request: true, after: { environment: canary, soak: 12h }';
    const canary = '  canary: { after: { environment: staging, soak: 12h } }';
    expect(warnings(once, services, canary)).toEqual([expect.stringContaining('first soaks for 24h')]);
    expect(warnings(`${once}, expires: 3d`, services, canary)).toEqual([]);
  });
});

test('guards of an environment that no plan has get a warning', () =>
  expect(warnings('', services, `  prod: { ${windows('deny: Fri')} }`)).toEqual([
    expect.stringContaining('no plan declares'),
  ]));

test('a rule’s name may have combining marks', () => expect(warnings(rules(rule('', 'deny', 'डेटा रखें')))).toEqual([]));

test('a boolean rule of Conftest gets a warning', () => {
  const rego = 'package main\n\n# deny if\nwarn contains "a" if true\ndeny if input.lines\n';
  writeFileSync(join(cwd, 'release.rego'), rego);
  const { document } = validated('conftest: { policy: release.rego }', services);
  expect((document['warnings'] as Problem[]).filter(({ at }) => at?.file.endsWith('.rego'))).toMatchObject([
    { at: { line: 5 }, hint: expect.stringContaining('deny contains') },
  ]);
});

test.each([
  [rules(rule('', 'deny', 'keep\u00a0data')), 'U+00A0'],
  ['approvers: [{ github: \uff41da }]', 'U+FF41'],
])('an invalid name’s odd character is named: %s', (settings, name) =>
  expect(validated(settings).problem?.message).toContain(name),
);

test('a check that several workflows report for one event gets a warning', () => {
  const folder = join(cwd, '.github/workflows');
  mkdirSync(folder, { recursive: true });
  for (const [file, text] of Object.entries({
    'api.yml': 'on: push\njobs: { test: {}, lint: {} }',
    'web.yaml': 'on: { push: { paths: [web] } }\njobs: { unit: { name: Test, needs: build }, build: {} }',
    'nightly.yml': 'on: [schedule]\njobs: { lint: {} }',
    'broken.yml': 'on: [push',
  }))
    writeFileSync(join(folder, file), text);
  expect(warnings('wait_for: [lint, test (22), build]')).toEqual([
    expect.stringMatching(/^the workflows `api.yml` and `web.yaml` each report `test \(22\)`.* `after_ci: true`/),
  ]);
  expect(warnings('wait_for: [{ name: test, after_ci: true }]')).toEqual([]);
});

test('an output that a stack does not declare gets the edit that declares it', () => {
  const plan = withStack.replace('BANNER: hello', 'BANNER: { from: infra.url }');
  expect(validated('', plan).document['problems']).toMatchObject([
    { code: 'REF_OUTPUT_UNKNOWN', message: expect.stringContaining('add it to the `outputs` of line `infra`') },
  ]);
});
