import type { Endpoints } from './endpoints.ts';

/** A resource's physical name and its Ref and Fn::GetAtt values. */
export interface Identity {
  readonly name: string;
  readonly ref: string;
  attribute(name: string): string | undefined;
}

/** An unresolved resource. Properties can be resolved one at a time to compute its identity. */
export interface Declared {
  readonly id: string;
  readonly type: string;
  property(name: string): unknown;
}

/** A resource with its properties resolved. */
export interface Resource {
  readonly id: string;
  readonly type: string;
  readonly identity: Identity;
  readonly properties: Readonly<Record<string, unknown>>;
  readonly metadata: Readonly<Record<string, unknown>>;
}

/** What resolving a template needs to know about a resource type. */
export interface ResourceType {
  identity(declared: Declared, place: Endpoints): Identity;
  /** Without it the emulator ignores the resource. */
  readonly create?: unknown;
}
