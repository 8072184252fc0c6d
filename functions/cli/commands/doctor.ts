import { fileURLToPath } from 'node:url';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { codeHash } from '../../../shared/platform/aws/code-hash.ts';
import { withAwsErrors } from '../backends/remote/aws-problem.ts';
import { awsProbes } from '../doctor/aws-probes.ts';
import { doctorResult } from '../doctor/report.ts';
import { runChecks } from '../doctor/run-checks.ts';
import type { Context } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import type { CommandResult } from '../model/result.ts';

/** Hashes the Lambda bundles that belong to this CLI, in the package or in the checkout's dist/. */
export function localCodeHash(): string | undefined {
  const places = ['../functions', '../../../dist/functions'].map((place) =>
    fileURLToPath(new URL(place, import.meta.url)),
  );
  return places.map(codeHash).find((hash) => hash !== undefined);
}

/** Checks an installation with the caller's credentials. Changes nothing. */
export async function doctor(
  { stack }: Pick<Invocation, 'stack'>,
  { environment, redactor, version }: Pick<Context, 'environment' | 'redactor' | 'version'>,
): Promise<CommandResult> {
  if (!stack)
    throw new LockkeeperError({
      code: 'USAGE',
      message: 'doctor checks a deployed installation. Run `lockkeeper doctor --stack <name>`.',
    });
  const probes = awsProbes(environment, redactor);
  try {
    return await withAwsErrors(async () =>
      doctorResult(
        stack,
        await runChecks(probes, { stack, version, code: localCodeHash(), now: Date.now() }, redactor.mask),
      ),
    );
  } finally {
    probes.close();
  }
}
