import { fileURLToPath } from 'node:url';
import { LockkeeperError } from '../../../shared/errors/error.ts';
import { codeHash } from '../../../shared/platform/aws/code-hash.ts';
import { throughAws } from '../backends/remote/aws-problem.ts';
import { awsProbes } from '../doctor/aws-probes.ts';
import { examine } from '../doctor/examine.ts';
import { reportOfFindings } from '../doctor/report.ts';
import type { Surroundings } from '../model/context.ts';
import type { Invocation } from '../model/input.ts';
import type { Answer } from '../model/result.ts';

/** Hashes the Lambda bundles that belong to this CLI, in the package or in the checkout's dist/. */
function ownCode(): string | undefined {
  const places = ['../functions', '../../../dist/functions'].map((place) => fileURLToPath(new URL(place, import.meta.url)));
  return places.map(codeHash).find((hash) => hash !== undefined);
}

/** Checks an installation with the caller's credentials. Changes nothing. */
export async function doctor(
  { stack }: Pick<Invocation, 'stack'>,
  { environment, redactor, version }: Pick<Surroundings, 'environment' | 'redactor' | 'version'>,
): Promise<Answer> {
  if (!stack) throw new LockkeeperError({ code: 'USAGE', message: 'doctor checks a deployed installation. Run `lockkeeper doctor --stack <name>`.' });
  const probes = awsProbes(environment, redactor);
  try {
    return await throughAws(async () => reportOfFindings(stack, await examine(probes, { stack, version, code: ownCode(), now: Date.now() }, redactor.mask)));
  } finally {
    probes.close();
  }
}
