/** All that the recorder needs from the product. 0.3.0 is older than this file, and gets public-json-0.3.0.txt. */
import { buildEnvelope, failureEnvelope } from '../../../../functions/cli/output/envelope.ts';
import type { RunReport } from '../../../../shared/model/run/report.ts';
import { reportCodec } from '../../../../shared/model/run/report-codec.ts';
import type { Outcome } from '../../../scenarios/fixture.ts';

/** What `--json` prints. */
export const commandJson = ({ answer, problem }: Outcome): unknown =>
  answer ? buildEnvelope('scenario', answer) : problem && failureEnvelope('scenario', problem);

/** A report as receipts have it. */
export const reportJson = (report: RunReport): unknown => reportCodec.encode(report);
