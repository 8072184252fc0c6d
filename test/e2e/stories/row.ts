/** What a kind of line supplies, so that the stories can be played on it. */
import type { TestContext } from 'vitest';
import type { Files } from '../../support/tools/git/repository.ts';

/** What a commit asks of the target. */
export interface Release {
  readonly version: string;
  /** The line writes the version to the target, and then fails. */
  readonly fails?: true;
}

/** A line without its id, and what else the commit needs for it. */
interface Declaration {
  readonly line: object;
  /** Lines that it depends on. */
  readonly needs?: readonly object[];
  readonly providers?: object;
  readonly files?: Files;
}

/** A copy of the app, as the target holds it. */
export interface Live {
  /** Changes if the copy is deleted and created again, where the target can tell. */
  readonly id: string;
  readonly version: string;
}

/** One app in a real or simulated system. Every scope and line names the same app. */
export interface Target {
  /** What each environment of the policy must allow. */
  readonly policy?: object;
  readonly variables?: Readonly<Record<string, string>>;
  readonly flags?: readonly string[];
  declare(release: Release): Declaration;
  /** The oracle. It asks the target, and never Lockkeeper. */
  read(): Promise<readonly Live[]>;
  /** Changes the version without Lockkeeper. */
  tamper(version: string): Promise<unknown>;
  /** Does what the printed instructions of a manual step say. Returns whether `confirm` is needed too. */
  attend?(printed: string): boolean;
}

export interface Place {
  /** The repository. */
  readonly checkout: string;
  /** An empty folder outside it. */
  readonly outside: string;
  readonly afterTest: TestContext['onTestFinished'];
}

/** The stories, and what each needs to know about a kind. */
export interface Parts {
  readonly revert: 'plays';
  /** The command that overwrites an outside change of the line `app`. */
  readonly repair: { readonly command: readonly string[] };
  /** What it takes for the line to go back. A line that replaces its app needs `--include`. */
  readonly rollback: { readonly needs: 'nothing' | 'on_rollback' | '--include' };
  readonly checks: 'plays';
  readonly abandon: 'plays';
  readonly correct: 'plays';
  readonly rename: 'plays';
  readonly move: 'plays';
  /** What happens to a second scope that declares the same app. */
  readonly share: { readonly secondScope: 'shares' | 'is refused' };
  readonly regress: 'plays';
  /** Whether the removal reads the files of the last release from its commit. */
  readonly squash: { readonly needsCommit: boolean };
}

export type StoryName = keyof Parts;

export interface Row {
  readonly name: string;
  readonly needs: 'nothing' | 'terraform' | 'pulumi' | 'a cluster';
  /** What a release that `fails` prints, so that no other failure passes for it. */
  readonly failure: string;
  /** `cannot` is for what the kind's nature rules out, never for a fault. */
  readonly stories: { readonly [Name in StoryName]: Parts[Name] | { readonly cannot: string } };
  open(place: Place): Promise<Target>;
}

/** Undefined if the row cannot play the story. */
export function partOf<Name extends StoryName>({ stories }: Row, name: Name): Parts[Name] | undefined {
  const part: Parts[StoryName] | { readonly cannot: string } = stories[name];
  return typeof part === 'object' && 'cannot' in part ? undefined : (part as Parts[Name]);
}
