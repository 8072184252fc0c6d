import { mark, writesSince } from './actions/pull-requests.ts';
import { type Chapter, type Page, takeCheckCount } from './context/chapter.ts';
import { type DemoContext, untilIdle } from './context/context.ts';
import { checkFinalState } from './final-checks.ts';
import { prices } from './output/prices.ts';
import type { Printer } from './output/printer.ts';
import { between, dollarsOf, type Meter, sum } from './output/requests.ts';
import type { ChapterResult, DemoResult, RunSummary, Step } from './output/result.ts';

/** Runs the chapters in order until one fails, then checks the final state. */
export async function play(context: DemoContext, chapters: readonly Chapter[], printer: Printer): Promise<DemoResult> {
  const started = performance.now();
  const results: ChapterResult[] = [];
  const skipped: DemoResult['untold'][number][] = [];
  let checks = 0;
  for (const [at, chapter] of chapters.entries()) {
    printer.chapter(at + 1, chapters.length, chapter.title, chapter.section);
    const why = await chapter.needs?.();
    if (why !== undefined) {
      skipped.push({ name: chapter.name, title: chapter.title, why });
      printer.skipped(why);
      continue;
    }
    const result = await runChapter(context, chapter, printer);
    results.push(result);
    checks += takeCheckCount();
    if (!result.ok) break;
  }
  const failed = results.find((result) => !result.ok);
  const end = failed
    ? { proven: [], problem: `chapter “${failed.title}” (${failed.name}): ${failed.problem}` }
    : await ending(context);
  const aws = sum(results.map((result) => result.aws));
  return {
    format: 1,
    ok: end.problem === undefined,
    ...end,
    chapters: results,
    untold: skipped,
    total: {
      checks: checks + takeCheckCount(),
      providerWrites: results.reduce((count, result) => count + result.providerWrites, 0),
      aws,
      seconds: secondsSince(started),
    },
    cost: { dollars: dollarsOf(aws), prices },
  };
}

async function runChapter(context: DemoContext, chapter: Chapter, printer: Printer): Promise<ChapterResult> {
  const { name, title } = chapter;
  const started = performance.now();
  const [since, before] = [mark(context), await reading(context)];
  const steps: Step[] = [];
  const runs = new Map<string, RunSummary>();
  const page: Page = {
    step(outside, lockkeeper) {
      steps.push({ outside, lockkeeper });
      printer.step(outside, lockkeeper);
    },
    summary: printer.summary,
    show: printer.show,
    run({ id, kind = 'apply', outcome, phase }, note) {
      runs.set(id, { id, kind, status: outcome ?? phase, ...(note === undefined ? {} : { note }) });
    },
  };
  let problem: string | undefined;
  try {
    await chapter.run(context, page);
    await untilIdle(context);
  } catch (error) {
    context.log.note(`chapter ${name} failed`, error);
    problem = error instanceof Error ? error.message : String(error);
  }
  return {
    name,
    title,
    ok: problem === undefined,
    ...(problem === undefined ? {} : { problem }),
    steps,
    runs: [...runs.values()],
    providerWrites: writesSince(context, since).length,
    log: [since, mark(context)],
    aws: between(before, await reading(context)),
    seconds: secondsSince(started),
  };
}

async function ending(context: DemoContext): Promise<{ proven: string[]; problem?: string }> {
  try {
    return { proven: await checkFinalState(context) };
  } catch (error) {
    context.log.note('a final check failed', error);
    return { proven: [], problem: `final checks: ${error instanceof Error ? error.message : String(error)}` };
  }
}

async function reading({ harness: { emulator }, journal }: DemoContext): Promise<Meter> {
  const counts = await emulator.counts();
  const invocations = journal.invocations();
  const webhooks = invocations.filter(({ entry }) =>
    ['github-webhook', 'slack-interaction', 'cli-api'].includes(entry),
  );
  return { counts, invocations: invocations.length, webhooks: webhooks.length, transitions: emulator.transitions() };
}

const secondsSince = (started: number): number => Math.round((performance.now() - started) / 100) / 10;
