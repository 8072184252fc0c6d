import type pc from 'picocolors';
import type { Kind } from './prices.ts';
import type { Requests } from './requests.ts';
import type { DemoResult } from './result.ts';

type Paint = ReturnType<typeof pc.createColors>;

const columns: readonly { readonly head: string; readonly kinds: readonly Kind[] }[] = [
  { head: 'DDB w', kinds: ['tableWrite'] },
  { head: 'DDB r', kinds: ['tableRead'] },
  { head: 'S3', kinds: ['objectPut', 'objectGet'] },
  { head: 'SQS', kinds: ['queue'] },
  { head: 'Lambda', kinds: ['invocation'] },
  { head: 'other', kinds: ['secret', 'event', 'webhook', 'transition'] },
];

/** The first columns are left-aligned text; the rest are numbers. */
const words = 3;

/** Formats the runs, provider writes, AWS requests and duration of each chapter, and the total cost. */
export function summaryTable({ chapters, total, cost, proven }: DemoResult, paint: Paint): string[] {
  const head = ['', 'chapter', 'run outcomes', 'writes', ...columns.map((column) => column.head), 's'];
  const rows = chapters.map((chapter) => [
    chapter.ok ? '✓' : '✗',
    chapter.name,
    chapter.runs.map((run) => run.status).join(', ') || '–',
    String(chapter.providerWrites),
    ...cells(chapter.aws),
    chapter.seconds.toFixed(1),
  ]);
  const last = ['', 'total', '', String(total.providerWrites), ...cells(total.aws), total.seconds.toFixed(1)];
  const widths = head.map((_, at) => Math.max(...[head, ...rows, last].map((row) => (row[at] ?? '').length)));
  const text = (row: readonly string[]) =>
    row.map((cell, at) => (at < words ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0))).join(' ');
  const rule = paint.dim('─'.repeat(text(head).length));
  return [
    paint.dim(text(head)),
    rule,
    ...rows.map((row) => (row[0] === '✓' ? text(row) : paint.red(text(row)))),
    rule,
    paint.bold(text(last)),
    paint.dim('writes: writes to Neon, Vercel and Clerk. DDB w, DDB r: DynamoDB writes and reads. s: seconds.'),
    paint.dim('other: Secrets Manager, EventBridge and HTTP API requests, and Step Functions transitions.'),
    '',
    ...proven.map((sentence) => `${paint.green('✓')} ${sentence}`),
    ...(proven.length > 0 ? [''] : []),
    `${all(total.aws)} AWS requests and transitions cost $${cost.dollars.toFixed(6)} at list price (${cost.prices.region}, ${cost.prices.asOf}).`,
  ];
}

const cells = (requests: Requests): string[] =>
  columns.map(({ kinds }) => String(kinds.reduce((count, kind) => count + requests.byKind[kind], 0)));
const all = (requests: Requests): number => Object.values(requests.byKind).reduce((count, n) => count + n, 0);
