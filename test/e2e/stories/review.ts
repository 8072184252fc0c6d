/** A pull request's job plans a row's line with PostgreSQL's review role. */
import { expect } from 'vitest';
import { scratchFolder } from '../../support/tools/git/repository.ts';
import { rolesOf, runApproved } from '../runners/roles.ts';
import { onStateServer, startRunners } from '../runners/runners.ts';
import type { Row } from './row.ts';
import { rows } from './rows.ts';

export function playReviews(needs: Row['needs']): void {
  const { test, server } = onStateServer();
  for (const row of rows.filter((each) => each.needs === needs))
    test(`${row.name}: the review role skips it while unchanged, and plans its change`, async ({ onTestFinished }) => {
      const runners = await startRunners(server());
      const outside = scratchFolder(onTestFinished);
      const target = await row.open({ checkout: outside, outside, afterTest: onTestFinished });
      const addresses = Object.keys(target.variables ?? {}).map((name) => `env://${name}`);
      const production = {
        ...target.policy,
        plan_on_pull_request: true,
        read_secrets: Object.fromEntries(addresses.map((address) => [address, address])),
      };
      function filesOf(version: string): Record<string, string> {
        const { line, files } = target.declare({ version });
        const changes = [{ id: 'app', ...line, when_changed: true }];
        return { ...(files as Record<string, string>), 'release.plan.yaml': JSON.stringify({ version: 1, changes }) };
      }
      runners.push('main', {
        ...filesOf('1'),
        'lockkeeper.yaml': JSON.stringify({ version: 1, environments: { production } }),
      });
      const roles = rolesOf(runners);
      await roles.init('--review-role', { LOCKKEEPER_STATE_KEY: undefined });
      const given = { HOME: outside, ...target.variables };
      const released = await runApproved(runners.run, 'apply --env production', {
        variables: { ...given, ...roles.secretsOf('production') },
      });
      expect(released.report?.status).toBe('complete');
      const variables = { ...given, ...roles.reviewVariables() };
      const review = async () => (await runners.run('plan --env production', { on: 'pr-1', variables })).report;

      runners.push('pr-1', {});
      expect(await review()).toMatchObject({
        lines: [{ status: 'unchanged', notes: { 'not planned': expect.any(String) } }],
      });
      runners.push('pr-1', filesOf('2'));
      expect(await review()).toMatchObject({ status: 'complete', lines: [{ status: 'update' }], drift: [] });
      expect(await target.read()).toMatchObject([{ version: '1' }]);
    });
}
