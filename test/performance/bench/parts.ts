import { githubRequests } from '../github/push-cost.ts';
import { withAwsProvider } from './cli/aws-provider.ts';
import { againstHelm } from './cli/helm.ts';
import { remoteState } from './cli/remote-state.ts';
import { againstTerragrunt } from './cli/terragrunt.ts';
import { againstTerraform, type CliOptions, scale, startUp } from './cli/wall-time.ts';
import { wideStack } from './cli/wide-stack.ts';
import { costPerLine } from './cost/cost.ts';
import { storyRequests } from './demo.ts';
import { buildsPerRelease } from './domain/builds.ts';
import { growth } from './domain/growth.ts';
import { timeAgainstBound } from './domain/time.ts';
import { transitions } from './domain/transitions.ts';
import { writesPerLine } from './domain/writes.ts';
import { requestsPerLine } from './emulator/requests.ts';
import { sideBySide } from './emulator/side-by-side.ts';
import { planFile } from './plan-file.ts';
import { redaction } from './redaction.ts';
import type { Row } from './row.ts';
import { schemaDifference } from './schema-difference.ts';
import { bundleSizes, withBundles } from './webhook/bundle-size.ts';
import { callsBeforeAnswer, freshProcess } from './webhook/fresh-process.ts';
import { importTimes } from './webhook/import-time.ts';

interface Part {
  /** Whether a missed budget fails `--check`. Only counts and simulated time may: wall-clock time depends on the machine. */
  readonly gates: boolean;
  readonly measure: (options: CliOptions) => Promise<Row[]> | Row[];
}

/** What is measured, in this order. Timings come first, before anything has warmed or filled the process. */
export const parts: Readonly<Record<string, Part>> = {
  aws: { gates: false, measure: withAwsProvider },
  terragrunt: { gates: false, measure: againstTerragrunt },
  helm: { gates: false, measure: againstHelm },
  terraform: { gates: false, measure: againstTerraform },
  'start-up': { gates: false, measure: startUp },
  scale: { gates: false, measure: scale },
  postgres: { gates: false, measure: remoteState },
  schema: { gates: false, measure: schemaDifference },
  wide: { gates: false, measure: wideStack },
  'plan-file': { gates: false, measure: planFile },
  redaction: { gates: false, measure: redaction },
  webhook: {
    gates: true,
    measure: () =>
      withBundles(async ({ folder, made }) => [...(await callsBeforeAnswer(folder)), ...bundleSizes(made)]),
  },
  'webhook-start': { gates: false, measure: () => withBundles(({ folder }) => freshProcess(folder)) },
  writes: { gates: true, measure: writesPerLine },
  cost: { gates: true, measure: costPerLine },
  builds: { gates: true, measure: buildsPerRelease },
  transitions: { gates: true, measure: transitions },
  github: { gates: true, measure: githubRequests },
  time: { gates: true, measure: timeAgainstBound },
  growth: { gates: true, measure: growth },
  emulator: { gates: true, measure: requestsPerLine },
  'side-by-side': { gates: false, measure: sideBySide },
  imports: { gates: false, measure: () => withBundles(({ folder, made }) => importTimes(folder, made)) },
  story: { gates: false, measure: storyRequests },
};

/** The parts named with `--only`; otherwise all of them, or for `--check` those that gate. */
export const chosenParts = (only: readonly string[], check: boolean): [string, Part][] =>
  Object.entries(parts).filter(([name, { gates }]) => (only.length > 0 ? only.includes(name) : gates || !check));
