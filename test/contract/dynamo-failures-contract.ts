import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { absent, always, ResponseLost } from '../../shared/ports/table.ts';
import type { Loss } from './losing-proxy.ts';
import type { ProxiedTable } from './table-at.ts';

/** How the DynamoDB adapter handles failed requests. Each test has its own proxy, so a planned loss never reaches the next test. */
export function dynamoFailuresContract(name: string, start: () => Promise<ProxiedTable>): void {
  describe(`a request to DynamoDB on ${name} that goes wrong`, () => {
    let under: ProxiedTable;
    const key = (sk: string) => ({ pk: 'P', sk });

    beforeAll(async () => {
      under = await start();
    });
    afterAll(() => under?.stop());

    test.each<[Loss, boolean]>([
      ['answer lost', true],
      ['performed, answered 500', true],
      ['hung up', false],
      ['answered 500', false],
    ])('a write is not resent after a lost response: %s', async (loss, effect) => {
      const { table, proxy } = await under.connect();
      proxy.next(loss);
      await expect(table.write(key(loss), { put: {} }, absent)).rejects.toBeInstanceOf(ResponseLost);
      expect(await under.table.get(key(loss))).toEqual(effect ? key(loss) : undefined);
    });

    test('a write without a response times out', async () => {
      const { table, proxy } = await under.connect(50);
      proxy.next('never answered');
      await expect(table.write(key('slow'), { put: {} }, absent)).rejects.toBeInstanceOf(ResponseLost);
    });

    test('a read is sent again', async () => {
      await under.table.write(key('read'), { put: { n: 1 } }, always);
      const { table, proxy } = await under.connect();
      proxy.next('hung up');
      proxy.next('answered 500');
      expect(await table.get(key('read'))).toEqual({ ...key('read'), n: 1 });
    });

    test('a rejected or unsent write is not reported as a lost response', async () => {
      const tooLarge = under.table.write(key('large'), { put: { filling: 'x'.repeat(450_000) } }, always);
      await expect(tooLarge).rejects.toMatchObject({
        code: 'STORE_UNREACHABLE',
        message: expect.stringMatching(/P \/ large.*ValidationException/),
      });

      const closed = await under.connect();
      await closed.proxy.stop();
      await expect(closed.table.write(key('unsent'), { put: {} }, always)).rejects.toMatchObject({
        code: 'STORE_UNREACHABLE',
      });
      await expect(closed.table.get(key('unsent'))).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
    });
  });
}
