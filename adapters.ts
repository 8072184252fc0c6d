import type { Op } from './shared/model/op/op.ts';

/**
 * Custom ops. Import yours, list them here and rebuild: the functions, the CLI and the plan's JSON Schema all read this list
 * (docs/guides/adapters.md). Upgrades never change this file.
 */
export const adapters: readonly Op[] = [];
