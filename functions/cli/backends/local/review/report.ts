/** The report of a plan with the review role, whose run is in no database. */
import { advised, type Step } from '../../../../../shared/errors/advice.ts';
import type { Problem } from '../../../../../shared/errors/error.ts';
import type { RunReport } from '../../../../../shared/model/run/report.ts';
import { publicReport } from '../../../../../shared/render/text/public-report.ts';

type Replacements = Readonly<Partial<Record<Step['verb'], string>>>;

const readElsewhere = 'To read the tool’s output, plan this branch on your own machine with the review role’s secret.';
const onMachine: Replacements = { retry: 'Then plan again.' };
const inJob: Replacements = { retry: 'Then run the job again.', output: readElsewhere, log: readElsewhere };

/** @param isPublic for a CI job, which keeps nothing of the run. */
export function reviewReport(given: RunReport, isPublic: boolean): RunReport {
  const report = isPublic ? publicReport(given) : given;
  const followable = (problem: Problem): Problem => withoutRunSteps(problem, isPublic ? inJob : onMachine);
  const withProblem = <T extends Pick<RunReport, 'problem'>>(owner: T): T =>
    owner.problem ? { ...owner, problem: followable(owner.problem) } : owner;
  return { ...withProblem(report), lines: report.lines.map(withProblem), warnings: report.warnings.map(followable) };
}

function withoutRunSteps(problem: Problem, replacements: Replacements): Problem {
  const { hint, next = [], spelled: _spelled, ...rest } = problem;
  if (!next.some(({ verb }) => verb in replacements)) return problem;
  const replaced = next.map((step) => {
    const sentence = replacements[step.verb];
    return sentence === undefined ? step : [step.first && `First ${step.first}.`, sentence].filter(Boolean).join(' ');
  });
  return { ...rest, ...advised(hint, ...new Set(replaced)) };
}
