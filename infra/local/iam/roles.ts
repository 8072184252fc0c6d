import { sha256 } from '../../../shared/json/sha256.ts';
import { account } from '../template/endpoints.ts';
import type { Resource } from '../template/resource.ts';
import { unsupported } from '../template/unsupported.ts';
import type { AwsCall } from './call.ts';
import { denialOf, type Enforcer, type JudgedCall, type Session } from './enforcer.ts';
import { type Grant, grantsOf } from './grant.ts';

/** A role as one caller uses it. */
interface AssumedRole {
  /** Variables that make SDK clients act under the role. */
  readonly variables: Readonly<Record<string, string>>;
  /** Judges a call that AWS makes with the role, such as polling a queue. Returns AWS's message if it is denied. */
  refusal(action: string, resource: string): string | undefined;
}

export interface Roles {
  /** A resource that names no role is not restricted. Only the emulator's sample templates have such resources. */
  assume(caller: string, roleArn: string | undefined): Promise<AssumedRole>;
  addStateMachine(arn: string): void;
  grants(): Grant[];
}

export function createRoles(
  enforcer: Enforcer,
  dataPlane: { addSession(session: Session): Promise<void> },
  find: (reference: string) => Resource | undefined,
): Roles {
  const sessions = new Map<string, Session>();

  function sessionFor(caller: string, roleArn: string): Session {
    const role = find(roleArn);
    if (role?.type !== 'AWS::IAM::Role')
      throw unsupported(caller, `its role ${roleArn} is not a role in this template`);
    const accessKeyId = `ASIA${sha256(caller).slice(0, 16).toUpperCase()}`;
    return {
      caller,
      accessKeyId,
      arn: `arn:aws:sts::${account}:assumed-role/${role.id}/${caller}`,
      grants: grantsOf(caller, role.properties),
    };
  }

  return {
    async assume(caller, roleArn) {
      if (roleArn === undefined) return { variables: {}, refusal: () => undefined };
      const session = sessionFor(caller, roleArn);
      sessions.set(caller, session);
      enforcer.add(session);
      await dataPlane.addSession(session);
      return {
        variables: { AWS_ACCESS_KEY_ID: session.accessKeyId },
        refusal(action, resource) {
          const call = { caller, action, resource, keys: {} };
          return enforcer.permits(session, call) ? undefined : denialOf(session, call);
        },
      };
    },
    addStateMachine: enforcer.addStateMachine,
    grants: () => [...sessions.values()].flatMap(({ grants }) => grants),
  };
}

const describeCall = ({ caller, action, resource, keys }: AwsCall): string =>
  [caller, action, resource, ...Object.values(keys).flat()].join(' ');

/** @throws Error listing the denied calls, if there are any. */
export function assertNoneDenied(calls: readonly JudgedCall[]): void {
  const denied = calls.filter(({ allowed }) => !allowed).map(describeCall);
  if (denied.length > 0)
    throw new Error(
      `The roles deny these calls. Grant them in infra/constructs/functions.ts:\n${denied.slice(0, 10).join('\n')}`,
    );
}
