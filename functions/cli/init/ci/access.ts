import { registry } from '../../../../shared/adapters/registry.ts';
import { defaultToolOf } from '../../../../shared/iac/stack-tools.ts';
import type { ActiveLine, ProviderBlock } from '../../../../shared/model/config/plan.ts';
import type { EnvironmentPolicy } from '../../../../shared/model/config/policy.ts';
import { credentialsOf } from '../../../../shared/runtime/line-call.ts';
import { parseReference, storeSettings } from '../../../../shared/secrets/reference.ts';
import { reviewName } from '../../ci/workflow-names.ts';

/** What a job needs to reach the providers and secrets of some lines. */
interface Access {
  readonly variables: readonly string[];
  /** What variables cannot give it. */
  readonly notes: readonly string[];
}

/** A job reads these stores with the vendor's program, which signs in with the variable. */
const storePrograms: Readonly<Record<string, { readonly program: string; readonly variable?: string }>> = {
  doppler: { program: 'doppler', variable: 'DOPPLER_TOKEN' },
  op: { program: 'op', variable: 'OP_SERVICE_ACCOUNT_TOKEN' },
  'gcp-sm': { program: 'gcloud' },
};

/** What some lines read in a release. */
interface Needs {
  readonly credentials: readonly string[];
  /** Of secrets. */
  readonly addresses: readonly string[];
  readonly assumesRole: boolean;
}

function needsOf(lines: readonly ActiveLine[], settings: EnvironmentPolicy): Needs {
  const credentials = lines.flatMap((line) => {
    const op = registry.find(line.adapter, line.op);
    return op ? credentialsOf(op, line.provider as ProviderBlock).map(({ variable }) => variable) : [];
  });
  const stacks = lines.some(({ adapter }) => defaultToolOf(adapter)) ? settings.stacks : undefined;
  return {
    credentials,
    addresses: [...lines.flatMap(({ secrets }) => secrets), ...Object.values(stacks?.secrets ?? {})],
    assumesRole: Boolean(settings.aws?.plan ?? stacks?.planRole ?? stacks?.applyRole ?? settings.commands?.role),
  };
}

/** @param notified the addresses of the secrets that the job sends notifications with. */
export function accessOf(
  environment: string,
  lines: readonly ActiveLine[],
  settings: EnvironmentPolicy,
  notified: readonly string[],
): Access {
  const { credentials, addresses, assumesRole } = needsOf(lines, settings);
  return combined([
    { variables: credentials, notes: [] },
    ...[...addresses, ...notified].map((address) => secretAccess(environment, address)),
    noted(assumesRole, `Sign the jobs for ${environment} in to AWS, so that they can assume the policy's roles.`),
  ]);
}

/** For a merge preview: only what the policy names as read-only, each in place of the release's. */
export function readAccessOf(environment: string, lines: readonly ActiveLine[], settings: EnvironmentPolicy): Access {
  const { credentials, addresses } = needsOf(lines, settings);
  const { readCredentials, readSecrets = {}, aws, stacks } = settings;
  const standIns = (names: readonly string[], table: Readonly<Record<string, string>>): string[] =>
    Object.entries(table).flatMap(([name, standIn]) => (names.includes(name) ? [standIn] : []));
  const name = reviewName(environment);
  return combined([
    { variables: standIns(credentials, readCredentials), notes: [] },
    ...standIns(addresses, readSecrets).map((address) => secretAccess(name, address)),
    noted(
      Boolean(aws?.plan ?? stacks?.planRole),
      `Sign the jobs for ${name} in to AWS with a role that can assume only the policy's plan role: every pull request can use it.`,
    ),
  ]);
}

const noted = (applies: boolean, note: string): Access => ({ variables: [], notes: applies ? [note] : [] });

const combined = (parts: readonly Access[]): Access => ({
  variables: [...new Set(parts.flatMap(({ variables }) => variables))].sort(),
  notes: parts.flatMap(({ notes }) => notes),
});

function secretAccess(environment: string, address: string): Access {
  const reference = parseReference(address);
  if (reference === undefined) return { variables: [], notes: [] };
  if (reference.scheme === 'env') return { variables: [reference.name], notes: [] };
  const { scheme } = reference;
  if (scheme === 'aws-sm' || scheme === 'ssm')
    return {
      variables: ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_REGION'],
      notes: [
        `The jobs for ${environment} read ${scheme}:// secrets. Let their AWS identity read only that environment’s.`,
      ],
    };
  const store = storePrograms[scheme];
  if (store === undefined) return { variables: storeSettings[scheme] ?? [], notes: [] };
  const { program, variable } = store;
  const task = variable ? `installs \`${program}\`` : `installs \`${program}\` and signs it in`;
  return { variables: variable ? [variable] : [], notes: [`Add a step that ${task} to the jobs for ${environment}.`] };
}
