import { describe, expect, test } from 'vitest';
import type { Entry } from '../../../model/ledger/entry.ts';
import type { ResourceEntry } from '../../../model/ledger/resource-entry.ts';
import type { LiveResource } from '../../../model/op/resource.ts';
import { fingerprint } from '../../../secrets/fingerprint.ts';
import { fingerprintKey } from '../../../secrets/keys.ts';
import { type Evidence, evaluateResource, matchesIntent, type Ownership } from './evaluate-resource.ts';

const key = fingerprintKey('a fingerprint key that is long enough');
const of = (text: string) => fingerprint(key, text);
const born = Date.UTC(2026, 0, 1, 12, 0, 0, 700);

const live = (hash: string, more: Partial<LiveResource> = {}): LiveResource => ({
  key: 'k',
  id: 'id-1',
  hash,
  label: 'thing k',
  ...more,
});
const entry = (more: Partial<ResourceEntry> = {}): ResourceEntry => ({
  kind: 'resource',
  adapter: 'example',
  op: 'things',
  opVersion: 1,
  provider: {},
  account: {},
  key: 'k',
  id: 'id-1',
  label: 'thing k',
  fingerprint: of('recorded'),
  createdBy: 'lockkeeper',
  run: 'one',
  fence: 1,
  sequence: '1',
  ...more,
});
function intent(more: Partial<ResourceEntry> = {}): ResourceEntry {
  const {
    id: _id,
    fingerprint: _none,
    ...rest
  } = entry({ createdBy: 'intent', expectedFingerprint: of('wanted'), begunAt: born, ...more });
  return rest;
}

interface Case {
  readonly wants: 'create' | 'update' | 'unchanged';
  readonly live?: LiveResource;
  readonly entry?: Entry;
  readonly owner?: Ownership;
  readonly reconcile?: boolean;
  readonly mayAdopt?: boolean;
}

function verdictOf({ wants, live: found, entry: known, owner, reconcile = false, mayAdopt = false }: Case): string {
  const evidence: Evidence = {
    op: { adapter: 'example', name: 'things' },
    scope: 'mine',
    line: 'a',
    change: { key: 'k', kind: wants, label: 'thing k', fields: [] },
    live: found,
    found: found && of(found.hash),
    entry: known,
    owner: owner ?? { by: known ? 'us' : 'nobody' },
    reconcile,
    mayAdopt,
    restorable: true,
    stepScope: { environment: 'preview', branch: 'feat' },
  };
  const verdict = evaluateResource(evidence);
  const drift =
    'drift' in verdict && verdict.drift ? ` ${verdict.drift.kind}${verdict.drift.replaced ? ' replaced' : ''}` : '';
  return `${verdict.do}${'adopts' in verdict ? ' adopts' : ''}${verdict.do === 'refuse' ? ` ${verdict.problem.code}` : ''}${drift}`;
}

const other: Ownership = { by: 'other', scope: 'r#main#preview#pr-8', line: 'b' };

