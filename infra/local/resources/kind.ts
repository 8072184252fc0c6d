import type { Builds } from '../builds/builds.ts';
import type { DataPlane } from '../data-plane/data-plane.ts';
import type { Bus } from '../events/bus.ts';
import type { Schedules } from '../events/schedules.ts';
import type { Targets } from '../events/targets.ts';
import type { Routes } from '../http/routes.ts';
import type { Roles } from '../iam/roles.ts';
import type { FunctionHost } from '../lambda/function-host.ts';
import type { ObjectStore } from '../s3/object-store.ts';
import type { Vault } from '../secrets/vault.ts';
import type { Mappings } from '../sqs/mappings.ts';
import type { Machines } from '../states/machines.ts';
import type { Resource, ResourceType } from '../template/resource.ts';

/** The emulator components that resources are created in. */
export interface Parts {
  readonly dataPlane: DataPlane;
  readonly objects: ObjectStore;
  readonly vault: Vault;
  readonly bus: Bus;
  readonly machines: Machines;
  readonly builds: Builds;
  readonly functions: FunctionHost;
  readonly mappings: Mappings;
  readonly roles: Roles;
  readonly schedules: Schedules;
  readonly targets: Targets;
  /** The routes of an HTTP API. Function URLs share the first one's. */
  routesOf(apiId?: string): Routes;
  /** The resource whose ARN, name or Ref this is. */
  find(reference: string): Resource | undefined;
}

/** Emulates a CloudFormation resource type. Register it in `kinds.ts`. */
export interface ResourceKind extends ResourceType {
  readonly types: readonly string[];
  /** Omit if the emulator has nothing to create. */
  create?(resource: Resource, parts: Parts): Promise<void> | void;
}
