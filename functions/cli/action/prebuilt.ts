/** Entry point of the prebuilt Action. The build writes it beside the CLI's bundle, whose chunks, tool job and plugin kit it shares. */
import { guardStream } from '../output/standard-streams.ts';
import { resolveChunksIn } from '../resolve-chunks.ts';

resolveChunksIn(new URL('.', import.meta.url).href);
const stdout = guardStream(process.stdout, 'stdout');
const exit = await (await import('./main.ts')).main(stdout);
await stdout.flush();
// A plugin may have left a connection or a timer open.
process.exit(exit);