describe('the verdict on one resource', () => {
  test.each<[string, Case, string]>([
    ['absent and not recorded', { wants: 'create' }, 'create'],
    ['recorded and gone', { wants: 'create', entry: entry() }, 'create missing'],
    ['an intent without a resource', { wants: 'create', entry: intent() }, 'create'],
    ['unmanaged, matching the plan', { wants: 'unchanged', live: live('wanted') }, 'adopt'],
    ['unmanaged, differing from the plan', { wants: 'update', live: live('else') }, 'refuse ADOPT_REQUIRED'],
    [
      'unmanaged, differing from the plan, even to reconcile',
      { wants: 'update', live: live('else'), reconcile: true },
      'refuse ADOPT_REQUIRED',
    ],
    [
      'unmanaged, differing from the plan, with an adoption override',
      { wants: 'update', live: live('else'), mayAdopt: true },
      'update adopts',
    ],
    [
      'only ever kept, and wanted otherwise now',
      { wants: 'update', live: live('else'), entry: entry({ createdBy: 'adopted', kept: true }), reconcile: true },
      'refuse ADOPT_REQUIRED',
    ],
    [
      'only ever kept, and wanted otherwise now, where people are asked',
      { wants: 'update', live: live('else'), entry: entry({ createdBy: 'adopted', kept: true }), mayAdopt: true },
      'update adopts',
    ],
    [
      'written, kept, and edited, then changed in the plan',
      { wants: 'update', live: live('else'), entry: entry({ nowKept: true }) },
      'refuse DRIFT_CHANGED changed',
    ],
    [
      'written and kept, then changed in the plan',
      { wants: 'update', live: live('recorded'), entry: entry({ nowKept: true }) },
      'update',
    ],
    [
      'written and kept, whatever it holds',
      { wants: 'unchanged', live: live('any', { kept: true }), entry: entry({ nowKept: true }) },
      'nothing',
    ],
    [
      'written and kept, and wanted as it is now',
      { wants: 'unchanged', live: live('recorded'), entry: entry({ nowKept: true }) },
      'refresh',
    ],
    [
      'kept, whatever it holds',
      {
        wants: 'unchanged',
        live: live('recorded', { kept: true }),
        entry: entry({ createdBy: 'adopted', kept: true }),
      },
      'nothing',
    ],
    [
      'owned by another scope, even with an adoption override',
      { wants: 'update', live: live('x'), owner: other, mayAdopt: true },
      'refuse OWNED_BY_OTHER_SCOPE',
    ],
    ['as recorded, as wanted', { wants: 'unchanged', live: live('recorded'), entry: entry() }, 'nothing'],
    ['as recorded, differing from the plan', { wants: 'update', live: live('recorded'), entry: entry() }, 'update'],
    ['edited, to what is wanted', { wants: 'unchanged', live: live('wanted'), entry: entry() }, 'refresh'],
    ['edited', { wants: 'update', live: live('edited'), entry: entry() }, 'refuse DRIFT_CHANGED changed'],
    [
      'edited, to be reconciled',
      { wants: 'update', live: live('edited'), entry: entry(), reconcile: true },
      'update changed',
    ],
    [
      'made again under another id',
      { wants: 'update', live: live('recorded', { id: 'id-2' }), entry: entry() },
      'refuse DRIFT_CHANGED changed replaced',
    ],
    [
      'recreated, to be reconciled',
      { wants: 'update', live: live('x', { id: 'id-2' }), entry: entry(), reconcile: true },
      'update changed replaced',
    ],
    ['recreated, as wanted', { wants: 'unchanged', live: live('recorded', { id: 'id-2' }), entry: entry() }, 'refresh'],
    [
      'our own half-done update, as predicted',
      { wants: 'update', live: live('foretold'), entry: entry({ expectedFingerprint: of('foretold') }) },
      'update',
    ],
    [
      'a half-done update that is done',
      { wants: 'unchanged', live: live('wanted'), entry: entry({ expectedFingerprint: of('wanted') }) },
      'refresh',
    ],
    [
      'an orphan that is wanted again',
      { wants: 'unchanged', live: live('recorded'), entry: entry({ orphan: true }) },
      'refresh',
    ],
    [
      'a fingerprint under another key',
      { wants: 'update', live: live('x'), entry: entry({ fingerprint: { key: 'older', mac: 'm' } }) },
      'refuse DRIFT_CHANGED changed',
    ],
    [
      'an intent whose resource is there as predicted',
      { wants: 'unchanged', live: live('wanted'), entry: intent() },
      'own',
    ],
    [
      'an intent whose resource was edited since',
      { wants: 'update', live: live('edited', { createdAt: born }), entry: intent() },
      'update',
    ],
    [
      'an intent, and a resource older than it',
      { wants: 'update', live: live('x', { createdAt: born - 1_000 }), entry: intent() },
      'refuse ADOPT_REQUIRED',
    ],
    [
      'an intent, and a resource of unknown age',
      { wants: 'update', live: live('x'), entry: intent() },
      'refuse ADOPT_REQUIRED',
    ],
    ['owned by another scope, as wanted', { wants: 'unchanged', live: live('wanted'), owner: other }, 'rely'],
    [
      'owned by another scope, to be changed',
      { wants: 'update', live: live('x'), owner: other },
      'refuse OWNED_BY_OTHER_SCOPE',
    ],
    ['owned by another scope, gone', { wants: 'create', owner: other }, 'refuse OWNED_BY_OTHER_SCOPE'],
    [
      'owned by another scope, even to reconcile',
      { wants: 'update', live: live('x'), owner: other, reconcile: true },
      'refuse OWNED_BY_OTHER_SCOPE',
    ],
  ])('%s', (_what, evidence, verdict) => {
    expect(verdictOf(evidence)).toBe(verdict);
  });
});

describe('an intent matches a resource (P4)', () => {
  test('with the expected fingerprint, regardless of age', () => {
    expect(matchesIntent(intent(), live('wanted', { createdAt: 0 }), of('wanted'))).toBe(true);
  });

  test('created no earlier than the intent, in whole seconds', () => {
    const second = Math.floor(born / 1_000) * 1_000;
    expect(matchesIntent(intent(), live('x', { createdAt: second }), of('x'))).toBe(true);
    expect(matchesIntent(intent(), live('x', { createdAt: second - 1 }), of('x'))).toBe(false);
  });

  test('but not by a fingerprint made with another key', () => {
    expect(
      matchesIntent(
        intent({ expectedFingerprint: { key: 'older', mac: of('wanted').mac } }),
        live('wanted'),
        of('wanted'),
      ),
    ).toBe(false);
  });
});
