import { expect, it } from 'vitest';
import { type AskedApprovals, lacksApprovers, stillNeeded } from './possible-approvers.ts';

const changesBy = (...changeAuthors: string[][]) => ({ commits: [], authors: [], changeAuthors });

it.each<[string, AskedApprovals, (readonly string[] | undefined)[], boolean]>([
  ['no list', { barred: ['kim'] }, [undefined], false],
  ['an author among two', { approvers: ['Kim', 'ada'], barred: ['kim'] }, [['ada']], false],
  ['the author and the starter', { approvers: ['kim', 'ada'], barred: ['kim', 'ada'] }, [[]], true],
  [
    'two required of an author and another',
    { approvers: ['kim', 'ada'], barred: ['kim'], required: 2 },
    [['ada']],
    true,
  ],
  ['one has approved', { approvers: ['kim', 'ada'], required: 2, approvedBy: ['ada'] }, [['kim']], false],
  ['a team', { approvers: ['kim', 'team acme/ops'], barred: ['kim'], required: 3 }, [['team acme/ops']], false],
  ['the only one wrote an earlier change', { approvers: ['kim'], unreleased: changesBy(['kim']) }, [['kim']], true],
  [
    'each wrote one change',
    { approvers: ['kim', 'ada'], unreleased: changesBy(['kim'], ['ada']) },
    [['kim', 'ada']],
    false,
  ],
  [
    'a rule names only the author',
    {
      approvers: ['ada'],
      barred: ['kim'],
      waitsFor: [{ missing: 1 }, { missing: 1, rule: 'access', approvers: ['kim'] }],
    },
    [['ada'], []],
    true,
  ],
  ['all have approved', { approvers: ['ada'], approvedBy: ['ada'] }, [], false],
])('names who can still approve: %s', (_name, request, names, isShort) => {
  expect(stillNeeded(request).map(({ approvers }) => approvers)).toEqual(names);
  expect(lacksApprovers(request)).toBe(isShort);
});
