import { describe, expect, test } from 'vitest';
import type { Decision, Person } from '../../model/approval/decision.ts';
import type { Permission } from '../../ports/code-host.ts';
import {
  type ApproverList,
  checkEligibility,
  type EligibleApprovers,
  evaluateDecisions,
} from './evaluate-decisions.ts';

const arn = (name: string) => `arn:aws:iam::123456789012:user/${name}`;
const mapped: Readonly<Record<string, string>> = Object.fromEntries(
  ['ada', 'bob', 'kim', 'Mona', 'zoe'].map((name) => [arn(name), name]),
);
const permissions = new Map<string, Permission>([
  ['ada', 'admin'],
  ['mona', 'maintain'],
  ['bob', 'write'],
  ['kim', 'admin'],
]);

const eligibleApprovers = (more: Partial<EligibleApprovers> = {}): EligibleApprovers => ({
  mode: 'installation',
  approvers: [undefined],
  required: 1,
  allowSelf: false,
  own: [],
  personBehind: (principal) => mapped[principal],
  personInSlack: (member) => (member === 'U00000KIM' ? 'kim' : undefined),
  permissions,
  people: new Set(['ada', 'mona', 'bob', 'kim', 'zoe']),
  ...more,
});

const listed = (...logins: readonly string[]): ApproverList => ({ logins });
const person = (name: string, principal: string | undefined = arn(name)): Person => ({
  name,
  through: 'aws',
  ...(principal && { principal }),
});
const onGithub = (name: string): Person => ({ name, through: 'github' });
const inSlack = (name: string, principal: string): Person => ({ name, through: 'slack', principal });
const machine: Person = { name: 'root', through: 'machine' };

interface Row {
  readonly who: Person;
  readonly among?: Partial<EligibleApprovers>;
  readonly approve: true | string;
  /** The user may reject despite being unable to approve. */
  readonly reject?: true;
}

