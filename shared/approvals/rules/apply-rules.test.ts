import { describe, expect, test } from 'vitest';
import { registry } from '../../adapters/registry.ts';
import type { Effect } from '../../model/approval/effect.ts';
import type { PlannedLine } from '../../model/approval/plan-document.ts';
import type { Binding, LineFacts } from '../../model/approval/plan-facts.ts';
import type { Ruling } from '../../model/approval/ruling.ts';
import { policyFrom } from '../../policy/read/read.ts';
import { applyRules } from './apply-rules.ts';

const addressOf = (key: string): string => JSON.stringify(['adapter', [], key]);

const effect = (key: string, action: Effect['action'], paths: string[] = [], more: Partial<Effect> = {}): Effect => ({
  address: addressOf(key),
  action,
  paths: paths.map((path) => ({ path })),
  waitsFor: [],
  ...more,
});

const service = (one: Effect, more: Partial<PlannedLine> = {}): PlannedLine => ({
  id: 'banner',
  adapter: 'vercel',
  op: 'env',
  effects: [one],
  ...more,
});

const stack = (address: string, action: Effect['action'], paths?: string[], more?: Partial<Effect>): PlannedLine => ({
  id: 'infra',
  adapter: 'terraform',
  op: 'root',
  effects: [effect('infra/prod', 'run'), effect(`infra/prod/${address}`, action, paths, more)],
});

interface Setting extends Partial<LineFacts> {
  readonly binding?: Partial<Binding>;
  readonly kind?: 'prune';
  readonly scope?: string;
}

/** Unless the setting says otherwise, the line wrote its resources before and nothing else about it is new. */
function judge(rules: string[], line: PlannedLine, { binding, kind, scope = 'main', ...more }: Setting = {}): Ruling {
  const listed = rules.map((rule, at) => `{ name: r${at}, ${rule} }`).join(', ');
  const policy = policyFrom(
    `version: 1\nenvironments: { staging: { protected: true }, production: { rules: [${listed}] } }`,
  );
  const bound = { managed: true, knownAccount: true, novel: [], ...binding };
  const bindings = Object.fromEntries(line.effects.map(({ address }) => [address, bound]));
  const facts = { environments: ['production'], ops: [`${line.adapter}.${line.op}`], bindings, ...more };
  const document = { environment: 'production', scope, lines: [line], ...(kind && { kind }) };
  return applyRules(registry, policy, document, { [line.id]: facts });
}

const isDenied = (match: string, line: PlannedLine, setting?: Setting): boolean =>
  judge([`match: ${match}, then: deny`], line, setting).verdict === 'deny';
const isAllowed = (match: string, line: PlannedLine, setting?: Setting): boolean =>
  judge([`match: ${match}, then: allow`], line, setting).verdict === 'allow';

const update = service(effect('env:BANNER', 'update', ['values.BANNER']));
const urn = 'urn:pulumi:prod::shop::acme:web:Site$aws:iam/role:Role::deploy.role';

