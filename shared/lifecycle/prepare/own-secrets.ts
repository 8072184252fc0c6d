/** What follows from the secrets that a user has, in their plan with the review role. */
import type { ActiveLine } from '../../model/config/plan.ts';
import type { Policy } from '../../model/config/policy.ts';
import { stackOpOf } from '../../model/op/line-kind.ts';
import { unsetReason } from '../../model/run/keyless.ts';
import type { Run } from '../../model/run/run.ts';
import { inexactInputs } from '../../policy/after-merge.ts';
import { environmentPolicy } from '../../policy/policy.ts';
import { isStack } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { parseReference } from '../../secrets/reference.ts';
import type { PhaseLine } from '../../store/runs/phase.ts';
import { policySecretsFor } from '../kinds/controller-kinds.ts';
import { withStackSettings } from '../kinds/stack/settings.ts';
import { credentialVariables, type OwnSecrets } from './store-secrets.ts';

/** By line, the reason that names the values which it lacks. */
export function deferredForSecrets(
  ports: Pick<Ports, 'registry'>,
  run: Run,
  lines: readonly ActiveLine[],
  policy: Policy,
  { set, replaced }: OwnSecrets,
): [string, string][] {
  const { readCredentials, readSecrets = {} } = environmentPolicy(policy, run.environment);
  return lines.flatMap((line): [string, string][] => {
    // Any other line writes the secret itself, so a stand-in would appear as a change.
    const takesStandIns = isStack(ports, line);
    const secrets = [...new Set([...line.secrets, ...policySecretsFor(ports, policy, run, [line])])]
      .filter((address) => address in set.failures || (!takesStandIns && replaced.includes(address)))
      .map((address) => choiceOf(nameOf(address), takesStandIns ? nameOf(readSecrets[address] ?? address) : undefined));
    const credentials = credentialVariables(ports, [line])
      .filter((variable) => set.credentials[variable] === undefined)
      .map((variable) => choiceOf(variable, readCredentials[variable]));
    const lacking = [...secrets, ...credentials];
    return lacking.length === 0 ? [] : [[line.id, unsetReason(lacking)]];
  });
}

const choiceOf = (name: string, standIn = name): string =>
  standIn === name ? name : `${name} or its stand-in ${standIn}`;

function nameOf(address: string): string {
  const reference = parseReference(address);
  return reference?.scheme === 'env' ? reference.name : address;
}

/** Marks the inputs of a stack that have a stand-in's value, as a merge preview does. */
export function withInexactInputs(
  { registry }: Pick<Ports, 'registry'>,
  run: Run,
  line: PhaseLine,
  policy: Policy,
  { replaced }: OwnSecrets,
): PhaseLine {
  const op = stackOpOf(registry.find(line.spec.adapter, line.spec.op));
  const inputs = op && inexactInputs(policy, run.environment, op, line.spec.params).inexact;
  const inexact = inputs?.filter((address) => replaced.includes(address)) ?? [];
  return inexact.length === 0 ? line : withStackSettings(line, { inexact });
}
