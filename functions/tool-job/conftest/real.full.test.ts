/** The Conftest job with the real program, and with real Terraform, OpenTofu and Terragrunt plans. */
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packedFiles } from '../../../shared/iac/checkout/tar-file.ts';
import { encryptObject } from '../../../shared/iac/jobs/encrypted-object.ts';
import type { ConftestPolicy } from '../../../shared/model/config/policy.ts';
import {
  type ConftestWork,
  conftestResult,
  type Finding,
  planInputPath,
  stackInputPath,
} from '../../../shared/model/iac/conftest-work.ts';
import type { Tool } from '../../../shared/model/iac/tool-work.ts';
import { conftestOf } from '../../../shared/policy/schema/conftest.ts';
import { isInstalled } from '../../../test/support/installed-tools.ts';
import { fakeConftest } from '../../../test/support/tools/conftest/fake.ts';
import { policies } from '../../../test/support/tools/conftest/policies.ts';
import { openJobFixture, workOn } from '../job.fixture.ts';

const plan = {
  format: 'lockkeeper.plan.v1',
  lines: [
    { id: 'db', adapter: 'neon', effects: [{ resource: 'branch:main', action: 'delete' }] },
    { id: 'flag', adapter: 'launchdarkly', effects: [{ resource: 'banner', action: 'create' }] },
  ],
};

async function evaluate(
  files: Readonly<Record<string, string>>,
  settings: Partial<ConftestPolicy> = {},
  stack?: Buffer,
): Promise<readonly Finding[]> {
  const jobs = openJobFixture();
  const all = { ...files, [planInputPath]: JSON.stringify(plan), ...(stack && { [stackInputPath('net')]: stack }) };
  const packed = packedFiles(Object.entries(all).map(([path, body]) => ({ path, body: Buffer.from(body) })));
  const { body, opens } = encryptObject('sources/policies', packed, randomBytes);
  await jobs.objects.put(opens.object, body, { ifAbsent: true });
  const work: ConftestWork = {
    ...workOn(opens),
    tool: 'conftest',
    do: 'plan',
    settings: { ...conftestOf({}), ...settings },
    stacks: stack ? ['net'] : [],
  };
  const outcome = await jobs.run(work, conftestResult);
  expect(jobs.leftBehind()).toEqual([]);
  expect(JSON.stringify(outcome).toLowerCase()).not.toMatch(/anary|y2fuyx/);
  if (outcome.did === 'failed') throw new Error(outcome.message);
  return outcome.findings;
}

const main = (rules: string): Record<string, string> => ({ 'policy/main.rego': `package main\n\n${rules}\n` });
const unevaluated = (why: RegExp): object => ({ verdict: 'review', message: expect.stringMatching(why) });
const guide = readFileSync(new URL('../../../docs/guides/rules.md', import.meta.url), 'utf8');
const example = String(/```rego\n([^`]+)```/.exec(guide)?.[1]);

describe.skipIf(!isInstalled('conftest'))('real Conftest', () => {
  test.for(Object.entries(policies))('the fake answers %s in the same way', ([, { rego }]) => {
    const { folder } = openJobFixture();
    mkdirSync(join(folder, 'policy'));
    writeFileSync(join(folder, 'policy/a.rego'), rego);
    const terraform = { resource_changes: [{ address: 'a.b', change: { after: { value: 'some-long-value' } } }] };
    for (const [input, namespace] of [
      [plan, '--all-namespaces'],
      [terraform, '--all-namespaces'],
      [plan, '--namespace=other'],
    ] as const) {
      writeFileSync(join(folder, 'in.json'), JSON.stringify(input));
      const args = ['test', '--output=json', '--policy=policy', namespace, 'in.json'];
      const [real, fake] = [spawnSync('conftest', args, { cwd: folder }), fakeConftest(folder, args)];
      expect([fake.exit, JSON.parse(`[${fake.stdout}]`)]).toEqual([real.status, JSON.parse(`[${real.stdout}]`)]);
      expect(fake.stderr.split('\n')[0]).toBe(String(real.stderr).split('\n')[0]);
    }
  });

  test('the guide’s example denies the loss of a database', async () => {
    const message = 'a release may not delete a database branch';
    expect(await evaluate({ 'policy/release.rego': example })).toEqual([
      { verdict: 'deny', rule: 'main.deny_lost_database', message, line: 'db', resource: 'branch:main' },
    ]);
  });

  test('every namespace counts unless some are named, and data and exceptions work', async () => {
    const files = {
      ...main('deny_x contains "excused" if true\n\nexception contains ["x"] if true'),
      'policy/team/a.rego': 'package team.a\n\nviolation contains {"msg": data.limits.text} if true\n',
      'lists/limits.yaml': 'limits: { text: too much }',
    };
    expect(await evaluate(files, { data: ['lists'] })).toEqual([
      { verdict: 'deny', rule: 'team.a.violation', message: 'too much' },
    ]);
    expect(await evaluate(files, { namespaces: ['main'] })).toEqual([]);
    expect(await evaluate(files, { namespaces: ['main', 'taem.a'] })).toEqual([unevaluated(/taem\.a has no deny/)]);
  });

  test('the language works as without capabilities, in both syntaxes', async () => {
    const rules = `import rego.v1

