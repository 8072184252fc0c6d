import type { RequestListener, Server } from 'node:http';
import { epochSeconds } from '../../../shared/time/timestamps.ts';

/** Write units a second that one DynamoDB partition accepts. A unit is one started kilobyte. */
const WRITE_UNITS = 1000;

/** Takes the units for a write of `bytes` to a partition key. False: the write is throttled. */
export type PartitionLimit = (partition: string, bytes: number) => boolean;

/** Counts each partition key's write units in windows of one second. */
export function partitionLimit(now: () => number): PartitionLimit {
  const used = new Map<string, number>();
  let second = 0;
  return (partition, bytes) => {
    const current = epochSeconds(now());
    if (current !== second) used.clear();
    second = current;
    const before = used.get(partition) ?? 0;
    used.set(partition, before + Math.ceil(bytes / 1024));
    return before < WRITE_UNITS;
  };
}

const throttled = JSON.stringify({
  __type: 'com.amazonaws.dynamodb.v20120810#ThrottlingException',
  message: 'The partition has exceeded its write throughput.',
});

/** Makes a dynalite server throttle writes by their `pk`. The request's size stands in for the item's. */
export function throttleWrites(server: Server, admits: PartitionLimit): void {
  const [serve] = server.listeners('request') as [RequestListener];
  server.off('request', serve).on('request', (request, response) => {
    if (!/\.(Put|Update|Delete)Item$/.test(String(request.headers['x-amz-target']))) return serve(request, response);
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.once('end', () => {
      const body = Buffer.concat(chunks);
      const partition = /"pk":\{"S":"((?:[^"\\]|\\.)*)"/.exec(body.toString())?.[1];
      if (partition !== undefined && !admits(partition, body.length)) {
        response.writeHead(400, { 'content-type': 'application/x-amz-json-1.0' }).end(throttled);
        return;
      }
      // dynalite reads the body from these two events.
      serve(request, response);
      request.emit('data', body);
      request.emit('end');
    });
  });
}
