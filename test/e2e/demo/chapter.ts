import type { Page } from './page.ts';
import type { StoryWorld } from './world.ts';

export interface Chapter {
  readonly name: string;
  readonly title: string;
  /** Chapters that must run first. */
  readonly after: readonly string[];
  /** Returns a reason to skip the chapter on this machine, if there is one. */
  needs?(): Promise<string | undefined>;
  /** Runs the chapter and checks its result. @throws DemoFailed */
  tell(world: StoryWorld, page: Page): Promise<void>;
}