describe('a deny rule', () => {
  test.each([
    ['{ type: "aws_iam_*" }', stack('module.a["x.y]"].module.b[0].aws_iam_role.r["k"]', 'create'), true],
    ['{ type: "aws_iam_*" }', stack('module.aws_iam_x.aws_s3_bucket.aws_iam_y', 'create'), false],
    ['{ type: "aws:iam/*" }', stack(urn, 'update', ['name']), true],
    ['{ type: "acme:*" }', stack(urn, 'update', ['name']), false],
    ['{ type: vercel.env, line: [other, "ban*"] }', update, true],
    ['{ line: banner, op: neon.branch }', update, false],
    ['{ address: module.db }', stack('module.db[0].aws_db_instance.main', 'delete'), true],
    ['{ address: "module.db.*" }', stack('module.db[0].aws_db_instance.main', 'delete'), true],
    ['{ address: module.db.aws_db_instance.main }', stack('module.db["eu"].aws_db_instance.main[1]', 'delete'), true],
    ['{ address: "module.db[1].*" }', stack('module.db[0].aws_db_instance.main', 'delete'), false],
    ['{ address: module.db }', stack('module.db2.aws_db_instance.main', 'delete'), false],
    ['{ address: a.b }', stack('a.b (deposed 12ab)', 'delete'), true],
    ['{ address: infra/prod }', stack('a.b', 'delete'), true],
    ['{ address: a.old }', stack('a.new', 'update', ['x'], { does: ['move from a.old', 'update'] }), true],
    ['{ action: update }', stack('a.b', 'import', ['x'], { does: ['import', 'update'] }), true],
    ['{ action: update }', service(effect('env:A', 'adopt', ['value'])), true],
    ['{ action: run }', stack('a.b', 'update', ['x']), false],
    ['{ action: forget }', stack('a.b', 'forget'), true],
    ['{ address: "env:prod" }', service(effect('env:{db.name}', 'create', [], { waitsFor: ['db.name'] })), true],
    ['{ address: "branch:*" }', service(effect('env:{db.name}', 'create', [], { waitsFor: ['db.name'] })), false],
    ['{ path: tags }', stack('a.b', 'update', ['tags["a/b"]']), true],
    ['{ path: tags.owner }', stack('a.b', 'update', ['tags']), true],
    ['{ path: tags.owner }', stack('a.b', 'update', ['tags.team', 'tags_all']), false],
    ['{ path: versioning.enabled }', stack('a.b', 'update', ['versioning[0].enabled']), true],
    ['{ path: "ingress[*].cidr" }', stack('a.b', 'update', ['ingress[3]']), true],
    ['{ path: acl }', stack('a.b', 'update'), true],
    ['{ path: acl }', stack('a.b', 'move', [], { does: ['move from a.c'] }), false],
  ])('with %s, case %#', (match, line, expected) => {
    expect(isDenied(match, line)).toBe(expected);
  });

  test('[SEC-348] takes a replacement for a deletion', () => {
    expect(isDenied('{ action: delete }', stack('a.b', 'replace', ['name']))).toBe(true);
    expect(isAllowed('{ action: [create, delete] }', stack('a.b', 'replace', ['name']))).toBe(false);
  });

  test('[SEC-349] on a path matches a whole resource, and an attribute that is not known yet', () => {
    for (const action of ['create', 'delete', 'replace'] as const)
      expect(isDenied('{ path: acl }', stack('a.b', action, ['name']))).toBe(true);
    const unknown = { 'infra/prod/a.b': ['acl'] };
    expect(isDenied('{ path: acl }', stack('a.b', 'update', ['name']), { unknown })).toBe(true);
  });

  test('sees the op that wrote a removed resource, and takes an undo request for a deletion', () => {
    const formerOps = { [addressOf('branch:live')]: ['neon.branch'] };
    expect(isDenied('{ op: neon.branch }', service(effect('branch:live', 'delete')), { formerOps })).toBe(true);
    expect(isDenied('{ action: delete }', service(effect('action:x', 'run')), { kind: 'prune' })).toBe(true);
  });

  test('names itself and the resource', () => {
    expect(judge(['match: { action: delete }, then: deny'], stack('a.b', 'delete')).denials).toEqual([
      {
        rule: 'r0',
        line: 'infra',
        resource: 'infra/prod/a.b',
        message: 'Rule "r0" denies the plan: line infra would delete infra/prod/a.b.',
      },
    ]);
  });
});

