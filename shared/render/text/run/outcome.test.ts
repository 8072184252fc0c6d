import { describe, expect, it } from 'vitest';
import { changeOf, lineOf, reportOf } from '../../../../test/support/reports/report.ts';
import type { RunKind } from '../../../model/run/purpose/purpose.ts';
import type { LineStatus, RunReport, RunStatus } from '../../../model/run/report.ts';
import { outcomeOf } from './outcome.ts';

const withLines = (...statuses: LineStatus[]): Partial<RunReport> => ({
  lines: statuses.map((status, at) => lineOf(`line-${at}`, { status })),
});
/** Builds lines from their change kinds. The first kind is the line's status. */
const withChanges = (...lines: ('create' | 'update' | 'unchanged' | 'delete')[][]) => ({
  lines: lines.map((kinds, at) =>
    lineOf(`line-${at}`, {
      status: kinds.includes('create') ? 'create' : (kinds[0] as LineStatus),
      changes: kinds.map((kind, nth) => changeOf(`${at}-${nth}`, { kind })),
    }),
  ),
});
const gone = (id: string) => lineOf(id, { status: 'destroyed', notes: { destroyed: 'thing x' } });
const failing = lineOf('db', { status: 'failed', problem: { code: 'PROVIDER_INVALID', message: 'no' } });

