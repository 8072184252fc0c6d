import { setValue } from './edits.ts';
import type { GateMutant } from './gate-mutant.ts';

/** Removed safeguards of the fields that an HTTP line does not manage. */
export const httpMutants: readonly GateMutant[] = [
  { name: 'an update sends only its own fields', edits: [setValue('unmanaged.at-risk', '() => []')], test: 'MUT-5071' },
  { name: 'an update sends a mask back', edits: [setValue('unmanaged.masks', '[]')], test: 'MUT-5072' },
];
