import { detailsOf } from '../../errors/details.ts';
import { type Problem, withAdvice } from '../../errors/error.ts';
import type { RunReport } from '../../model/run/report.ts';
import type { Run } from '../../model/run/run.ts';
import { listed } from '../../text/quoted.ts';

/** `adopt` takes one line, and a run that needs approval writes nothing while another is blocked. So this advises `adopt: true` instead. */
export function withJointAdoption(report: RunReport, run: Run): RunReport {
  if (!run.settings.protects?.length) return report;
  const { adopt, reconcile } = run.request.options;
  const isAsked = (id: string): boolean => id === adopt || (Array.isArray(reconcile) && reconcile.includes(id));
  const left = report.lines.filter(
    ({ id, status }) => status === 'blocked' || (isAsked(id) && status !== 'applied' && status !== 'unchanged'),
  );
  const ids = left
    .filter(({ adapter }) => adapter === 'helm' || adapter === 'kubernetes')
    .filter(({ id, problem }) => (problem ? problem.code === 'ADOPT_REQUIRED' : id === adopt))
    .map(({ id }) => id);
  if (left.length < 2 || ids.length === 0) return report;
  const hint = `To manage what exists, set \`adopt: true\` on ${listed(ids, 'and')}: the adopt command takes one line, and another would block its run. Or use another name or namespace.`;
  const advised = <T extends { readonly problem?: Problem }>(part: T): T =>
    part.problem?.code === 'ADOPT_REQUIRED' && ids.includes(detailsOf(part.problem, 'ADOPT_REQUIRED').line ?? '')
      ? { ...part, problem: withAdvice(part.problem, hint) }
      : part;
  return { ...advised(report), lines: report.lines.map(advised) };
}
