import type { Json } from '../wire/message.ts';

/** Simulated generic APIs. Object paths start with the host: `/api.hooks.example/v1/webhooks/wh_1`. */
export interface RestState {
  readonly objects: RestObject[];
  /** Paths that were deleted with everything below them. */
  deletedParents?: readonly string[];
  /** Created objects by idempotency key. */
  readonly performed: Record<string, string>;
  readonly settings: {
    pageSize: number;
    /** Whether lists are `{items, next}` instead of arrays. */
    envelope: boolean;
    /** How long a new object is `provisioning`, ms. */
    readyMs: number;
    /** Status after provisioning. */
    outcome: 'ready' | 'failed';
    /** Fields that must be unique within a collection. */
    unique: string[];
    /** Status code for a duplicate. */
    existsStatus: number;
    /** Status code for a deleted object. */
    goneStatus: number;
    /** Write-only fields. */
    hidden: string[];
    /** Fields returned only by the create. */
    once: string[];
  };
}

export interface RestObject {
  readonly path: string;
  body: Json;
  readonly readyAt: number;
  deleted: boolean;
}

export const emptyRest = (): RestState => ({
  objects: [],
  performed: {},
  settings: {
    pageSize: 100,
    envelope: true,
    readyMs: 0,
    outcome: 'ready',
    unique: ['name'],
    existsStatus: 409,
    goneStatus: 404,
    hidden: ['signing'],
    once: [],
  },
});
