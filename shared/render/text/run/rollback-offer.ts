import { appliesPlan } from '../../../model/run/purpose/purpose.ts';
import type { RunReport } from '../../../model/run/report.ts';
import { mainScope } from '../../../plan/scope.ts';
import { leftChanges } from '../../../store/receipts/releases.ts';
import { plain } from '../escape.ts';

/** A button and its confirmation, in plain text that fits Slack's dialog. */
export interface RollbackOffer {
  readonly label: string;
  readonly title: string;
  readonly text: string;
}

const consequence = 'A protected environment asks for approval first. An unprotected one goes back at once.';

/** Undefined unless the run is a finished release of the default branch. Whether it is still the latest is checked at the click. */
export function rollbackOffer(report: RunReport): RollbackOffer | undefined {
  const { kind, scope, status, commit, rollback, repairs, promotion, dashboardRequest } = report;
  if (!appliesPlan(kind) || scope !== mainScope || repairs || promotion?.verifies || dashboardRequest?.box === 'repair')
    return undefined;
  const isHalfDone = (status === 'failed' || status === 'cancelled') && !rollback && leftChanges(report);
  if (status !== 'complete' && !isHalfDone) return undefined;
  const name = plain(`${report.environment}${report.plan.name === 'main' ? '' : ` (plan ${report.plan.name})`}`, 60);
  // Slack's dialog has room for 300 characters.
  function release(of: string): string {
    const subject = report.commits?.[of]?.subject;
    return subject === undefined ? `commit ${of.slice(0, 7)}` : `“${plain(subject, 50)}” (${of.slice(0, 7)})`;
  }
  if (rollback) {
    const text = `${name} returns to ${release(rollback.from.commit)}, which this rollback took back, and is held. ${consequence}`;
    return { label: 'Undo rollback', title: 'Undo this rollback?', text };
  }
  const text = `${name} returns to the last complete release before ${release(commit)}, and is held. ${consequence}`;
  return { label: 'Roll back', title: 'Roll back this release?', text };
}
