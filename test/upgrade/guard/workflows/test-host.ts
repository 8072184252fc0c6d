import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isInstalled } from '../../../support/installed-tools.ts';
import { lacksPostgres } from '../../../support/postgres/neon.ts';
import { type StateServer, startStateServer } from '../../../support/postgres/state-server.ts';
import { releases } from '../releases.ts';
import { expectSameBehavior } from '../verdict.ts';
import { releasedProduct, todaysProduct } from './product.ts';
import { type hosts, playStory } from './story.ts';

/** Registers a test for the workflow that each release generates for this host. */
export function testHost(host: keyof typeof hosts): void {
  describe.skipIf(lacksPostgres('the released workflows') || !isInstalled('jq'))('the workflow of', () => {
    let server: StateServer;
    beforeAll(async () => {
      server = await startStateServer();
    });
    afterAll(() => server.close());

    for (const release of releases)
      test(`${release.version} ${host}`, async ({ onTestFailed }) => {
        const [released, current] = await Promise.all([releasedProduct(release), todaysProduct()]);
        const [was, is] = await Promise.all([
          playStory(server, host, released, released),
          playStory(server, host, released, current),
        ]);
        onTestFailed(() => void process.stderr.write(`With ${release.version}:\n${was.log}\nToday:\n${is.log}\n`));

        expectSameBehavior(release, host, was.observations, is.observations);
        expect(is.failed).toEqual([]);
        expect(is.modes).toEqual(['production express']);
      });
  });
}
