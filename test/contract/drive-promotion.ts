import { context } from '../../infra/adapter-testing/contract/op-contract.ts';
import { demo } from '../../infra/simulator/seed.ts';
import type { Sim } from '../../infra/simulator/sim.ts';
import { opBinder } from '../../shared/adapters/bind.ts';
import { promote } from '../../shared/adapters/vercel/promote.ts';

/** Sends every request of `vercel.promote`: one attempt changes the project and builds, the next promotes, the third polls. Then a rolling release is read, and a second project is rolled back. */
export async function drivePromotion(sim: Sim): Promise<void> {
  sim.control.set({ vercel: { builds: 'never' } });
  const bind = opBinder({
    baseUrls: { VERCEL_API_URL: sim.urls.vercel },
    redact: (text) => text,
    clock: { now: () => Date.now(), sleep: async () => {} },
    timeoutMs: 300_000,
  });
  const provider = { project: demo.vercelProject };
  const call = {
    ...bind(promote, {
      line: 'release',
      credentials: { VERCEL_TOKEN: 'made-up' },
      provider,
      context,
      guard: { beforeWrite: () => {} },
    }),
    identity: provider,
  };
  for (let attempt = 0; attempt < 3; attempt += 1) {
    await promote.apply({}, await promote.read({}, call), [], call);
    sim.control.edit('vercel.finish', { sha: context.sha });
  }
  sim.control.edit('vercel.rollingRelease', { active: true });
  await promote.read({}, call);
  const project = 'rolled-back';
  sim.control.edit('vercel.addProject', { name: project });
  for (const sha of [context.sha, 'f'.repeat(40)])
    sim.control.edit('vercel.build', { project, sha, branch: 'main', target: 'production', state: 'READY' });
  const back = { ...call, provider: { project }, identity: { project }, rollsBack: true } as const;
  await promote.apply({}, await promote.read({}, back), [], back);
}