const rows: Readonly<Record<string, Row>> = {
  'an admin': { who: person('ada'), approve: true },
  'a maintainer': { who: person('Mona'), approve: true },
  'a maintainer in other letters than policy writes': { who: person('mona', arn('Mona')), approve: true },
  'a user with write access': { who: person('bob'), approve: 'NOT_AN_APPROVER' },
  'a user unknown to GitHub': { who: person('zoe'), approve: 'NOT_AN_APPROVER' },
  'one of the list, whatever their role': {
    who: person('bob'),
    among: { approvers: [listed('ada', 'Bob')] },
    approve: true,
  },
  'an admin who is not in the list': {
    who: person('Mona'),
    among: { approvers: [listed('ada')] },
    approve: 'NOT_AN_APPROVER',
  },
  'anybody, where the list is empty': {
    who: person('ada'),
    among: { approvers: [listed()] },
    approve: 'NOT_AN_APPROVER',
  },
  'one of one list where two environments are written': {
    who: person('ada'),
    among: { approvers: [listed('ada'), listed('bob')] },
    approve: 'NOT_AN_APPROVER',
  },
  'one of the list of one, who maintains for the other': {
    who: person('ada'),
    among: { approvers: [listed('ada'), undefined] },
    approve: true,
  },
  'one of the list of one, who has write for the other': {
    who: person('bob'),
    among: { approvers: [listed('bob'), undefined] },
    approve: 'NOT_AN_APPROVER',
  },
  'the commit’s author, an admin': {
    who: person('kim'),
    among: { own: ['KIM'] },
    approve: 'NOT_AN_APPROVER',
    reject: true,
  },
  'the commit’s author, who is in the list': {
    who: person('kim'),
    among: { own: ['kim'], approvers: [listed('kim')] },
    approve: 'NOT_AN_APPROVER',
    reject: true,
  },
  'the user who triggered the run, without repository access': {
    who: person('zoe'),
    among: { own: ['zoe'] },
    approve: 'NOT_AN_APPROVER',
    reject: true,
  },
  'an unmapped principal': { who: person('ada', arn('stranger')), approve: 'APPROVER_NOT_A_PERSON' },
  'no principal': { who: { name: 'ada', through: 'aws' }, approve: 'APPROVER_NOT_A_PERSON' },
  'a principal that policy maps to somebody else now [MUT-4]': {
    who: person('ada', arn('bob')),
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'an admin, in Slack': { who: inSlack('kim', 'U00000KIM'), approve: true },
  'an unmapped Slack member': { who: inSlack('kim', 'U000STRANGE'), approve: 'APPROVER_NOT_A_PERSON' },
  'a Slack member that policy maps to somebody else now': {
    who: inSlack('ada', 'U00000KIM'),
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'a Slack member whose id is a principal’s': {
    who: { ...inSlack('ada', arn('ada')) },
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'a principal whose name is a Slack member’s': { who: person('kim', 'U00000KIM'), approve: 'APPROVER_NOT_A_PERSON' },
  'a Slack member whose GitHub account is no person’s': {
    who: inSlack('kim', 'U00000KIM'),
    among: { people: new Set(['ada']) },
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'the commit’s author, in Slack': {
    who: inSlack('kim', 'U00000KIM'),
    among: { own: ['kim'] },
    approve: 'NOT_AN_APPROVER',
    reject: true,
  },
  'an admin, on GitHub itself': { who: onGithub('Ada'), approve: true },
  'a user with write access, through GitHub': { who: onGithub('bob'), approve: 'NOT_AN_APPROVER' },
  'an app, on GitHub itself, though it is listed': {
    who: onGithub('release-bot'),
    among: { approvers: [listed('release-bot')] },
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'the commit’s author, on GitHub itself': {
    who: onGithub('kim'),
    among: { own: ['KIM'] },
    approve: 'NOT_AN_APPROVER',
    reject: true,
  },
  'a local user, on an installation': { who: machine, approve: 'APPROVER_NOT_A_PERSON' },
  'an admin’s name at a machine, on a deployed stack': {
    who: { name: 'ada', through: 'machine' },
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'a local user, on the local emulator': {
    who: machine,
    among: { mode: 'folder', approvers: [listed()], own: ['root'] },
    approve: true,
  },
  'an unmapped principal, on the local emulator': {
    who: person('ada', arn('x')),
    among: { mode: 'folder' },
    approve: 'APPROVER_NOT_A_PERSON',
  },
  'a user with write access, on the local emulator': {
    who: person('bob'),
    among: { mode: 'folder' },
    approve: 'NOT_AN_APPROVER',
  },
};

const codeOf = (who: Person, verdict: Decision['verdict'], among: EligibleApprovers): true | string => {
  const eligibility = checkEligibility(who, verdict, among);
  return eligibility.allowed || eligibility.code;
};

describe('approver eligibility [SEC-87] [SEC-109]', () => {
  test.each(Object.entries(rows))('%s', (_, { who, among, approve, reject }) => {
    expect(codeOf(who, 'approve', eligibleApprovers(among))).toBe(approve);
    expect(codeOf(who, 'reject', eligibleApprovers(among))).toBe(reject ?? approve);
  });

  test('a refusal lists the approvers', () => {
    const eligibility = checkEligibility(
      person('Mona'),
      'approve',
      eligibleApprovers({ approvers: [listed('ada', 'bob')] }),
    );
    expect(eligibility).toMatchObject({ why: 'Mona is not an approver. Approvers: ada, bob.' });
  });
});

describe('evaluateDecisions', () => {
  const by = (who: Person, verdict: Decision['verdict']): Decision => ({
    verdict,
    person: who,
    at: '2026-01-01T00:00:00.000Z',
  });
  const [yes, no] = [by(person('ada'), 'approve'), by(person('Mona'), 'reject')];
  const strangers = [by(person('bob'), 'reject'), by(machine, 'approve'), by(person('zoe'), 'approve')];

  test.each([
    ['nobody', [], undefined],
    ['one approval', [yes], 'approve'],
    ['one rejection', [no], 'reject'],
    ['an approval and a rejection, in either order', [yes, no], 'reject'],
    ['a rejection before an approval', [no, yes], 'reject'],
    ['answers that do not count', strangers, undefined],
    ['an approval among rejections that do not count', [...strangers, yes], 'approve'],
  ] as const)('%s', (_, decisions, verdict) => {
    expect(evaluateDecisions(decisions, eligibleApprovers()).verdict).toBe(verdict);
  });

  test('counts a user once across channels [MUT-7]', () => {
    const twice = [yes, by(onGithub('ADA'), 'approve')];
    expect(evaluateDecisions(twice, eligibleApprovers({ required: 2 }))).toMatchObject({
      approvals: { by: ['ADA'], required: 2 },
    });
    expect(evaluateDecisions(twice, eligibleApprovers({ required: 2 })).verdict).toBeUndefined();
    expect(
      evaluateDecisions([...twice, by(person('Mona'), 'approve')], eligibleApprovers({ required: 2 })).verdict,
    ).toBe('approve');
  });

  test('reports ignored decisions with a reason', () => {
    const { counted, ignored } = evaluateDecisions([...strangers, yes], eligibleApprovers());
    expect(counted).toEqual([yes]);
    expect(ignored.map(({ decision, code }) => [decision.person.name, code])).toEqual([
      ['bob', 'NOT_AN_APPROVER'],
      ['root', 'APPROVER_NOT_A_PERSON'],
      ['zoe', 'NOT_AN_APPROVER'],
    ]);
  });
});

test.each([
  [1, ['ada'], undefined],
  [1, ['kim'], undefined],
  [1, ['kim', 'ada'], 'approve'],
  [1, ['mona'], 'approve'],
  [2, ['kim', 'mona'], undefined],
  [2, ['kim', 'ada'], undefined],
  [2, ['kim', 'ada', 'mona'], 'approve'],
])('each change needs %i approvers other than its author: %j gives %s', (required, names, verdict) => {
  const decisions = names.map(
    (name): Decision => ({ verdict: 'approve', person: onGithub(name), at: '2026-01-05T10:00:00.000Z' }),
  );
  expect(
    evaluateDecisions(decisions, eligibleApprovers({ required, own: ['ada'], earlierAuthors: [['KIM']] })).verdict,
  ).toBe(verdict);
});
