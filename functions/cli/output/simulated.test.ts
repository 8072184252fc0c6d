import { expect, test } from 'vitest';
import { markSimulated } from './simulated.ts';

test.each([
  [['command npm run migrate (it was run)'], true],
  [[], false],
])('a simulated run that leaves %j says that it did not happen: %s', (notUndone, says) => {
  const { text } = markSimulated({ exit: 1, document: {}, report: { notUndone } as never, text: () => '' });
  expect(text({} as never).includes('really happened')).toBe(says);
});
