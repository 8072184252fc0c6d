import { describe, expect, it } from 'vitest';
import type { CheckboxMarker } from '../../model/dashboard/checkbox.ts';
import { formatCheckboxMarker, rootMarker } from '../../model/dashboard/marker.ts';
import type { IssueEdit } from '../../ports/code-host.ts';
import { findCheckboxEdits } from './collect-requests.ts';

const box = (kind: CheckboxMarker['box'], no = 0): CheckboxMarker => ({
  box: kind,
  plan: 'main',
  environment: 'production',
  run: 'r',
  digest: 'a'.repeat(64),
  no,
});
const bodyOf = (...ticked: readonly CheckboxMarker['box'][]): string =>
  [
    rootMarker,
    ...(['apply', 'repair'] as const).map(
      (kind) => `- [${ticked.includes(kind) ? 'x' : ' '}] Do it ${formatCheckboxMarker(box(kind))}`,
    ),
  ].join('\n');

let second = 0;
const edit = (login: string | null, body: string | null): IssueEdit => {
  second += 1;
  const by =
    login === null
      ? null
      : { login, type: login.endsWith('[bot]') ? 'Bot' : 'User', ours: login === 'lockkeeper[bot]' };
  return { at: `2026-01-06T09:00:${String(second).padStart(2, '0')}Z`, by, body };
};
/** Reverses the edits, because GitHub returns the newest first. */
const who = (...oldestFirst: readonly IssueEdit[]): Record<string, string> =>
  Object.fromEntries(
    findCheckboxEdits(oldestFirst.toReversed()).map(({ marker, checked, by }) => [
      marker.box,
      `${by.login} ${checked ? 'ticked' : 'took it back'}`,
    ]),
  );
const ours = (...ticked: readonly CheckboxMarker['box'][]) => edit('lockkeeper[bot]', bodyOf(...ticked));

describe('checkbox attribution (I7)', () => {
  it('credits the first user who selected it, not later editors', () => {
    expect(who(ours(), edit('kim', bodyOf('apply')), edit('robin', `${bodyOf('apply')}\nhello`))).toEqual({
      apply: 'kim ticked',
    });
  });

  it('credits each checkbox separately', () => {
    expect(who(ours(), edit('kim', bodyOf('apply')), edit('robin', bodyOf('apply', 'repair')))).toEqual({
      apply: 'kim ticked',
      repair: 'robin ticked',
    });
  });

  it('keeps a selection that Lockkeeper overwrote', () => {
    expect(who(ours(), edit('kim', bodyOf('apply')), ours())).toEqual({ apply: 'kim ticked' });
  });

  it('credits the last user after the checkbox was cleared', () => {
    expect(who(ours(), edit('kim', bodyOf('apply')), edit('robin', bodyOf()), edit('lee', bodyOf('apply')))).toEqual({
      apply: 'lee ticked',
    });
    expect(who(ours(), edit('kim', bodyOf('apply')), edit('robin', bodyOf()))).toEqual({ apply: 'robin took it back' });
  });

  it('never credits Lockkeeper', () => {
    expect(who(ours(), ours('apply'))).toEqual({});
  });

  it('credits no user if the previous revision, author or body is missing', () => {
    expect(who(edit('kim', bodyOf('apply')))).toEqual({});
    expect(who(ours(), edit(null, bodyOf('apply')))).toEqual({});
    expect(who(ours(), edit('kim', null), edit('robin', bodyOf('apply')))).toEqual({});
  });

  it('credits an app, so that the request can be refused', () => {
    expect(findCheckboxEdits([edit('renovate[bot]', bodyOf('apply')), ours()])).toMatchObject([
      { by: { login: 'renovate[bot]', type: 'Bot' } },
    ]);
  });
});
