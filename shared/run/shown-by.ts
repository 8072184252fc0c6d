import type { ShownReport } from '../surfaces/shown-report.ts';
import type { RunReport } from './report.ts';
import type { Ports } from './world.ts';

export const withInstallationName = ({ stackName }: Pick<Ports, 'stackName'>, report: RunReport): ShownReport =>
  stackName === undefined ? report : { ...report, stack: stackName };
