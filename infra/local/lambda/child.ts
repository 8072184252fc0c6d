/** Program of an isolated function's process. The first message loads the handler; each later one is an invocation. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';
import { advanceClock, offsetMs } from '../process/clock.ts';
import { contextOf } from './context.ts';
import type { ChildRequest, ChildResponse } from './isolated.ts';
import type { LambdaHandler } from './runner.ts';

let handler: LambdaHandler;

process.on('message', (request: ChildRequest) => {
  void run(request).then((answer) => process.send?.(answer));
});
process.on('disconnect', () => process.exit());

async function run(request: ChildRequest): Promise<ChildResponse> {
  try {
    if ('module' in request) {
      ({ handler } = (await import(
        isAbsolute(request.module) ? pathToFileURL(request.module).href : request.module
      )) as { handler: LambdaHandler });
      return { answer: null };
    }
    advanceClock(request.clockOffsetMs - offsetMs());
    process.env['_X_AMZN_TRACE_ID'] = request.facts.traceHeader ?? '';
    return { answer: (await handler(request.event as never, contextOf(request.facts) as never)) ?? null };
  } catch (thrown) {
    const { name, message, stack } = thrown instanceof Error ? thrown : new Error(String(thrown));
    return { error: { name, message, ...(stack === undefined ? {} : { stack }) } };
  }
}