describe('an allow rule', () => {
  test('[MUT-348] loses to review and deny in any order, and the reviewers are named', () => {
    const [allow, deny] = ['match: { line: banner }, then: allow', 'match: {}, then: deny'];
    const review = 'match: { op: "vercel.*" }, then: review, required: 2, approvers: [{ team: acme/security }]';
    expect(judge([allow], update)).toMatchObject({ verdict: 'allow', allowedBy: ['r0'] });
    expect(judge([deny, review, allow], update)).toMatchObject({ verdict: 'deny', allowedBy: [] });
    expect(judge([allow, review], update)).toMatchObject({
      verdict: 'review',
      reviews: [{ rule: 'r1', required: 2, approvers: [], teams: ['acme/security'] }],
    });
  });

  test('[SEC-350] on a path must cover every changed path', () => {
    expect(isAllowed('{ path: tags }', stack('a.b', 'update', ['tags.a', 'tags["b/c"]']))).toBe(true);
    expect(isAllowed('{ path: tags }', stack('a.b', 'update', ['tags.a', 'acl']))).toBe(false);
    expect(isAllowed('{ path: tags.a }', stack('a.b', 'update', ['tags']))).toBe(false);
    expect(isAllowed('{ path: tags }', stack('a.b', 'update'))).toBe(false);
    expect(isAllowed('{ path: tags }', stack('a.b', 'replace', ['tags.a']))).toBe(false);
  });

  test('on a path names the changed attributes that it lacks', () => {
    const reasonOf = (...paths: string[]) =>
      judge(['match: { path: tags }, then: allow'], stack('a.b', 'update', paths)).effects[0]?.reason;
    expect(reasonOf('tags.a', 'tags_all.a')).toBe('rule "r0" does not cover it: its `path` lacks `tags_all.a`');
    expect(reasonOf('acl')).toBe('no rule allows it');
  });

  test('must cover every step of a change', () => {
    const moved = stack('a.new', 'update', ['x'], { does: ['move from a.old', 'update'] });
    expect(isAllowed('{ action: update }', moved)).toBe(false);
    expect(isAllowed('{ action: [update, move], address: a.new }', moved)).toBe(false);
    expect(isAllowed('{ action: [update, move], address: "a.*" }', moved)).toBe(true);
  });

  test('[SEC-351] covers a resource that is new to the line only by name, and in a known account', () => {
    const binding = { managed: false };
    expect(isAllowed('{ line: banner }', update, { binding })).toBe(false);
    expect(isAllowed('{ address: "*" }', update, { binding })).toBe(false);
    expect(isAllowed('{ address: "env:BAN*" }', update, { binding })).toBe(true);
    expect(isAllowed('{ address: "env:BAN*" }', update, { binding: { ...binding, knownAccount: false } })).toBe(false);
    expect(isAllowed('{ address: a.b }', stack('a.b', 'create'), { binding })).toBe(false);
    expect(isAllowed('{ address: infra/prod/a.b }', stack('a.b', 'create'), { binding })).toBe(true);
    expect(isAllowed('{ line: banner }', update, { bindings: {} })).toBe(false);
  });

  test('[SEC-352] covers new references, adoptions, reconciles and changed code only by opting in', () => {
    const cases: [string, PlannedLine, Setting?][] = [
      ['secret', update, { binding: { novel: ['secret'] } }],
      ['from', update, { binding: { novel: ['from'] } }],
      ['code', stack('a.b', 'update', ['x']), { binding: { novel: ['code'] } }],
      ['adoption', service(effect('env:A', 'adopt', ['value']))],
      ['adoption', stack('a.b', 'import')],
      ['reconcile', { ...update, drift: [{ kind: 'changed', resource: 'env:BANNER' }] }],
    ];
    for (const [optIn, line, setting] of cases) {
      const rule = 'match: { line: "*" }, then: allow';
      expect(judge([rule], line, setting).verdict).toBe('review');
      expect(judge([`${rule}, including: [${optIn}]`], line, setting).verdict).toBe('allow');
    }
  });

  test('[MUT-349] does not cover an unknown value', () => {
    const pending = service(effect('env:A', 'update', ['value'], { waitsFor: ['db.host'] }));
    expect(isAllowed('{ line: banner }', pending)).toBe(false);
    const unknown = { 'infra/prod/a.b': ['x'] };
    expect(isAllowed('{ line: infra }', stack('a.b', 'update', ['x']), { unknown })).toBe(false);
    const waiting = { ...stack('a.b', 'update'), effects: [effect('infra/prod', 'run', [], { waitsFor: ['net'] })] };
    expect(isAllowed('{ line: infra }', waiting)).toBe(false);
  });

  test('[MUT-350] does not cover a line that failed or was not planned', () => {
    expect(isAllowed('{ line: banner }', { ...update, effects: [], leftOut: true })).toBe(false);
    expect(isAllowed('{ line: banner }', { ...update, effects: [] }, { unplanned: 'it uses a secret' })).toBe(false);
  });

  test('covers the redeploy of its writes, unless a rule objects to redeploys', () => {
    const line = { ...update, redeploys: 'production' };
    const allow = 'match: { line: banner, action: update }, then: allow';
    expect(judge([allow], line).effects.map(({ action, verdict }) => `${action} ${verdict}`)).toEqual([
      'update allow',
      'redeploy allow',
    ]);
    expect(judge([allow, 'match: { action: redeploy }, then: review'], line).verdict).toBe('review');
  });

  test('of one environment does not speak for another that the line writes to', () => {
    expect(isAllowed('{ line: banner }', update, { environments: ['preview', 'production'] })).toBe(true);
    expect(isAllowed('{ line: banner }', update, { environments: ['staging', 'production'] })).toBe(false);
  });
});

