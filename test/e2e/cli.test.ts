/** The end-to-end release of `npm test`: the bundled CLI, the local emulator and the fake cloud. More cases are in `cli.full.test.ts`. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { localTiming } from '../../infra/constructs/timing.ts';
import { caller } from './cli-caller.ts';
import { packCli } from './cli-package.ts';
import { plan } from './cli-plan.ts';
import { cloud } from './production.ts';

describe('a release on the fake cloud', () => {
  it('is planned, applied, reapplied without changes, shown, verified and destroyed', async () => {
    const me = caller((await packCli(localTiming)).main);
    onTestFinished(me.remove);
    me.plan(plan);
    const planned = await me.json('plan', '--sim', '--pr', '7');
    expect(planned).toMatchObject({
      exit: 0,
      document: {
        ok: true,
        command: 'plan',
        environment: 'preview',
        scope: 'pr-7',
        requiresApproval: false,
        lock: null,
      },
    });
    expect(planned.document['planHash']).toMatch(/^[0-9a-f]{64}$/);
    expect(planned.document['lines']).toMatchObject([
      { id: 'db', status: 'create' },
      { id: 'vars', status: 'pending', waitingOn: 'db' },
      { id: 'callback', status: 'pending' },
    ]);
    expect(cloud(me)).not.toContain('lockkeeper/preview/pr-7');

    const applied = await me.json('apply', '--sim', '--pr', '7');
    // The simulated build may finish before the last line asks for it. A test in cli.full.test.ts holds the build back.
    const status = expect.stringMatching(/^(partial|complete)$/);
    expect(applied).toMatchObject({
      exit: 0,
      document: { ok: true, command: 'apply', receipt: { kind: 'apply', status, scope: 'pr-7' }, warnings: [] },
    });
    expect(cloud(me)).toContain('lockkeeper/preview/pr-7');

    const stayed = await me.json('apply', '--sim', '--pr', '7', '--wait', '--wait-timeout', '300');
    expect(stayed).toMatchObject({ exit: 0, document: { ok: true, receipt: { status: 'complete' } } });
    const world = cloud(me);
    const again = await me.run('apply', '--sim', '--pr', '7');
    expect(again).toMatchObject({
      exit: 0,
      stdout: expect.stringContaining('Nothing to change in 3 lines. 4 resources managed'),
    });
    expect(cloud(me)).toBe(world);

    const shown = await me.json('show', '--sim', '--pr', '7');
    expect(shown).toMatchObject({
      exit: 0,
      document: { ok: true, command: 'show', lock: null, openRuns: [], destroyed: null },
    });
    expect((shown.document['managed'] as { line: string }[]).map(({ line }) => line)).toEqual([
      'callback',
      'db',
      'vars',
      'vars',
    ]);

    const read = await me.json('drift', '--sim', '--pr', '7', '--env', 'preview');
    expect(read).toMatchObject({
      exit: 0,
      document: { ok: true, command: 'drift', drift: 'v1', contract: 1, scope: 'pr-7' },
    });
    expect(read.document['counts']).toMatchObject({ 'in-sync': 4, drifted: 0, missing: 0, 'not-observed': 0 });
    expect(cloud(me)).toBe(world);

    const receipt = await me.json('receipt', '--sim', '--pr', '7');
    expect(receipt).toMatchObject({
      exit: 0,
      document: { ok: true, command: 'receipt', receipt: { status: 'complete', managed: 4 }, chain: { holds: true } },
    });

    const listed = await me.json('runs', '--sim');
    const runs = listed.document['runs'] as { run: string; kind: string; status: string }[];
    expect(listed).toMatchObject({ exit: 0, document: { ok: true, command: 'runs' } });
    expect(runs.map(({ kind }) => kind)).toEqual([...Array(runs.length - 1).fill('apply'), 'plan']);
    expect(await me.json('receipt', (runs.at(-1)?.run ?? '').slice(0, 10), '--sim')).toMatchObject({
      exit: 0,
      document: { receipt: { kind: 'plan' } },
    });

    const log = await me.json('log', runs[0]?.run ?? '', '--sim');
    expect(log).toMatchObject({
      exit: 0,
      document: { ok: true, command: 'log', events: [{ event: 'prepared' }, { event: 'settled', detail: 'complete' }] },
    });

    const destroyed = await me.json('destroy', '--sim', '--pr', '7');
    expect(destroyed).toMatchObject({
      exit: 0,
      document: { ok: true, command: 'destroy', receipt: { kind: 'destroy', status: 'complete', managed: 0 } },
    });
    expect(cloud(me)).not.toContain('lockkeeper/preview/pr-7');
    expect(await me.json('show', '--sim', '--pr', '7')).toMatchObject({
      document: { managed: [], destroyed: expect.any(String) },
    });
  });
});
