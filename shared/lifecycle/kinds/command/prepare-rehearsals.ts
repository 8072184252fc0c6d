/** Decides whether a run may rehearse its migrations (P20). It lets code read a protected database before any approval. */

import { findHotfix } from '../../../approvals/decisions/find-hotfix.ts';
import { hasEditedPlan } from '../../../approvals/gate/uncommitted-source.ts';
import { wasTip } from '../../../approvals/gate/was-tip.ts';
import { copyAccountsOf } from '../../../engine/plan-file/copy-accounts.ts';
import type { ActiveLine } from '../../../model/config/plan.ts';
import type { LineSpec } from '../../../model/run/lines/line-spec.ts';
import {
  type CopyAccount,
  type NoRehearsal,
  noRehearsal,
  type RehearsalSettings,
} from '../../../model/run/lines/rehearsal.ts';
import { uncommittedDigest } from '../../../model/run/lines/run-line.ts';
import { modeOf } from '../../../model/run/mode.ts';
import { traitsOf } from '../../../model/run/purpose/purpose-traits.ts';
import { hasRequest, isRechecking } from '../../../model/run/run.ts';
import { mainScope } from '../../../plan/scope.ts';
import { policyDenials } from '../../../policy/authorize/denials.ts';
import { environmentPolicy } from '../../../policy/policy.ts';
import { opOf } from '../../../runtime/line-call.ts';
import { isOnBranch } from '../../../store/repositories/branch-order.ts';
import type { PhaseLine } from '../../../store/runs/phase.ts';
import type { PlanContext } from '../definition/controller-kind.ts';
import { upstreamOf } from './command-databases.ts';

type Context = Pick<PlanContext, 'ports' | 'run' | 'loaded'>;

const hasMigrations = ({ ports }: Context, line: ActiveLine): boolean =>
  opOf(ports, line).command?.of(line.params).migrations !== undefined;

/** The lines that the policy wants rehearsed, if the run is being planned for its approval. */
function linesToRehearse(context: Context): ActiveLine[] {
  const { run, loaded } = context;
  const { releasesCommit, usesLiveCommits } = traitsOf(run);
  // mutation-point: rehearsal.opt-in
  const isOn = environmentPolicy(loaded.policy, run.environment).commands?.rehearse === true;
  return isOn && releasesCommit && !usesLiveCommits ? loaded.lines.filter((line) => hasMigrations(context, line)) : [];
}

/** The accounts whose credentials the rehearsals of a run that is about to be planned may need. */
export function rehearsalAccounts(context: Context): CopyAccount[] {
  const lines = context.run.scope === mainScope && !whyTooLate(context) ? linesToRehearse(context) : [];
  return lines.map((line) => settingsOf(context, line)).flatMap((one) => (one.is === 'allowed' ? one.accounts : []));
}

export async function withRehearsals(context: PlanContext, lines: readonly PhaseLine[]): Promise<readonly PhaseLine[]> {
  const wanted = context.mayAsk ? linesToRehearse(context) : [];
  if (wanted.length === 0) return lines;
  const obstacle = await whyNotInRun(context);
  return lines.map((line) => {
    const { spec } = line;
    const declared = wanted.find(({ id }) => id === spec.id);
    if (!declared || spec.kind !== 'command') return line;
    const rehearsal = obstacle ?? whyNotCommitted(spec) ?? settingsOf(context, declared);
    return { ...line, spec: { ...spec, settings: { ...spec.settings, rehearsal } } };
  });
}

async function whyNotInRun(context: Context): Promise<NoRehearsal | undefined> {
  const { ports, run, loaded } = context;
  const { defaultBranch } = run.repository;
  const merge = `To get a rehearsal, release the tip of ${defaultBranch} once it has this change.`;
  if (ports.simulated) return noRehearsal('a simulated run starts no command');
  if (await findHotfix(ports, run, loaded.policy, 'order')) return noRehearsal('a hotfix skips the rehearsal');
  // mutation-point: rehearsal.merged
  if (!(await isMerged(context))) return noRehearsal(`the run is not for a merged commit of ${defaultBranch}`, merge);
  // mutation-point: rehearsal.committed-plan
  if (await hasEditedPlan(ports, run)) return noRehearsal('the plan file differs from that of the commit', merge);
  return whyTooLate(context);
}

/** A merge also puts a pull request's inner commits on the branch, and nobody may have reviewed those. */
async function isMerged({ ports, run }: Context): Promise<boolean> {
  if (run.scope !== mainScope || run.pullRequest !== undefined || ports.codeHost.unverified) return false;
  const tip = await ports.codeHost.defaultTip(run.repository);
  if (tip === undefined || !(await isOnBranch(ports, run, run.commit, tip))) return false;
  return tip === run.commit || run.settings.promotion?.from !== undefined || wasTip(ports, run);
}

/** A recheck holds the lease, and in CI any later round may run in the job that approves. Both show an earlier round's result. */
function whyTooLate({ ports, run }: Context): NoRehearsal | undefined {
  const isLate = isRechecking(run) || (modeOf(ports).runsInJobs && hasRequest(run));
  return isLate
    ? noRehearsal('the run did not rehearse this before its first request', {
        verb: 'apply',
        to: 'start a new run, which rehearses',
      })
    : undefined;
}

const whyNotCommitted = (spec: LineSpec): NoRehearsal | undefined =>
  // mutation-point: rehearsal.committed-files
  uncommittedDigest(spec) === undefined
    ? undefined
    : noRehearsal('the line uses uncommitted files', 'To get a rehearsal, merge, ignore or remove those files.');

function settingsOf(context: Context, line: ActiveLine): RehearsalSettings {
  const { ports, run, loaded } = context;
  const lines = [...loaded.lines, ...(loaded.leftOut ?? [])];
  const found = copyAccountsOf(ports.registry, { ...loaded, lines }, line);
  const denialsOf = (account: ActiveLine) => policyDenials(ports, loaded.policy, run.environment, [account]);
  // mutation-point: rehearsal.policy
  const allowed = found.filter((account) => denialsOf(account).length === 0);
  if (allowed.length === 0) {
    const [denial] = found.flatMap(denialsOf);
    return denial
      ? noRehearsal(
          'the policy does not allow the account that would copy the database',
          `It denies ${denial.message}.`,
        )
      : noRehearsal(
          'the plan names no project that can copy the database',
          'Name the database’s project under `providers` in the plan file.',
        );
  }
  const upstream = upstreamOf(new Map(lines.map((one) => [one.id, one])), line);
  return {
    is: 'allowed',
    accounts: allowed.map(({ adapter, op, provider }) => ({ adapter, op, provider }) as CopyAccount),
    follows: loaded.lines.filter((one) => upstream.has(one.id) && hasMigrations(context, one)).map(({ id }) => id),
  };
}
