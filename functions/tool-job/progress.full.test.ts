/** What the real tools report while they work. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { JobProgress } from '../../shared/model/iac/job-progress.ts';
import { isInstalled } from '../../test/support/installed-tools.ts';
import { hasCluster } from '../../test/support/kubernetes/cluster.ts';
import { type JobFixture, openJobFixture, workOn } from './job.fixture.ts';
import { openReleaseFixture, configMap as template } from './kubernetes/helm/release.fixture.ts';
import { configMap, object, openLineFixture } from './kubernetes/manifests/line.fixture.ts';

type Meanwhile = NonNullable<Parameters<JobFixture['job']>[1]>;

/** Waits for a report with these resources, then calls `next`. */
function watching(resources: object, next: (job: Parameters<Meanwhile>[0]) => unknown) {
  let all = async (): Promise<JobProgress[]> => [];
  const meanwhile: Meanwhile = async (job) => {
    all = job.reports;
    await expect.poll(async () => (await all()).at(-1)?.resources).toMatchObject(resources);
    await next(job);
  };
  return { meanwhile, shown: async () => (await all()).map(({ output }) => output.text).join('') };
}

describe.each((['terraform', 'tofu'] as const).filter(isInstalled))('%s', (tool) => {
  test('counts an apply and a destroy, and shows no value that it marks later [SEC-1041]', async () => {
    const jobs = openJobFixture({ times: { progressMs: 20 } });
    const waitFor = (file: string): string => `until [ -e ${jobs.folder}/${file} ]; do sleep 0.05; done`;
    const source = await jobs.source({
      'stack/main.tf': `
        terraform {
          backend "local" { path = "${jobs.folder}/state" }
        }
        resource "terraform_data" "first" {
          for_each = toset(["key"])
          provisioner "local-exec" { command = "echo made CANARY-\${self.id}" }
        }
        resource "terraform_data" "slow" {
          depends_on = [terraform_data.first]
          provisioner "local-exec" { command = "${waitFor('create')}" }
          provisioner "local-exec" {
            when    = destroy
            command = "${waitFor('destroy')}"
          }
        }
        output "token" {
          value     = "CANARY-\${terraform_data.first["key"].id}"
          sensitive = true
        }`,
    });
    const work = workOn(source, { tool, do: 'plan-and-apply' });
    const slow = { total: 2, active: 1, addresses: ['terraform_data.slow'] };
    const apply = watching({ ...slow, done: 1 }, () => writeFileSync(join(jobs.folder, 'create'), ''));
    const applied = await jobs.job(work, apply.meanwhile);
    expect(applied).toMatchObject({ did: 'applied', toolOutput: expect.stringContaining('made [REDACTED]') });
    expect(await apply.shown()).toContain('terraform_data.first[…]: Plan to create');
    expect(await apply.shown()).toContain('terraform_data.first["key"]: create done');
    expect(await apply.shown()).not.toContain('CANARY');

    const destroy = watching({ ...slow, done: 0 }, () => writeFileSync(join(jobs.folder, 'destroy'), ''));
    expect(await jobs.job({ ...work, destroys: true }, destroy.meanwhile)).toMatchObject({ did: 'applied' });
  });
});

describe.skipIf(!hasCluster())('in a cluster', () => {
  const claim = { spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } } };
  const neverBound = object('v1/PersistentVolumeClaim', 'disk', claim);
  const disk = expect.arrayContaining([expect.stringContaining('disk')]);

  test('manifests count the objects that are ready', async () => {
    const { meanwhile, shown } = watching({ done: 1, total: 2, addresses: disk }, ({ cancel }) => cancel());
    const line = await openLineFixture();
    expect(await line.run([configMap('settings'), neverBound], { meanwhile })).toMatchObject({ cause: 'stopped' });
    expect(await shown()).toMatch(/settings: done\n.*disk: waiting\n/s);
  });

  test('Helm names the objects that it works on', async () => {
    const { meanwhile } = watching({ done: 0, active: 2, addresses: disk }, ({ cancel }) => cancel());
    const templates = { settings: template('settings'), disk: JSON.stringify(neverBound) };
    const release = await openReleaseFixture({ templates, line: { waits: true } });
    expect(await release.run({ meanwhile })).toMatchObject({ cause: 'stopped' });
  });
});
