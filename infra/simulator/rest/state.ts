import { z } from 'zod';
import type { SimContext } from '../kit/context.ts';
import type { Json } from '../kit/message.ts';
import { milliseconds, pageSize } from '../kit/settings.ts';

export const settings = z.strictObject({
  /** A repeated idempotency key returns its object even after that was deleted. */
  replaysDeleted: z.boolean().optional(),
  pageSize,
  /** Whether lists are `{items, next}` instead of arrays. */
  envelope: z.boolean(),
  /** How long a new object is `provisioning`. */
  readyMs: milliseconds,
  /** Status after provisioning. */
  outcome: z.enum(['ready', 'failed']),
  /** Fields that must be unique within a collection. */
  unique: z.array(z.string()),
  /** Status code for a duplicate. */
  existsStatus: z.int().min(400).max(599),
  /** Status code for a deleted object. */
  goneStatus: z.int().min(400).max(599),
  /** Write-only fields. */
  hidden: z.array(z.string()),
  /** Fields returned only by the create. */
  once: z.array(z.string()),
});

/** Simulated generic APIs. Object paths start with the host: `/api.hooks.example/v1/webhooks/wh_1`. */
export interface RestState {
  readonly objects: RestObject[];
  /** Paths that were deleted with everything below them. */
  deletedParents?: readonly string[];
  /** Created objects by idempotency key. */
  readonly performed: Record<string, string>;
  readonly settings: z.output<typeof settings>;
}

export type Context = SimContext<RestState>;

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
