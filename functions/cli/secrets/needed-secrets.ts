import { registry } from '../../../shared/adapters/registry.ts';
import { plannedRehearsals } from '../../../shared/engine/plan-file/planned-rehearsals.ts';
import { problemOf } from '../../../shared/errors/error.ts';
import { defaultPlanPath, type Plan, type ProviderBlock } from '../../../shared/model/config/plan.ts';
import type { Policy } from '../../../shared/model/config/policy.ts';
import { activateLines } from '../../../shared/plan/activate.ts';
import { planSpellings } from '../../../shared/plan/plan-path.ts';
import { notifySecrets, notifySecretsEnvironment } from '../../../shared/policy/notify.ts';
import { environmentPolicy, policyOf } from '../../../shared/policy/policy.ts';
import { credentialsOf } from '../../../shared/runtime/line-call.ts';
import { parseReference, storeSettings } from '../../../shared/secrets/reference.ts';
import { readPlanFile } from '../checkout/project/plan-file.ts';
import { readPolicyFile } from '../checkout/project/policy-file.ts';
import { placeholderRelease } from '../checkout/release.ts';
import type { Context } from '../model/context.ts';
import type { Selector } from '../model/input.ts';

/** Maps `<environment>/<NAME>` to the page on which the credential is created, if the adapter names one. */
export type NeededSecrets = ReadonlyMap<string, string | undefined>;

/** Whether a name has the form `<environment>/<NAME>`, which rules out Lockkeeper's own keys. */
export function isPlanSecret(name: string): boolean {
  const [, variable] = /^\w[\w.-]*\/(.+)$/.exec(name) ?? [];
  return variable !== undefined && parseReference(`env://${variable}`) !== undefined;
}

/** Collects what the repository's plans need. A plan that cannot be read is reported and skipped. */
export function readNeededSecrets(
  { plan, env }: Pick<Selector, 'plan' | 'env'>,
  { cwd, reporter }: Pick<Context, 'cwd' | 'reporter'>,
): NeededSecrets {
  const skip = (reason: string): [] => {
    reporter.note(`The list of required secrets may be incomplete: ${reason}`);
    return [];
  };
  const { policy = policyOf(), problems: [problem] = [] } = readPolicyFile(cwd) ?? {};
  if (problem) skip(problem.message);
  const paths = planSpellings(defaultPlanPath).includes(plan)
    ? policy.plans.map(({ path }) => (path === defaultPlanPath ? plan : path))
    : [plan];
  const ofPlans = paths.flatMap((path) => {
    try {
      return [...secretsOfPlan(readPlanFile(cwd, path).plan, policy)];
    } catch (error) {
      return skip(problemOf(error).message);
    }
  });
  const needed = [...ofPlans, ...secretsOfNotify(policy).map((name) => [name, undefined] as const)];
  const selected = needed.filter(([name]) => env === undefined || name.startsWith(`${env}/`));
  if (selected.length === 0 && needed.length > 0)
    reporter.note(`The plans need no secrets in ${env}, only in other environments.`);
  return new Map(selected);
}

/** Lists provider credentials, their read-only counterparts, and the `env://` secrets and store settings of lines and tool jobs. */
export function secretsOfPlan(plan: Plan, policy: Policy = policyOf()): NeededSecrets {
  const needed = new Map<string, string | undefined>();
  for (const environment of plan.environments) {
    const { readCredentials, readSecrets = {}, stacks } = environmentPolicy(policy, environment);
    const lines = activateLines(plan, placeholderRelease(environment, {}), registry);
    const used = [...lines.flatMap((line) => line.secrets), ...Object.values(stacks?.secrets ?? {})];
    for (const address of used.flatMap((one) => [one, readSecrets[one] ?? one]))
      for (const name of storedNames(environment, address)) needed.set(name, undefined);
    const rehearsals = plannedRehearsals({ registry }, policy, { ...plan, environment, lines });
    const credentials = [...lines, ...rehearsals.flatMap(({ accounts }) => accounts)].flatMap((line) => {
      const op = registry.find(line.adapter, line.op);
      return op ? credentialsOf(op, line.provider as ProviderBlock) : [];
    });
    for (const { variable, createAt } of credentials) {
      for (const name of [variable, readCredentials[variable] ?? variable])
        needed.set(`${environment}/${name}`, createAt);
    }
  }
  return needed;
}

/** What an installation needs for the receivers in `notify`. */
export const secretsOfNotify = (policy: Pick<Policy, 'notify'>): string[] =>
  notifySecrets(policy).flatMap((address) => storedNames(notifySecretsEnvironment, address));

/** An `env://` secret itself, or the settings of the store that holds another. */
function storedNames(environment: string, address: string): string[] {
  const reference = parseReference(address);
  const names = reference?.scheme === 'env' ? [reference.name] : ((reference && storeSettings[reference.scheme]) ?? []);
  return names.map((name) => `${environment}/${name}`);
}
