/** A check in the demo failed. */
export class StoryFailed extends Error {
  override readonly name = 'StoryFailed';
}

/** @throws DemoFailed with the expectation and the actual value. */
export function check(holds: boolean, sentence: string, instead?: unknown): asserts holds {
  if (holds) return;
  throw new StoryFailed(instead === undefined ? sentence : `${sentence}; instead: ${typeof instead === 'string' ? instead : JSON.stringify(instead)}`);
}
