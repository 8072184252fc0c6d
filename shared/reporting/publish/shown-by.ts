import type { RunReport } from '../../model/run/report.ts';
import type { ShownReport } from '../../render/text/shown-report.ts';
import type { Ports } from '../../runtime/ports.ts';

export const withInstallationName = ({ stackName }: Pick<Ports, 'stackName'>, report: RunReport): ShownReport =>
  stackName === undefined ? report : { ...report, stack: stackName };
