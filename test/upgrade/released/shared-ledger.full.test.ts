import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, type TestContext } from 'vitest';
import { localTiming } from '../../../infra/constructs/timing.ts';
import type { SimState } from '../../../infra/simulator/registry/state.ts';
import { caller } from '../../e2e/cli-caller.ts';
import { packCli } from '../../e2e/cli-package.ts';

/** The recorded repository on its pull request's branch, ten minutes after the release last wrote to it. */
async function upgraded({ onTestFinished }: TestContext) {
  const me = caller((await packCli(localTiming)).main);
  onTestFinished(me.remove);
  rmSync(join(me.folder, '.git'), { recursive: true });
  execFileSync('tar', [
    '-xzf',
    join(import.meta.dirname, '5683c354/folder.tar.gz'),
    '--no-same-owner',
    '-C',
    me.folder,
  ]);
  const read = (path: string): string => readFileSync(join(me.folder, path), 'utf8');
  const recorded = JSON.parse(read('recorded.json')) as { now: number; pending: { digest: string; run: string } };
  me.environment['NODE_OPTIONS'] =
    `--import=${new URL('shifted-clock.mjs', import.meta.url)}?by=${recorded.now + 600_000 - Date.now()}`;
  me.environment['GIT_ALLOW_PROTOCOL'] = 'file';
  me.git('checkout', '--quiet', 'topic');

  async function succeeds(...args: string[]): Promise<Record<string, unknown>> {
    const { exit, document } = await me.json(...args, '--sim');
    expect(exit, JSON.stringify(document)).toBe(0);
    return document;
  }

  /** What the simulator holds, apart from its seed. */
  function live(): string[] {
    const { neon, vercel, rest } = JSON.parse(read('.lockkeeper/sim/cloud.json')) as SimState;
    const branches = neon.projects.flatMap((project) => project.branches.slice(1).map(({ name }) => name));
    const variables = vercel.projects.flatMap((project) =>
      project.variables.slice(1).map(({ key, value }) => (value.length < 10 ? `${key}=${value}` : key)),
    );
    const objects = rest.objects.filter(({ deleted }) => !deleted).map(({ path }) => path.split('/').at(-2) ?? '');
    return [...branches, ...variables, ...objects].sort();
  }

  const inPreview = (plan: string, ...args: string[]) =>
    succeeds(...args, '--pr', '3', '--plan', `${plan}/release.plan.yaml`);
  return { me, read, recorded, succeeds, inPreview, live };
}

const production = ['shop/main', 'billing/main', 'MODE=classic'];
/** A preview's resources while it is live, and what its destroy leaves. */
const previews = {
  shop: { live: ['shop/pr-3', 'SHOP_URL', 'BANNER=sale'], left: ['BANNER=original'] },
  billing: {
    live: ['billing/pr-3', 'webhook_endpoints', 'STRIPE_WEBHOOK_SECRET', 'purges'],
    left: ['purges', 'cancellations'],
  },
} as const;
const orphan = 'retired/pr-3';
const sorted = (...lists: (readonly string[])[]): string[] => lists.flat().sort();
const everything = sorted(production, previews.shop.live, previews.billing.live, [orphan]);

// The commands mostly wait, so the tests overlap.
describe.concurrent('a state folder in which 0.1.0 kept two plans in one ledger', { timeout: 600_000 }, () => {
  it.for([
    ['shop', 'billing'],
    ['billing', 'shop'],
  ] as const)('destroys only %s as its first command, and then %s', async ([first, second], test) => {
    const { inPreview, live } = await upgraded(test);
    expect(live()).toEqual(everything);
    await inPreview(first, 'destroy');
    expect(live().filter((name) => name !== orphan)).toEqual(
      sorted(production, previews[first].left, previews[second].live),
    );
    await inPreview(second, 'destroy');
    expect(live()).toEqual(sorted(production, previews.shop.left, previews.billing.left));
  });

  it('prunes only the real orphan', async (test) => {
    const { inPreview, live } = await upgraded(test);
    for (const plan of ['billing', 'shop']) await inPreview(plan, 'prune', '--all');
    expect(live()).toEqual(everything.filter((name) => name !== orphan));
  });

  it('applies both plans without a write, and still manages every resource', async (test) => {
    const { inPreview, live } = await upgraded(test);
    for (const plan of ['shop', 'billing']) {
      const { receipt } = (await inPreview(plan, 'apply')) as { receipt: { lines: { status: string }[] } };
      expect(new Set(receipt.lines.map(({ status }) => status))).toEqual(new Set(['unchanged']));
    }
    expect(live()).toEqual(everything);
    for (const plan of ['shop', 'billing']) await inPreview(plan, 'destroy');
    expect(live()).toEqual(sorted(production, previews.shop.left, previews.billing.left));
  });

  it('splits the ledger if one of the plans is called `main`', async (test) => {
    const { me, read, inPreview, live } = await upgraded(test);
    writeFileSync(join(me.folder, 'lockkeeper.yaml'), read('lockkeeper.yaml').replace('name: shop', 'name: main'));
    await inPreview('shop', 'destroy');
    expect(live()).toEqual(sorted(production, previews.shop.left, previews.billing.live));
  });

  it('plans without a change or a false orphan as its first command', async (test) => {
    const { inPreview } = await upgraded(test);
    const planned = JSON.stringify(await inPreview('billing', 'plan'));
    expect(planned).not.toMatch(/"status":"(create|update|blocked)"|shop\/pr-3|SHOP_URL/);
  });

  it('asks again for the pending approval when the other plan’s destroy has changed their ledger', async (test) => {
    const { me, recorded, succeeds, live } = await upgraded(test);
    me.git('checkout', '--quiet', 'main');
    const { document } = await me.json(
      'destroy',
      '--sim',
      '--env',
      'production',
      '--plan',
      'billing/release.plan.yaml',
    );
    await succeeds('approve', String(document['digest']));
    expect(live()).toEqual(everything.filter((name) => name !== 'billing/main'));
    const again = await me.json('approve', recorded.pending.digest, '--sim');
    expect(again.document).toMatchObject({ run: recorded.pending.run, error: { code: 'ENV_NOT_APPROVED' } });
    await succeeds('approve', String(again.document['digest']));
    expect(live()).toContain('MODE=modern');
    const last = await me.json('destroy', '--sim', '--env', 'production', '--plan', 'shop/release.plan.yaml');
    await succeeds('approve', String(last.document['digest']));
    expect(live()).toEqual(sorted(previews.shop.live, previews.billing.live, [orphan]));
  });

  it('applies the pending approval, then destroys one plan’s production and leaves the other’s', async (test) => {
    const { me, recorded, succeeds, live } = await upgraded(test);
    me.git('checkout', '--quiet', 'main');
    expect(await succeeds('approve', recorded.pending.digest)).toMatchObject({
      receipt: { run: recorded.pending.run, status: 'complete' },
    });
    expect(live()).toContain('MODE=modern');
    const { document } = await me.json('destroy', '--sim', '--env', 'production', '--plan', 'shop/release.plan.yaml');
    await succeeds('approve', String(document['digest']));
    expect(live()).toEqual(everything.filter((name) => name !== 'shop/main' && name !== 'MODE=classic'));
  });
});
