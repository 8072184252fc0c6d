/** An installation scans the default branch, whatever is checked out. */

import { say } from '../../../shared/advice/sentences.ts';
import type { Step } from '../../../shared/errors/advice.ts';
import { mainScope } from '../../../shared/plan/scope.ts';
import { readerOf } from '../../queries/reader.ts';
import type { Backend } from '../backends/backend.ts';
import { resolveCheckout, resolveScope } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { DriftInput } from '../model/input.ts';
import { filterOf } from '../selectors/filter.ts';

/** `--read state` reads the ledger of any scope. */
export const isInstallationScan = ({ installation, read }: DriftInput): boolean =>
  installation !== undefined && read !== 'state';

/** Names the default branch unless it is checked out, so that suggested commands act on what was scanned. Warns if another scope was selected. */
export async function onDefaultBranch(
  input: DriftInput,
  { backend, cwd, environment, reporter }: Context & { readonly backend: Backend },
): Promise<DriftInput> {
  const place = await resolveScope(input, environment, cwd).catch(() => undefined);
  if (input.sha) reporter.note('--sha has no effect on drift: an installation scans the tip of the default branch.');
  if (place?.scope === mainScope) return input;
  // The scan itself reports an installation that cannot be read.
  const { defaultBranch } = await backend
    .read(async ({ repository }) => repository)
    .catch(async () => (await resolveCheckout(cwd, environment)).repository);
  const { scope = mainScope } = filterOf(input, defaultBranch);
  if (scope !== mainScope) {
    const step: Step = {
      verb: 'plan',
      to: 'see it',
      how: input.allPlans ? 'once for each plan, with --plan' : undefined,
    };
    reporter.note(say(readerOf({ ...input, plan: input.member ?? input.plan }), notChecked(scope), step));
  } else if (place && (place.pullRequest !== undefined || environment['LOCKKEEPER_CTX_BRANCH']))
    reporter.note(notChecked(place.scope));
  const { pr: _ignored, ...others } = input;
  return { ...others, branch: defaultBranch };
}

const notChecked = (scope: string): string =>
  `An installation scans only the default branch. Drift in scope ${scope} is not checked.`;
