import type { CommandSpec } from './spec.ts';

export const isUnusedSelector = (_spec: CommandSpec, _flag: string | undefined): boolean => false;
