import { demo } from '../../../infra/simulator/seed.ts';
import { policyFrom } from '../../../shared/policy/read/read.ts';
import { painter } from '../../../shared/render/terminal/paint.ts';
import { findRepository } from '../../cli/backends/remote/installation.ts';
import { status } from '../../cli/commands/inspection/status.ts';
import type { DemoContext } from '../context/context.ts';
import { installationFor } from './approvals.ts';
import { fileOnMain } from './production.ts';

/** What `lockkeeper status --installation` prints for robin. */
export async function statusText(context: DemoContext): Promise<string> {
  const { store, name } = installationFor(context, 'robin');
  const repository = await findRepository(store, { owner: demo.owner, name: demo.repository });
  const flags = { installation: name, sim: false, local: false, stateDir: '.lockkeeper' };
  const result = await status({ store, repository, flags }, policyFrom(fileOnMain(context, 'lockkeeper.yaml')));
  return result.text({ paint: painter(false), colour: false, width: 90, columns: 90 });
}
