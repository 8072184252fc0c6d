import type { Op } from '../../model/op/op.ts';
import type { Starter } from './starter.ts';

/** One provider, as `registry.ts` lists it. Its credentials and host are on the ops. */
export interface Adapter {
  /** As in `adapter:` of a line. Also the name of its folder, its simulator and its guide. */
  readonly name: string;
  readonly title: string;
  /** The ops, each with its description in `docs/reference/plan-format.md`. */
  readonly ops: readonly (readonly [op: Op, summary: string])[];
  /** The published description that tests compare its traffic with, if any. */
  readonly validatedAgainst?: string;
  /** The vendor's plan and the token's scope that a CI job needs. The `state init` command prints it. */
  readonly requirements?: string;
  /** Without it, the `init` command does not detect the provider. */
  readonly starter?: Starter;
}
