import { expect, it } from 'vitest';
import { outputsOf } from './outputs.ts';

it('refuses an empty name, as from an unset variable, before it asks AWS', async () => {
  await expect(outputsOf('', {})).rejects.toMatchObject({
    code: 'STACK_UNKNOWN',
    message: expect.stringContaining('is empty'),
  });
});