# METADATA
# title: seen
warn contains $"{rego.metadata.rule().title} {count(path)} {data.conftest.file.name}" if {
	walk(input, [path, "banner"])
	print(path)
	every n in numbers.range(1, 2) { n * 2 + 1 > 0 }
	some i, line in input.lines
	{line.id} | {"x"} != set()
	regex.match("^d", object.get(line, "id", ""))
}

sizes.small[name] := 1 if some name in ["a"]`;
    expect(await evaluate(main(rules))).toEqual([
      { verdict: 'review', rule: 'main.warn', message: 'seen 5 lockkeeper.json' },
    ]);
    const old = main('import future.keywords.in\n\ndeny[msg] {\n\tsome line in input.lines\n\tmsg := line.id\n}');
    expect(await evaluate(old, { regoVersion: 'v0' })).toMatchObject([{ message: 'db' }, { message: 'flag' }]);
    expect(await evaluate(old)).toEqual([unevaluated(/policy\/main\.rego:5: rego_parse_error/)]);
  });

  test.for([
    'http.send({})',
    'http["send"]({})',
    'net.lookup_ip_addr("")',
    'opa.runtime()',
    'parse_config_file("none.json")',
    'json.match_schema({}, {})',
  ])('a policy that calls %s is not run [SEC-357]', async (call) => {
    expect(await evaluate(main(`deny contains "ran" if ${call}`))).toEqual([unevaluated(/undefined function/)]);
  });

  test.for([
    ['deny if input.lines[_].id == "db"', 'v1'],
    ['default deny := false\n\ndeny := true if count(input.lines) > 1\n\nallow if not deny', 'v1'],
    ['violation_db := "no" if true\n\nwarn := {"msg": "no"} if false', 'v1'],
    ['deny {\n\tinput.lines\n}', 'v0'],
  ] as const)(
    'a rule that fires without a set of messages asks for review: %s [SEC-658]',
    async ([rules, regoVersion]) => {
      expect(await evaluate(main(rules), { regoVersion })).toEqual([
        unevaluated(/rule main\.(deny|violation_db) fired/),
      ]);
    },
  );

  test('such a rule does not if it is false, a list or the helper of another', async () => {
    const rules = 'default deny := false\n\nwarn := []\n\ndeny_all if true\n\ndeny_b contains "b" if not deny_all';
    expect(await evaluate(main(rules))).toEqual([]);
  });

  test('a failed built-in asks for review, and the other rules still deny', async () => {
    const findings = await evaluate(
      main('deny contains "a" if to_number(input.format)\n\ndeny_b contains "b" if true'),
    );
    expect(findings).toEqual([{ verdict: 'deny', rule: 'main.deny_b', message: 'b' }, unevaluated(/to_number/)]);
  });

  test('hundreds of long findings are cut, denials first', async () => {
    const long = 'concat("", [sprintf("%d ", [m]) | some m in numbers.range(n, n + 300)])';
    const findings = await evaluate(
      main(`warn contains ${long} if some n in numbers.range(1, 200)\n\ndeny contains "no" if true`),
    );
    expect([findings[0]?.verdict, findings.at(-1)?.message]).toEqual(['deny', '142 more findings are not shown']);
    expect(JSON.stringify(findings).length).toBeLessThan(40_000);
  });

  const root = (folder: string): string => `terraform {
  backend "local" { path = "${folder}/state" }
}
variable "plain" {}
resource "terraform_data" "db" {
  input = { acl = sensitive("public-canary"), password = var.plain, size = "large" }
}
`;
  const leaky = `deny_acl contains {"msg": sprintf("%s has %v, %s or %s", [one.address, given, reverse, cut]), "resource": one.address} if {
	some one in input.resource_changes
	given := one.change.after.input
	startswith(given.acl, "public")
	reverse := base64.encode(substring(given.password, 0, 9))
	cut := upper(substring(given.password, 1, 7))
}

warn contains "a number" if to_number(input.variables.plain.value)`;

  test.for<Tool>(['terraform', 'tofu', 'terragrunt'])(
    'policies see the sensitive values of a %s plan, and publish none [SEC-358]',
    { timeout: 120_000 },
    async (tool, { skip }) => {
      if (!isInstalled(tool)) skip();
      const jobs = openJobFixture();
      const source = await jobs.source({ 'stack/main.tf': root(jobs.folder), 'stack/terragrunt.hcl': '' });
      const secret = { variables: { plain: 'canary9f3k2x' }, secretVariables: ['plain'] };
      const planned = await jobs.job(workOn(source, { tool, keepsJson: true, ...secret }));
      if (planned.did !== 'planned') throw new Error(JSON.stringify(planned));
      const findings = await evaluate(main(leaky), {}, Buffer.from(planned.plan.json ?? '', 'base64'));
      const shown = '{"acl": "[REDACTED]", "password": "[REDACTED]", "size": "large"}, [REDACTED] or [REDACTED]';
      expect(findings).toEqual([
        {
          verdict: 'deny',
          rule: 'main.deny_acl',
          message: `terraform_data.db has ${shown}`,
          line: 'net',
          resource: 'terraform_data.db',
        },
        { verdict: 'review', line: 'net', message: 'a rule failed at policy/main.rego:11' },
      ]);
    },
  );
});
