import { describe, expect, it } from 'vitest';
import { causeOf, diagnosticOfExit, diagnosticsOf, parseLockHolder } from './diagnostics.ts';
import { parsePreviewOutput } from './preview.ts';
import { recording } from './pulumi.fixture.ts';

const diagnosticsIn = (name: string) => diagnosticsOf(parsePreviewOutput(recording(name)).messages);
const demo = 'urn:pulumi:dev::drift-demo::';

describe('Pulumi diagnostics', () => {
  it('expose only kind, resource and path, because plan violations print old secrets (I1)', () => {
    expect(recording('up-secret-moved.ndjson').toString()).toContain('CANARY-rotated-1-aaa');
    expect(diagnosticsIn('up-secret-moved.ndjson')).toEqual([
      {
        severity: 'error',
        kind: 'violates-plan',
        address: `${demo}pulumi:providers:pulumi-nodejs::default`,
        path: 'drift-demo:password',
      },
    ]);
  });

  it('leave out the steps that were not reached after a resource failed', () => {
    const [cdn, web] = ['cdn', 'web'].map((name) => `${demo}pulumi-nodejs:dynamic:Obj::${name}`);
    const found = diagnosticsOf([
      { severity: 'error', urn: cdn, message: 'quota exceeded' },
      { severity: 'error', urn: web, message: `expected resource operations for ${web} but none were seen` },
    ]);
    expect(found).toEqual([{ severity: 'error', kind: 'failed', address: cdn }]);
  });

  it.each([
    [
      'up-violates-plan.ndjson',
      { severity: 'error', kind: 'violates-plan', address: `${demo}pulumi-nodejs:dynamic:Obj::beta.v2`, path: 'size' },
    ],
    [
      'up-plan-already-applied.ndjson',
      { severity: 'error', kind: 'expected-change-not-seen', address: `${demo}pulumi-nodejs:dynamic:Obj::alpha` },
    ],
    [
      'up-secret-unplanned.ndjson',
      {
        severity: 'error',
        kind: 'violates-plan',
        address: `${demo}pulumi:providers:pulumi-nodejs::default`,
        path: 'drift-demo:password',
      },
    ],
  ])('are extracted from %s', (name, expected) => {
    expect(diagnosticsIn(name)).toEqual([expected]);
  });

  it('take only the first property path, never one inside a value', () => {
    const message = `error: resource ${demo}a:b:C::d violates plan: properties changed: ++a[{x}], ~~CANARY[{1}!={2}]`;
    expect(diagnosticsOf([{ severity: 'error', urn: undefined, message }])).toEqual([
      { severity: 'error', kind: 'violates-plan', address: `${demo}a:b:C::d`, path: 'a' },
    ]);
    const strange = 'error: resource x violates plan: properties changed: ~~CANARY value[{1}!={2}]';
    expect(diagnosticsOf([{ severity: 'error', urn: undefined, message: strange }])).toEqual([
      { severity: 'error', kind: 'violates-plan' },
    ]);
  });

  it.each([
    ['no-stack.stderr.txt', 6, 'no-stack'],
    ['wrong-passphrase.stderr.txt', 1, 'wrong-passphrase'],
  ])('fall back to stderr: %s', (name, exit, kind) => {
    expect(diagnosticOfExit(exit, recording(name).toString())).toEqual({ severity: 'error', kind });
  });

  it('name the lock holder and time if the backend reports them', () => {
    const text =
      'error: the stack is currently locked by 1 lock(s). Either wait for the other process(es) to end or delete the lock file with `pulumi cancel`.\n' +
      '  s3://states/.pulumi/locks/organization/shop/dev/22d8693a-7bae-4563-bc98-27045e703b9f.json: created by ada@laptop (pid 285) at 2026-11-30T20:00:00+01:00';
    expect(causeOf([diagnosticOfExit(255, text)], 'apply-failed')).toBe('busy');
    expect(parseLockHolder(text)).toEqual({
      who: 'ada@laptop',
      since: '2026-11-30T19:00:00.000Z',
      id: '22d8693a-7bae-4563-bc98-27045e703b9f',
    });
    expect(
      causeOf(
        [diagnosticOfExit(255, 'error: [409] Conflict: Another update is currently in progress.')],
        'apply-failed',
      ),
    ).toBe('busy');
    expect(parseLockHolder('error: [409] Conflict: Another update is currently in progress.')).toEqual({});
  });
});
