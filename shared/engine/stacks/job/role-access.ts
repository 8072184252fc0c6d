import { LockkeeperError } from '../../../errors/error.ts';
import { audiencesOf, type CloudIdentities, identitiesFor } from '../../../model/config/cloud-access.ts';
import type { StackSettings } from '../../../model/run/lines/stack-job.ts';
import type { Run } from '../../../model/run/run.ts';
import type { ToolPurpose } from '../../../ports/tool-runner.ts';
import { roleSession } from '../../../runtime/line-call.ts';
import type { WorkerPorts } from '../../../runtime/ports.ts';

interface RoleContext {
  readonly ports: Pick<WorkerPorts, 'roles' | 'redactor'>;
  readonly run: Pick<Run, 'id'>;
}

interface RoleAccess {
  /** Environment variables. */
  readonly credentials: Record<string, string>;
  readonly identities?: CloudIdentities;
  readonly tokens: readonly string[];
}

/** What a stack's job gets from the role for its purpose: AWS credentials, and tokens for the policy's other clouds. */
export async function accessOfRole(job: RoleContext, given: StackSettings, purpose: ToolPurpose): Promise<RoleAccess> {
  // mutation-point: stack.role-of-purpose
  const role = purpose === 'plan' ? given.planRole : given.applyRole;
  if (role === undefined || !given.clouds) return { credentials: await assumeRole(job, role), tokens: [] };
  const { roles, redactor } = job.ports;
  if (!roles?.federate) throw unsupported(role);
  const { credentials, tokens } = await roles.federate(role, roleSession(job.run), audiencesOf(given.clouds));
  for (const token of Object.values(tokens)) redactor.register(token, 'an identity token');
  return {
    credentials: masked(job, credentials),
    identities: identitiesFor(given.clouds, purpose, tokens),
    tokens: Object.values(tokens),
  };
}

/** Assumes the role named in the policy just before the job needs it, and registers the credentials for masking. */
export async function assumeRole(job: RoleContext, role: string | undefined): Promise<Record<string, string>> {
  if (role === undefined) return {};
  if (!job.ports.roles) throw unsupported(role);
  return masked(job, await job.ports.roles.assume(role, roleSession(job.run)));
}

const unsupported = (role: string): LockkeeperError =>
  new LockkeeperError({ code: 'PROVIDER_AUTH', message: `Cannot assume role ${role}: roles are not supported here.` });

function masked({ ports }: RoleContext, credentials: Readonly<Record<string, string>>): Record<string, string> {
  for (const [name, value] of Object.entries(credentials))
    if (name !== 'AWS_ACCESS_KEY_ID') ports.redactor.register(value, name);
  return { ...credentials };
}
