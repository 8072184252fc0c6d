import { startHotfixRun } from '../../../shared/lifecycle/control/hotfix-run.ts';
import type { Run } from '../../../shared/model/run/run.ts';
import { decodeRun } from '../../../shared/model/run/run-codec.ts';
import { isoNow } from '../../../shared/time/timestamps.ts';
import { answer } from './approvals.ts';
import { commitOf, createHarness, type Harness, maintainer } from './harness.ts';

const policy = `
version: 1
events: { push: [staging, production] }
environments:
  staging: {}
  production:
    after: { environment: staging, soak: 30m }
    rules:
      - { name: banners, match: { line: banner, action: update }, then: allow }
      - { name: no debugging, match: { line: debug }, then: deny }
`;

/**
 * Six commits that each soak in staging, and are then approved, allowed by a rule, rejected, left to expire and
 * denied. The last fails in staging, and goes out as a hotfix.
 */
export async function gatedReleases(harness: Harness = createHarness()): Promise<Harness> {
  const production = (commit: string): Run =>
    harness.memory
      .items()
      .filter((item) => item['item'] === 'run')
      .map(decodeRun)
      .filter((run) => run.commit === commitOf(commit) && run.environment === 'production')
      .sort((a, b) => a.request.startedAt.localeCompare(b.request.startedAt))
      .at(-1) as Run;

  async function soaked(commit: string, ...more: readonly object[]): Promise<Run> {
    harness.clock.advance(60_000);
    harness.code.commit(commitOf(commit), 'lockkeeper.yaml', policy);
    await harness.push(commit, [{ id: 'banner', prefix: `\${ctx.env}`, things: { banner: commit } }, ...more], {
      environments: ['staging', 'production'],
    });
    await harness.quiet();
    await harness.sweep(31);
    return production(commit);
  }
  const line = (id: string): object => ({ id, things: { [id]: '1' }, environments: ['production'] });

  await answer(harness, await soaked('approved'));
  await soaked('allowed');
  await answer(harness, await soaked('rejected', line('cache')), 'reject');
  await soaked('expired', line('cache'));
  await harness.sweep(8 * 24 * 60);
  await soaked('denied', line('debug'));
  harness.provider.edit('taken', 'by someone else');
  const held = await soaked('hotfix', { id: 'smoke', things: { taken: '1' }, environments: ['staging'] });
  const hotfix = { person: maintainer, reason: 'Checkout is down', at: isoNow(harness.clock), start: 'comment' };
  harness.clock.advance(1000);
  await startHotfixRun(harness.world(), held, { ...hotfix, skips: ['order'] });
  await harness.quiet();
  // The rejection still holds production, so the rule does not release the hotfix.
  await answer(harness, production('hotfix'));
  return harness;
}
