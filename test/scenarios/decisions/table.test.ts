import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import type { Person } from '../../../shared/model/approval/decision.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import type { CodeHost, Permission } from '../../../shared/ports/code-host.ts';
import { freeze } from '../../../shared/store/freezes/freeze.ts';
import { principalOf, putPolicy, runAwaitingApproval, wake, writeDecision } from '../../support/harness/approvals.ts';
import { commitOf, createHarness, type Harness, repository } from '../../support/harness/harness.ts';

const roles = z.record(z.string(), z.enum(['admin', 'maintain', 'write', 'triage', 'read', 'none']));
const github = z.strictObject({
  roles: roles.optional(),
  bots: z.array(z.string()).optional(),
  teams: z.record(z.string(), z.array(z.string())).optional(),
});
/** An environment's policy block. Approvers are logins or `team organization/slug`. */
const block = z.looseObject({ approvers: z.array(z.string()).optional() });
const decisionSchema = z.strictObject({
  by: z.string(),
  through: z.enum(['aws', 'github', 'slack', 'machine']).default('aws'),
  verdict: z.enum(['approve', 'reject']).default('approve'),
  /** Overrides the user's own AWS principal or Slack member id. */
  as: z.string().optional(),
  /** Changes on GitHub before the decision is evaluated. */
  meanwhile: github.optional(),
  /** The GitHub lookup that fails. */
  down: z.enum(['permission', 'isPerson', 'inTeam', 'authorsOf']).optional(),
});
const row = z.strictObject({
  row: z.string(),
  mode: z.enum(['installation', 'local']).default('installation'),
  production: block.default({}),
  others: z.record(z.string(), block).default({}),
  run: z
    .strictObject({
      author: z.array(z.string()).default(['eve']),
      by: z.string().optional(),
      environment: z.string().default('production'),
      writes: z.string().optional(),
    })
    .prefault({}),
  github: github.default({}),
  before: z.enum(['expired', 'frozen', 'superseded', 'broken']).optional(),
  decisions: z.array(z.union([z.string().transform((by) => decisionSchema.parse({ by })), decisionSchema])),
  is: z.enum(['complete', 'awaiting', 'rejected', 'expired', 'superseded']),
  refused: z.record(z.string(), z.string()).default({}),
  approved: z.array(z.string()).default([]),
});
type Row = z.output<typeof row>;

const table = z.array(row).parse(parse(readFileSync(new URL('table.yaml', import.meta.url), 'utf8')));

const defaultRoles: Readonly<Record<string, Permission>> = {
  ada: 'admin',
  kim: 'admin',
  mona: 'maintain',
  bob: 'write',
  eve: 'read',
  'deploy-bot': 'write',
};
const everybody = ['ada', 'bob', 'eve', 'kim', 'mona'];

const memberOf = (login: string): string => `U0${login.toUpperCase().replaceAll(/[^A-Z0-9]/g, '0')}00000`;

const approver = (name: string) =>
  name.startsWith('team ')
    ? { team: name.slice('team '.length) }
    : { github: name, aws: principalOf(name.toLowerCase()), slack: memberOf(name) };
const written = ({ approvers, ...rest }: Row['production']) => ({
  ...rest,
  ...(approvers && { approvers: approvers.map(approver) }),
});

/** An unused environment maps all users to principals without making them production approvers. */
function policyOf({ production, others }: Row): string {
  const environments = Object.fromEntries(
    Object.entries({ production, ...others }).map(([name, settings]) => [name, written(settings)]),
  );
  return JSON.stringify({
    version: 1,
    environments: { nowhere: { approvers: everybody.map(approver) }, ...environments },
  });
}

function configureGitHub({ code }: Harness, { roles: now = {}, bots = [], teams = {} }: z.output<typeof github>): void {
  for (const [login, role] of Object.entries(now)) code.people.set(login, role);
  for (const login of bots) code.bots.add(login);
  for (const [team, members] of Object.entries(teams)) code.teams.set(team, members);
}

async function applyPrecondition(harness: Harness, run: Run, what: Row['before']): Promise<void> {
  const by = { name: 'mona', through: 'github' } as const;
  const at = new Date(harness.clock.now()).toISOString();
  if (what === 'frozen')
    await freeze(
      { ...harness.world(), table: harness.memory.table },
      repository.id,
      'production',
      { by, start: 'word', at },
      '1h',
      'year end',
    );
  if (what === 'broken') putPolicy(harness, '{ version: 1, environments: [');
  if (what === 'expired') harness.clock.advance((run.approval.request?.expiresAt ?? 0) - harness.clock.now() + 1);
  if (what === 'superseded') harness.clock.advance(1000);
  if (what === 'superseded')
    await runAwaitingApproval(harness, [{ id: 'a', things: { x: '2' } }], 'two', {
      environment: run.environment,
      scope: run.scope,
    });
}

function personOf({ by, through, as }: z.output<typeof decisionSchema>): Person {
  if (through === 'aws') return { name: by, through, principal: as ?? principalOf(by.toLowerCase()) };
  return through === 'slack' ? { name: by, through, principal: as ?? memberOf(by) } : { name: by, through };
}

/** Submits and evaluates the decisions one at a time. */
async function play(harness: Harness, run: Run, decisions: Row['decisions']): Promise<Run> {
  for (const one of decisions) {
    await writeDecision(harness, run, one.verdict, personOf(one));
    configureGitHub(harness, one.meanwhile ?? {});
    const failLookup = (method: keyof CodeHost) => {
      if (method === one.down)
        throw new LockkeeperError({ code: 'PROVIDER_TRANSIENT', message: 'GitHub does not answer' });
    };
    harness.code.onAsk = one.down ? failLookup : undefined;
    await wake(harness, run);
    await harness.quiet();
  }
  return harness.run(run.id);
}

describe('the decision table', () => {
  test('has at least forty uniquely named rows', () => {
    expect(table.length).toBeGreaterThanOrEqual(40);
    expect(new Set(table.map(({ row: name }) => name)).size).toBe(table.length);
  });

  test.each(table.map((one) => [one.row, one] as const))('%s', async (_name, one) => {
    const harness = createHarness(one.mode);
    putPolicy(harness, policyOf(one));
    configureGitHub(harness, { roles: defaultRoles });
    configureGitHub(harness, one.github);
    harness.code.authors.set(commitOf('one'), one.run.author);
    const { environment, writes, by } = one.run;
    const changes = [{ id: 'a', things: { x: '1' }, ...(writes && { environment: writes }) }];
    const scope = environment === 'production' ? 'main' : 'branch-x';
    const pending = await runAwaitingApproval(harness, changes, 'one', {
      environment,
      scope,
      ...(by && { triggeredBy: by }),
    });
    expect(pending.phase).toBe('awaiting');
    await applyPrecondition(harness, pending, one.before);

    const result = await play(harness, pending, one.decisions);

    expect(result.phase === 'awaiting' ? 'awaiting' : result.outcome).toBe(one.is);
    expect(harness.provider.writes).toHaveLength(one.is === 'complete' ? 1 : 0);
    expect(result.approval.partial?.by ?? []).toEqual(
      one.is === 'awaiting' && one.before === undefined ? one.approved : (result.approval.partial?.by ?? []),
    );
    const refusals = harness.logged
      .filter(({ message }) => message === 'decision ignored')
      .map(({ fields = {} }) => [fields['person'], fields['code']]);
    expect(Object.fromEntries(refusals)).toEqual(one.refused);
  });
});
