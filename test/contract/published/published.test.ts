import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Sim, startSim } from '../../../infra/simulator/sim.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { type EmulatorHarness, openEmulatorHarness } from '../../e2e/harness/harness.ts';
import { drive } from '../drive.ts';
import { meant, notDriven, unpublished } from './assumptions.ts';
import { sendGithubRequests } from './github-requests.ts';
import { loadValidators, type Verdict, verdictOf } from './record.ts';
import { sentRoutes, undriven } from './sent-routes.ts';

/** Validates traffic between adapters and simulators against the providers' specs. */
const exchanges: Exchange[] = [];
let sim: Sim;
let harness: EmulatorHarness;
let verdict: Verdict;
/** Requests in the source that the workload never sent. */
let left: string[];

beforeAll(async () => {
  sim = await startSim({ watch: (exchange) => void exchanges.push(exchange) });
  harness = await openEmulatorHarness({ sim });
  await drive(harness);
  const [comment] = sim.state().github.repositories[0]?.comments ?? [];
  sim.control.edit('github.push', { branch: 'looked-up', files: { 'notes.txt': 'merged' } });
  sim.control.edit('github.enqueue', { number: sim.control.edit('github.open', { branch: 'looked-up' }).number });
  const merged = sim.control.edit('github.mergeQueue', {});
  await sendGithubRequests(sim.urls.github, Number(comment?.id), merged.sha);
  verdict = verdictOf(exchanges, await loadValidators());
  left = undriven(sentRoutes(), exchanges);
  console.info(counted(verdict, left));
});
afterAll(async () => {
  await harness?.stop();
  await sim?.stop();
});

describe('provider traffic', () => {
  it('deviates from the specs only as documented in assumptions', () => {
    expect(verdict.departures).toEqual(Object.keys(meant).sort());
  });

  it('is validated unless an assumption covers it', () => {
    expect(verdict.unchecked).toEqual(Object.keys(unpublished).sort());
  });

  it('covers every request that the adapters and GitHub client can send', () => {
    expect(left.toSorted()).toEqual(Object.keys(notDriven).sort());
  });

  it('cites only assumptions that exist', () => {
    for (const [what, number] of [meant, unpublished, notDriven].flatMap((list) => Object.entries(list))) {
      const routes = readFileSync(
        new URL(`../../../infra/simulator/${what.split(' ')[0]}/routes.ts`, import.meta.url),
        'utf8',
      );
      expect(routes, what).toMatch(new RegExp(`^ \\* - ${number} `, 'm'));
    }
  });
});

/** `requests N, answers M, unchecked K`, and below it each of the K with the assumption behind it. */
function counted({ requests, answers, unchecked }: Verdict, unsent: readonly string[]): string {
  const behind = { ...unpublished, ...notDriven };
  const each = [...unchecked, ...unsent].map((what) => `  ${what}: ${behind[what] ?? 'no assumption'}`);
  return [`requests ${requests}, answers ${answers}, unchecked ${each.length}`, ...each].join('\n');
}
