import {
  GetAWSDefaultServiceQuotaCommand,
  GetServiceQuotaCommand,
  type ServiceQuotasClient,
} from '@aws-sdk/client-service-quotas';
import { exceptionName } from '../../../../shared/platform/aws/aws-errors.ts';
import { buildQuotas, type MachineSize } from '../../../../shared/platform/aws/build-quotas.ts';
import { type Finding, failure, passed, warning } from '../report.ts';

const check = 'build quota';
const requestMore = (size: MachineSize): string =>
  `Request more: \`aws service-quotas request-service-quota-increase --service-code codebuild --quota-code ${buildQuotas[size].code} --desired-value 10\`.`;

/** How many builds the account may run at once. Service Quotas has no applied value for some accounts; AWS's default holds then. */
export async function readBuildQuota(client: ServiceQuotasClient, size: MachineSize = 'small'): Promise<number> {
  const quota = { ServiceCode: 'codebuild', QuotaCode: buildQuotas[size].code };
  const { Quota } = await client.send(new GetServiceQuotaCommand(quota)).catch((error: unknown) => {
    if (exceptionName(error) !== 'NoSuchResourceException') throw error;
    return client.send(new GetAWSDefaultServiceQuotaCommand(quota));
  });
  if (Quota?.Value === undefined) throw new Error('Service Quotas returned no value');
  return Quota.Value;
}

/** An unreadable quota is only a note, so that `doctor` still passes under an IAM policy written before this check existed. */
export async function buildQuotaFinding(read: () => Promise<number>): Promise<Finding> {
  try {
    const builds = await read();
    if (builds === 0) {
      const says = 'the account may run 0 CodeBuild builds: no line can run a tool such as Terraform';
      return failure(check, says, requestMore('small'));
    }
    if (builds === 1)
      return warning(
        check,
        'the account may run 1 CodeBuild build at a time: lines that run a tool such as Terraform wait for each other',
        requestMore('small'),
      );
    return passed(check, `the account may run ${builds} CodeBuild builds at once`);
  } catch (error) {
    const remedy =
      'Allow `servicequotas:GetServiceQuota` and `servicequotas:GetAWSDefaultServiceQuota`, then run doctor again.';
    const unread = `the CodeBuild quota could not be read (${exceptionName(error)}); in a new account it can be 0`;
    return warning(check, unread, remedy);
  }
}

/** Only notes, because a policy need not use these sizes. */
export async function largerQuotaFindings(read: (size: MachineSize) => Promise<number>): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const size of ['medium', 'large'] as const) {
    // `buildQuotaFinding` reports that quotas cannot be read.
    const builds = await read(size).catch(() => undefined);
    if (builds === undefined || builds > 1) continue;
    const effect = builds === 0 ? 'cannot start' : 'wait for each other';
    const says = `the CodeBuild quota for ${buildQuotas[size].name} is ${builds}: jobs with \`size: ${size}\` ${effect}`;
    findings.push(warning(`${size} ${check}`, says, requestMore(size)));
  }
  return findings;
}
