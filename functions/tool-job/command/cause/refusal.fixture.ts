/** A script with the real driver, and a server that refuses every statement. */
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { type AddressInfo, createServer } from 'node:net';
import { onTestFinished } from 'vitest';

/** The value of a row, which PostgreSQL quotes in {@link badCast}'s error. */
export const rowValue = 'CANARY@row.example';
export const badCast = 'ALTER TABLE users ALTER COLUMN email TYPE integer USING email::integer';
export const badNotNull = 'ALTER TABLE users ALTER COLUMN bio SET NOT NULL';

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

export async function refusingServer(): Promise<string> {
  const fields = `SERROR\0C23502\0Mnull in the row of ${rowValue}\0DRow (${rowValue})\0tusers\0cbio\0n${rowValue}\0\0`;
  const server = createServer((socket) =>
    socket.on('error', socket.destroy).on('data', (data) => {
      if (data[0] === 'X'.charCodeAt(0)) return void socket.end();
      socket.write(Buffer.concat([data[0] === 0 ? message('R', '\0\0\0\0') : message('E', fields), message('Z', 'I')]));
    }),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `postgresql://app@127.0.0.1:${(server.address() as AddressInfo).port}/shop?sslmode=disable`;
}

export const files = {
  'db/0003_bio.sql': badNotNull,
  // Like drizzle-kit, it prints nothing.
  'migrate.cjs': `const client = new (require('${createRequire(import.meta.url).resolve('pg')}').Client)(process.env.URL);
client.connect().then(() => client.query(require('fs').readFileSync('db/0003_bio.sql', 'utf8'))).catch(() => process.exit(1));`,
};
export const cause = 'PostgreSQL refused db/0003_bio.sql: 23502, a NOT NULL column has null values';
export const postgres = {
  sqlstate: '23502',
  meaning: 'a NOT NULL column has null values',
  isCause: true,
  file: 'db/0003_bio.sql',
  table: 'users',
  column: 'bio',
};