test('[SEC-377] production’s allow rules cover no plan of a branch or pull request', () => {
  const line = service(effect('env:production:*:FLAG', 'update', ['values.FLAG']));
  const verdictIn = (scope: string) =>
    judge(['match: { address: "env:production:*:FLAG" }, then: allow'], line, { scope }).verdict;
  expect(['main', 'pr-7', 'branch-feat'].map(verdictIn)).toEqual(['allow', 'review', 'review']);
});

test('a rule on a Secret’s stringData matches its data', () => {
  const secret = stack('Secret/web/app', 'update', ['data.pw']);
  const paths = ['stringData.pw', 'stringData', 'stringData.user'];
  expect(paths.map((path) => isDenied(`{ path: ${path} }`, secret))).toEqual([true, true, false]);
  expect(paths.map((path) => isAllowed(`{ path: ${path} }`, secret))).toEqual([true, true, false]);
});

describe('a new or changed Helm hook', () => {
  const image = 'spec.template.spec.containers[0].image';
  const release = { ...stack('Deployment.apps/web/app', 'update', [image]), adapter: 'helm', op: 'release' };
  const withHook = (action: 'create' | 'update', ...paths: string[]): Setting => ({
    hookChanges: [{ address: 'Job.batch/web/migrate', action, paths }],
  });

  test('is denied like any other object', () =>
    expect([{}, withHook('create')].map((one) => isDenied('{ type: Job }', release, one))).toEqual([false, true]));

  test.each([
    ['{ type: Deployment }', withHook('update', image), false],
    [`{ path: "${image}" }`, withHook('update', image), true],
    [`{ path: "${image}" }`, withHook('update', image, 'spec.template.spec.containers[0].args[0]'), false],
    [`{ path: "${image}" }`, withHook('create'), false],
    ['{ line: infra }', withHook('create'), true],
  ])('needs an allow rule that covers it: %s', (match, setting, expected) =>
    expect(isAllowed(match, release, setting)).toBe(expected),
  );
});

test('a resource belongs to the innermost of a line’s stacks', () => {
  const inner = stack('aws_db_instance.main', 'delete');
  const line = { ...inner, effects: [effect('infra', 'run'), ...inner.effects] };
  expect(judge(['match: { address: aws_db_instance.main }, then: deny'], line).verdict).toBe('deny');
});

describe('a rule on losses', () => {
  const migrate: PlannedLine = { id: 'migrate', adapter: 'command', op: 'run', effects: [effect('migrate', 'run')] };
  const later = { schema: { causes: [], text: 'its migrations have yet to be rehearsed' } };
  const loss = { schema: { causes: ['loss'], text: 'drops `users.legacy`' } } as const;

  test('combines with the other keys, and matches no removal', () => {
    expect(isDenied('{ schema: loss, line: migrate }', migrate, loss)).toBe(true);
    expect(isDenied('{ schema: loss, line: other }', migrate, loss)).toBe(false);
    expect(isDenied('{ schema: loss }', migrate, { ...loss, kind: 'prune' })).toBe(false);
    expect([isDenied('{ schema: loss }', migrate), isDenied('{ schema: loss }', update)]).toEqual([false, false]);
  });

  test('[MUT-1133] matches a loss that the plan’s digest covers, whatever the stored facts say', () => {
    const bound: PlannedLine = { ...migrate, schema: { losses: [{ is: 'dropped', kind: 'table', name: 'users' }] } };
    expect([isDenied('{ schema: loss }', bound), isDenied('{ schema: loss }', bound, later)]).toEqual([true, true]);
  });

  test('matches an op that migrates a schema, because nothing has read what it does', () => {
    const line = service(effect('deploy-request:db/next', 'create'), { adapter: 'planetscale', op: 'deploy_request' });
    expect(judge(['match: { schema: loss }, then: deny'], line).denials).toMatchObject([{ schema: ['unrehearsed'] }]);
  });

  test('neither denies nor lets a plan be allowed before its evidence has come', () => {
    const rules = ['match: { schema: loss }, then: deny', 'match: { line: migrate }, then: allow'];
    expect([later, loss, {}].map((facts) => judge(rules, migrate, facts).verdict)).toEqual(['review', 'deny', 'allow']);
  });

  test('does not deny a line that cannot be planned before the merge', () => {
    const deferred = { unplanned: 'it uses a secret', firstAction: 'run' } as const;
    expect(judge(['match: { schema: loss }, then: deny'], { ...migrate, effects: [] }, deferred).effects).toMatchObject(
      [{ verdict: 'review', reason: expect.stringContaining('may still deny it') }],
    );
  });
});
