import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Property } from './property.ts';

export type Properties = Readonly<Record<string, Property>>;

/** The resource options that the fake keeps in the state. */
export interface Options {
  readonly retainOnDelete?: boolean;
  readonly protect?: boolean;
}

/** A resource as the state records it. */
export interface Recorded extends Options {
  readonly urn: string;
  readonly type: string;
  readonly custom: boolean;
  readonly id: string;
  readonly inputs: Properties;
  readonly outputs: Properties;
  readonly delete?: boolean;
  /** The program only reads the resource. */
  readonly external?: boolean;
}

export interface StackState {
  readonly resources: readonly Recorded[];
  readonly outputs: Properties;
  /** URNs of interrupted operations. */
  readonly pending: readonly string[];
}

export interface PulumiFaults {
  readonly version?: string;
  /** Overrides a command's output and exit code. `bytes` adds that much filler. */
  readonly plays?: Readonly<
    Record<
      string,
      { readonly stdout?: string; readonly stderr?: string; readonly exit: number; readonly bytes?: number }
    >
  >;
  /** Error messages by `<op>:<name>`. */
  readonly fails?: Readonly<Record<string, string>>;
  /** The `<op>:<name>` step during which the process crashes or hangs. */
  readonly dies?: string;
  readonly hangs?: string;
  /** Resources whose refresh fails or is never reached. */
  readonly unreadable?: readonly string[];
  readonly unreached?: readonly string[];
  readonly locked?: string;
  /** An outside change made just before the named command. */
  readonly meanwhile?: { readonly before: string; readonly name: string; readonly outputs: Properties };
  /** A resource to omit from update events. */
  readonly omits?: string;
  /** A preview crashes while it prints its document. */
  readonly documentCrashes?: boolean;
  readonly passphrase?: string;
  /** The URL that `whoami` prints instead of the folder's. */
  readonly url?: string;
  /** A `stack` subcommand that does its work and then fails. */
  readonly losesAnswer?: 'init' | 'rm';
}

/** A folder with the state, live resources and fault settings. */
export interface Backend {
  read(stack: string): StackState | undefined;
  write(stack: string, state: StackState): void;
  remove(stack: string): void;
  world(): Record<string, Properties>;
  setWorld(world: Readonly<Record<string, Properties>>): void;
  readonly mischief: PulumiFaults;
  /** Writes a marker for a waiting test. */
  note(name: string): void;
}

export function openBackend(folder: string): Backend {
  const file = (name: string): string => join(folder, `${name}.json`);
  const read = <T>(name: string): T | undefined =>
    existsSync(file(name)) ? (JSON.parse(readFileSync(file(name), 'utf8')) as T) : undefined;
  const write = (name: string, value: unknown): void => {
    mkdirSync(dirname(file(name)), { recursive: true });
    writeFileSync(file(name), JSON.stringify(value));
  };
  const stateName = (stack: string): string => `state/${stack.replaceAll('/', '__')}`;
  return {
    read: (stack) => read(stateName(stack)),
    write: (stack, state) => write(stateName(stack), state),
    remove: (stack) => rmSync(file(stateName(stack))),
    world: () => read('world') ?? {},
    setWorld: (world) => write('world', world),
    mischief: read<PulumiFaults>('mischief') ?? {},
    note: (name) => write(name, true),
  };
}
