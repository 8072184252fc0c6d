import { githubRequests } from '../github/push-cost.ts';
import { withAwsProvider } from './cli/aws-provider.ts';
import { againstHelm } from './cli/helm.ts';
import { memoryBudget } from './cli/memory-budget.ts';
import { pullRequest } from './cli/pull-request.ts';
import { remoteState } from './cli/remote-state.ts';
import { againstTerragrunt } from './cli/terragrunt.ts';
import { type CliOptions, fiveLines, manyLines, scale } from './cli/wall-time.ts';
import { wideStack } from './cli/wide-stack.ts';
import { costPerLine } from './cost/cost.ts';
import { buildsPerRelease } from './domain/builds.ts';
import { growth } from './domain/growth.ts';
import { timeAgainstBound } from './domain/time.ts';
import { transitions } from './domain/transitions.ts';
import { writesPerLine } from './domain/writes.ts';
import { requestsPerLine } from './emulator/requests.ts';
import { redaction } from './redaction.ts';
import type { Row } from './row.ts';
import { schemaDifference } from './schema-difference.ts';
import { bundleSizes, withBundles } from './webhook/bundle-size.ts';
import { callsBeforeAnswer } from './webhook/calls-before-answer.ts';

interface Part {
  /** Whether a missed budget fails `--check`. Only counts and simulated time may: wall-clock time depends on the machine. */
  readonly gates: boolean;
  readonly measure: (options: CliOptions) => Promise<Row[]> | Row[];
}

/** What is measured, in this order. Timings come first, before anything has warmed or filled the process. */
export const parts: Readonly<Record<string, Part>> = {
  aws: { gates: false, measure: withAwsProvider },
  'pull-request': { gates: false, measure: pullRequest },
  memory: { gates: false, measure: memoryBudget },
  terragrunt: { gates: false, measure: againstTerragrunt },
  helm: { gates: false, measure: againstHelm },
  'five-lines': { gates: false, measure: fiveLines },
  terraform: { gates: false, measure: manyLines },
  scale: { gates: false, measure: scale },
  postgres: { gates: false, measure: remoteState },
  schema: { gates: false, measure: schemaDifference },
  wide: { gates: false, measure: wideStack },
  redaction: { gates: false, measure: redaction },
  webhook: {
    gates: true,
    measure: () =>
      withBundles(async ({ folder, made }) => [...(await callsBeforeAnswer(folder)), ...bundleSizes(made)]),
  },
  writes: { gates: true, measure: writesPerLine },
  cost: { gates: true, measure: costPerLine },
  builds: { gates: true, measure: buildsPerRelease },
  transitions: { gates: true, measure: transitions },
  github: { gates: true, measure: githubRequests },
  time: { gates: true, measure: timeAgainstBound },
  growth: { gates: true, measure: growth },
  emulator: { gates: true, measure: requestsPerLine },
};

/** The parts named with `--only`; otherwise all of them, or for `--check` those that gate. */
export const chosenParts = (only: readonly string[], check: boolean): [string, Part][] =>
  Object.entries(parts).filter(([name, { gates }]) => (only.length > 0 ? only.includes(name) : gates || !check));
