import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { recordOrFindDecision } from '../../../functions/cli/commands/approval/decide.ts';
import { startUiServer } from '../../../functions/cli/ui/server.ts';
import { createRoutes } from '../../../functions/web-app/routes.ts';
import { bundleUi } from '../../../infra/bundle-ui.ts';
import { retryRun } from '../../../shared/lifecycle/control/retry.ts';
import type { Person } from '../../../shared/model/approval/decision.ts';
import type { Repository } from '../../../shared/ports/code-host.ts';
import { createRedactor } from '../../../shared/redact/redactor.ts';
import { newRollback } from '../../../shared/store/receipts/new-rollback.ts';
import { loadPolicy } from '../../../shared/store/repositories/load-policy.ts';
import { createRun } from '../../../shared/store/runs/create-run.ts';
import { findRun } from '../../../shared/store/runs/find-run.ts';
import { localUser } from '../harness/approvals.ts';
import { type Harness, repository as usual } from '../harness/harness.ts';
import { type UiClient, uiClient } from './client.ts';

/** A secret that only the console's process knows. */
export const shellSecret = 'CANARY-from-the-shell';

/** Serves the console for an in-memory harness until the test ends. */
export async function serveUi(
  harness: Pick<Harness, 'world' | 'quiet' | 'report'>,
  repository: Repository = usual,
  person: Person = localUser,
): Promise<UiClient & { readonly url: string }> {
  const assets = mkdtempSync(join(tmpdir(), 'lockkeeper-ui-'));
  onTestFinished(() => rmSync(assets, { recursive: true }));
  await bundleUi(assets);
  const redactor = createRedactor();
  redactor.register(shellSecret);
  const routes = createRoutes({
    read: (use) => use({ store: harness.world(), repository }),
    async decide(verdict, digest) {
      const { run } = await recordOrFindDecision(
        harness.world(),
        repository.id,
        digest,
        { verdict, person: localUser },
        () => undefined,
      );
      await harness.quiet();
      return harness.report(run.id);
    },
    async press(button) {
      const ports = harness.world();
      if (!('of' in button) && !('round' in button)) throw new Error(`this console cannot ${button.verb}`);
      const start = ports.ids.fresh();
      const id =
        'round' in button
          ? await retryRun(ports, await findRun(ports, repository.id, button.run), start, localUser.name)
          : await createRun(
              ports,
              start,
              await newRollback(ports, {
                environment: button.environment,
                of: button.of,
                ...(button.to && { to: button.to }),
                repository,
                plan: { name: button.plan, path: 'release.plan.yaml' },
                options: { busy: 'wait' },
              }),
            );
      await harness.quiet();
      return harness.report(id);
    },
    async user() {
      const ports = harness.world();
      return { ...ports, person, policy: () => loadPolicy(ports, repository) };
    },
    policy: () => loadPolicy(harness.world(), repository),
    flags: { sim: true, local: false, stateDir: '.lockkeeper' },
  });
  const { url, close } = await startUiServer({ routes, assets, redactor });
  onTestFinished(close);
  return { url, ...uiClient(url) };
}
