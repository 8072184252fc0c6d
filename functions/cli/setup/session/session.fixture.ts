import { anyReader } from '../../../../shared/advice/reader.ts';
import { createRedactor } from '../../../../shared/redact/redactor.ts';
import type { SecretStore } from '../../secrets/secret-store.ts';
import type { SetupInput, SetupSession } from './session.ts';

/** A session without a terminal. `notes` collects its output, unmasked. */
export function testSession(
  input: Partial<SetupInput> = {},
  overrides: Partial<SetupSession> = {},
): SetupSession & { readonly notes: string[] } {
  const notes: string[] = [];
  return {
    notes,
    cwd: '/',
    environment: {},
    reader: anyReader,
    reporter: {
      note: (text) => notes.push(text),
      progress: { show: (step, detail) => notes.push(`${step}: ${detail}`), clear: () => undefined },
    },
    redactor: createRedactor(),
    signal: new AbortController().signal,
    log: () => undefined,
    version: '0.9.0',
    input: { plan: 'release.plan.yaml', stateDir: '.lockkeeper', sim: false, local: false, ...input },
    installation: 'Lockkeeper',
    needed: new Map(),
    supplied: new Map(),
    prompt: undefined,
    open: (_purpose, url) => notes.push(url),
    ...overrides,
  };
}

/** A store that keeps its secrets in `values`. */
export const memoryStore = (values: Record<string, string>): SecretStore => ({
  names: async () => Object.keys(values),
  read: async (name) => values[name],
  create: async (name, value) => !(name in values) && Reflect.set(values, name, value),
  update: async (name, value) => void Reflect.set(values, name, value),
});
