import { describe, expect, it } from 'vitest';
import { textOf } from '../../../infra/simulator/slack/block-kit.ts';
import { changeOf, lineOf, reportOf } from '../../../test/support/reports/report.ts';
import type { RunReport, RunStatus } from '../../model/run/report.ts';
import { renderCheck } from '../github/check.ts';
import { renderComment } from '../github/comment.ts';
import { openCard } from '../slack/card.ts';
import { renderTerminal } from '../terminal/terminal.ts';
import { readIn } from '../text/shown-report.ts';
import { plainRows, plainText } from './plain-view.ts';
import { viewOf } from './run-view.ts';
import { type SectionName, stepsOf } from './section.ts';

const digest = '3f2a9c81e4d0'.padEnd(64, '7');
const at = '2026-03-02T09:30:00.000Z';
const { commit } = reportOf();
const many = <T>(make: (n: number) => T): T[] => Array.from({ length: 40 }, (_, n) => make(n));

/** Each important section has a word of its own, and several are long enough to push the others out. */
const request: RunReport = reportOf({
  status: 'awaiting',
  environment: 'production',
  scope: 'main',
  next: [],
  commits: { [commit]: { subject: 'Add the aardvark', author: 'kim', pullRequest: 12 } },
  approvalRequest: {
    digest,
    expiresAt: at,
    approvers: ['bison'],
    barred: ['bison'],
    heldBy: [
      { id: 'h', environment: 'production', cause: 'person', text: 'Held for the camel.', lift: { without: [] } },
    ],
    unreleased: {
      commits: [
        { sha: commit, subject: 'Add the aardvark', authors: ['kim'] },
        { sha: 'd'.repeat(40), subject: 'dingo', authors: ['kim'] },
      ],
      authors: ['kim'],
      changeAuthors: [],
    },
  },
  overwrites: [
    { line: 'vars', key: 'K', label: 'egret', kind: 'changed', action: 'update', paths: [], fingerprints: [] },
  ],
  frozen: { environment: 'production', reason: 'ferret', until: at, by: 'robin' },
  hotfixes: [{ by: 'robin', through: 'github', reason: 'gecko', at, skipped: [] }],
  done: many((n) => `heron${n}`),
  drift: [{ kind: 'orphan', adapter: 'vercel', op: 'env', resource: { key: 'ibis' }, message: 'left' }],
  warnings: many((n) => ({ code: 'FIELD_LEFT', message: `jackal ${n} ${'and more '.repeat(30)}` })),
  lines: [
    lineOf('old', { status: 'delete', changes: many((n) => changeOf(`koala${n}`, { kind: 'delete' })) }),
    lineOf('db', { status: 'update', changes: [changeOf('lemur', { replaces: true })], notes: { setup: 'marmot' } }),
    lineOf('dns', {
      status: 'todo',
      manual: { title: 'newt', action: 'do', instructions: 'Do it.', observable: false },
    }),
  ],
});

const words: Partial<Record<SectionName, string>> = {
  release: 'aardvark',
  shortage: 'Nobody can approve',
  objections: 'camel',
  lifts: 'also lifts the hold',
  commits: 'dingo',
  overwrites: 'egret',
  freeze: 'ferret',
  hotfixes: 'gecko',
  done: 'heron0',
  orphans: 'ibis',
  warnings: 'jackal 0',
  deletes: 'koala0',
  replaces: 'lemur',
  notes: 'marmot',
  manual: 'newt',
  request: 'Expires',
};

const asked = { repository: '1', run: request.run, q: 1, digest };

describe('a channel that can approve', () => {
  it('is tried with every important section of the request', () => {
    const important = viewOf(readIn('terminal', request), plainText).filter(
      ({ importance, kind }) => importance === 'important' && kind !== 'lines',
    );
    expect(important.map(({ name }) => name).sort()).toEqual(Object.keys(words).sort());
  });

  it.each<[string, () => string]>([
    [
      'terminal',
      () => renderTerminal(request, { reader: readIn('terminal', request).reader, colour: false, width: 200 }),
    ],
    ['comment, without unfolding it', () => renderComment(request).body.replace(/<details>.*/s, '')],
    [
      'check',
      () =>
        Object.values(renderCheck(request))
          .join('\n')
          .replace(/```json.*/s, ''),
    ],
    ['Slack', () => textOf(openCard(request, { id: 'card', asked, checkUrl: 'https://github.test/check' }).blocks)],
    [
      'console',
      () =>
        plainRows(readIn('console', request))
          .flatMap(({ rows }) => rows)
          .join('\n'),
    ],
  ])('shows each of them: %s', (_channel, render) => {
    const text = render();
    expect(Object.entries(words).filter(([, word]) => !text.includes(word))).toEqual([]);
  });
});

it.each<RunStatus>(['partial', 'failed', 'rejected', 'expired', 'cancelled', 'superseded', 'stale', 'fenced-out'])(
  'a run with the status %s offers a step, even if its problem has none',
  (status) => {
    const problem = { code: 'CHECKS_FAILED', message: 'A check failed.', hint: 'Push a fix.' } as const;
    const view = viewOf(readIn('terminal', reportOf({ status, problem, next: [] })), plainText);
    expect(stepsOf(view)).toHaveLength(1);
  },
);
