import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { demoSeed, type SimState } from './registry/state.ts';

/** Loads saved state. Returns undefined if the file is missing, and throws for an unknown format. */
export function load(file: string): SimState | undefined {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
  return parseState(JSON.parse(text));
}

/** Saves the state atomically, readable only by the owner. */
export function save(file: string, state: SimState): void {
  mkdirSync(dirname(file), { recursive: true });
  const beside = `${file}.${process.pid}.tmp`;
  try {
    writeFileSync(beside, JSON.stringify(state), { mode: 0o600 });
    renameSync(beside, file);
  } catch (error) {
    rmSync(beside, { force: true });
    throw error;
  }
}

export function parseState(value: unknown): SimState {
  const state = value as Partial<SimState> | null;
  const known = state?.format === 1 && state.source && state.neon && state.vercel && state.clerk && state.github;
  if (!known) throw new Error('not a fake cloud of format 1: export one with GET /_control/state');
  // Older state files lack the providers that were added since.
  return structuredClone({ ...demoSeed(), ...state }) as SimState;
}
