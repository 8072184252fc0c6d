/** Cold-starts the webhook: loads the bundle at `argv[2]`, handles the event in the file `argv[3]` `argv[4]` times, and prints each status. */
import { readFileSync } from 'node:fs';

const { handler } = await import(process.argv[2]);
const event = JSON.parse(readFileSync(process.argv[3], 'utf8'));
// Keep the function's log out of the output, which is used to time the response.
const say = process.stdout.write.bind(process.stdout);
process.stdout.write = () => true;
for (let times = Number(process.argv[4] ?? 1); times > 0; times -= 1) {
  const { statusCode } = await handler(event, {});
  say(`${statusCode}\n`);
}
process.exit(0);