describe('outcome titles', () => {
  it.each<[Partial<RunReport>, string]>([
    [
      { kind: 'plan', ...withChanges(['create', 'create', 'update', 'unchanged']) },
      'Plan: 1 to update, 2 to create, 1 unchanged',
    ],
    [
      { kind: 'plan', lines: [...withChanges(['create']).lines, lineOf('b', { status: 'pending' })] },
      'Plan: 1 to create, 1 line pending',
    ],
    [{ kind: 'plan', ...withLines('pending', 'unchanged') }, '1 line pending'],
    [{ kind: 'plan', lines: [lineOf('a', { status: 'todo' })] }, 'Plan: 1 manual step'],
    [
      { status: 'awaiting', ...withChanges(['update', 'create'], ['create']) },
      'Waiting for approval: 1 to update, 2 to create',
    ],
    [
      { status: 'awaiting', kind: 'destroy', ...withChanges(['delete', 'delete', 'delete']) },
      'Destroy waiting for approval: 3 to delete',
    ],
    [{ status: 'awaiting', kind: 'prune', ...withChanges(['delete']) }, 'Prune waiting for approval: 1 to delete'],
    [
      { status: 'awaiting', kind: 'prune', undoes: 'a'.repeat(32), ...withChanges(['delete']) },
      'Undo waiting for approval: 1 to delete',
    ],
    [{ kind: 'plan', ...withLines('unchanged', 'unchanged') }, 'Nothing to change in 2 lines'],
    [
      {
        kind: 'plan',
        status: 'failed',
        lines: [lineOf('db', { status: 'blocked', problem: { code: 'ADOPT_REQUIRED', message: '' } })],
      },
      'Plan failed at db (ADOPT_REQUIRED)',
    ],
    [{ kind: 'plan', status: 'failed', problem: { code: 'PLAN_INVALID', message: '' } }, 'Plan failed: PLAN_INVALID'],
    [{ ...withLines('applied', 'applied', 'unchanged') }, 'Applied: 2 lines done'],
    [{ ...withLines('applied') }, 'Applied: 1 line done'],
    [{ ...withLines('unchanged') }, 'Nothing to change in 1 line'],
    [
      { status: 'partial', lines: [lineOf('a'), lineOf('b', { status: 'waiting', waitingFor: 'deploy' })] },
      'Applied: 1 line done, 1 waiting for deploy',
    ],
    [
      { status: 'partial', lines: [lineOf('b', { status: 'waiting', waitingFor: 'deploy' })] },
      'Nothing new applied, 1 waiting for deploy',
    ],
    [
      { status: 'failed', lines: [failing, lineOf('a', { status: 'rolled_back' })] },
      'Apply failed at db (PROVIDER_INVALID), 1 line rolled back',
    ],
    [
      { status: 'failed', lines: [failing, lineOf('a', { status: 'rollback_failed' })] },
      'Apply failed in 2 lines, rollback incomplete',
    ],
    [
      { status: 'failed', lines: [failing], notUndone: ['a'] },
      'Apply failed at db (PROVIDER_INVALID), 1 update not undone',
    ],
    [
      { status: 'failed', lines: [failing, lineOf('a')] },
      'Apply failed at db (PROVIDER_INVALID), 1 line still applied',
    ],
    [{ status: 'failed', lines: [failing] }, 'Apply failed at db (PROVIDER_INVALID), nothing else applied'],
    [
      { status: 'failed', problem: { code: 'PLAN_INVALID', message: '' } },
      'Apply failed: PLAN_INVALID, no changes made',
    ],
    [
      { status: 'failed', problem: { code: 'ENV_NOT_APPROVED', message: '' } },
      'Refused without approval, no changes made',
    ],
    [{ status: 'superseded' }, 'Superseded, no changes made'],
    [{ status: 'superseded', ...withLines('applied') }, 'Superseded, 1 line already applied'],
    [{ status: 'superseded', ...withLines('failed') }, 'Superseded, see line results'],
    [
      { status: 'stale', problem: { code: 'TICK_STALE', message: '' } },
      'Dashboard request out of date, no changes made',
    ],
    [{ status: 'stale' }, 'Newer commit already applied, no changes made'],
    [{ status: 'fenced-out', ...withLines('applied') }, 'Lease lost, another run took over'],
    [
      {
        status: 'failed',
        lines: [failing, lineOf('a', { status: 'rolled_back' })],
        kept: ['x (recreated outside Lockkeeper)'],
      },
      'Apply failed at db (PROVIDER_INVALID), 1 resource kept',
    ],
    [
      {
        kind: 'destroy',
        lines: [
          { ...gone('a'), removed: 2 },
          { ...gone('b'), removed: 1 },
        ],
        kept: ['x'],
      },
      'Removed 3 resources, 1 resource kept',
    ],
    [
      { kind: 'destroy', lines: [gone('a'), lineOf('b', { status: 'destroyed' })], kept: ['x', 'y'] },
      'Removed the resources of 1 line, 2 resources kept',
    ],
    [{ kind: 'destroy', ...withLines('destroyed'), kept: ['x'] }, 'Nothing removed, 1 resource kept'],
    [{ kind: 'destroy', ...withLines('destroyed') }, 'Nothing to remove'],
    [{ kind: 'prune', lines: [gone('a')] }, 'Pruned the resources of 1 line'],
    [{ kind: 'prune', status: 'partial', ...withLines('waiting') }, 'Prune not finished, 1 waiting'],
    [{ kind: 'prune', status: 'partial', undoes: 'r1', ...withLines('waiting') }, 'Undo not finished, 1 waiting'],
    [{ kind: 'prune', status: 'partial', forgets: true, lines: [gone('a')] }, 'Forget not finished'],
    [{ kind: 'destroy' }, 'Nothing to remove'],
    [
      { kind: 'destroy', status: 'failed', lines: [lineOf('db', { status: 'destroy_failed' })], managed: 1 },
      'Removal failed at db, 1 resource still managed',
    ],
    [{ kind: 'destroy', status: 'partial', managed: 3 }, 'Removal not finished, 3 resources still managed'],
  ])('%# %j', (changes, title) => {
    expect(outcomeOf(reportOf(changes)).title).toBe(title);
  });

  const statuses: RunStatus[] = ['complete', 'partial', 'failed', 'superseded', 'stale', 'fenced-out'];
  const kinds: RunKind[] = ['plan', 'apply', 'destroy'];
  const linesOfAllKinds = withLines(
    'create',
    'update',
    'unchanged',
    'pending',
    'blocked',
    'error',
    'applied',
    'waiting',
    'failed',
    'rolled_back',
    'destroyed',
  );

  it.each(kinds.flatMap((kind) => statuses.map((status) => [kind, status] as const)))(
    'a %s with status %s has at most ten words',
    (kind, status) => {
      for (const changes of [
        {},
        linesOfAllKinds,
        withLines('create', 'update', 'unchanged', 'pending'),
        { lines: [failing], kept: ['x', 'y'], managed: 7 },
      ]) {
        const { title } = outcomeOf(reportOf({ kind, status, ...changes }));
        expect(title.split(' ').length, title).toBeLessThanOrEqual(10);
      }
    },
  );
});
