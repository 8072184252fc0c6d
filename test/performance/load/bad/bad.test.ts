import { expect, test } from 'vitest';
import { sendAll, sendOne } from './bad.ts';
import { canaryIn, stackSecrets } from './canaries.ts';

test('bad input at every entry point gets a clear error and leaves consistent state', async () => {
  const wrong: string[] = [];
  const followed = new Set<string>();
  let count = 0;
  await sendAll(0.08, ({ id, answer, wrong: why }) => {
    count += 1;
    if (why) wrong.push(`${id}: ${why}`);
    if (id.startsWith('accepted ')) followed.add(answer.replace(/^\w+: /, ''));
  });
  expect(wrong).toEqual([]);
  expect(count).toBeGreaterThan(500);
  expect([...followed]).toEqual(
    expect.arrayContaining(['complete', 'superseded', 'rejected', 'nothing is to be done, says the log']),
  );
});

test('canary secrets are detected in every encoding (I1)', () => {
  const secret = Object.values(stackSecrets)[0] as string;
  for (const output of [
    secret,
    { said: secret },
    new Set([secret]),
    encodeURIComponent(secret),
    Buffer.from(secret).toString('base64'),
  ]) {
    expect(canaryIn({ output })).toMatch(/^I1: /);
  }
  expect(canaryIn({ output: 'env://DATABASE_URL' })).toBeUndefined();
});

test('an input id always generates the same input', async () => {
  expect(await sendOne('plan/7')).toEqual(await sendOne('plan/7'));
  expect(await sendOne('accepted webhook/3')).toEqual(await sendOne('accepted webhook/3'));
  await expect(sendOne('window/7')).rejects.toThrow(/The entry points are webhook, slack/);
});
