import type { Run } from '../../shared/model/run/run.ts';
import { mark, writesSince } from './actions/pull-requests.ts';
import type { Chapter, Page } from './context/chapter.ts';
import { type DemoContext, untilIdle } from './context/context.ts';
import { checkFinalState } from './final-checks.ts';
import { prices } from './output/prices.ts';
import type { Printer } from './output/printer.ts';
import { between, dollarsOf, type Meter, sum } from './output/requests.ts';
import type { ChapterResult, DemoResult, Step } from './output/result.ts';

/** Runs the chapters in order until one fails, then checks the final state. */
export async function play(context: DemoContext, chapters: readonly Chapter[], printer: Printer): Promise<DemoResult> {
  const started = performance.now();
  const results: ChapterResult[] = [];
  const skipped: DemoResult['untold'][number][] = [];
  for (const [at, chapter] of chapters.entries()) {
    printer.chapter(at + 1, chapters.length, chapter.title);
    const why = await chapter.needs?.();
    if (why !== undefined) {
      skipped.push({ name: chapter.name, title: chapter.title, why });
      printer.skipped(why);
      continue;
    }
    const result = await runChapter(context, chapter, printer);
    results.push(result);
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
      providerWrites: results.reduce((count, result) => count + result.providerWrites, 0),
      aws,
      seconds: secondsSince(started),
    },
    cost: { dollars: dollarsOf(aws), prices },
  };
}

async function runChapter(
  context: DemoContext,
  { name, title, run: runSteps }: Chapter,
  printer: Printer,
): Promise<ChapterResult> {
  const started = performance.now();
  const [since, before] = [mark(context), await reading(context)];
  const steps: Step[] = [];
  const runs = new Map<string, { run: Run; note?: string }>();
  const page: Page = {
    step(outside, lockkeeper) {
      steps.push({ outside, lockkeeper });
      printer.step(outside, lockkeeper);
    },
    show: printer.show,
    run: (run, note) => void runs.set(run.id, note === undefined ? { run } : { run, note }),
  };
  let problem: string | undefined;
  try {
    await runSteps(context, page);
    await untilIdle(context);
  } catch (error) {
    context.log.note(`chapter ${name} failed`, error);
    problem = error instanceof Error ? error.message : String(error);
  }
  const summaries = [...runs.values()].map(({ run, note }) => ({
    id: run.id,
    kind: run.kind ?? 'apply',
    status: run.outcome ?? run.phase,
    ...(note === undefined ? {} : { note }),
  }));
  return {
    name,
    title,
    ok: problem === undefined,
    ...(problem === undefined ? {} : { problem }),
    steps,
    runs: summaries,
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

async function reading(context: DemoContext): Promise<Meter> {
  const counts = await context.harness.emulator.counts();
  const invocations = context.journal.invocations();
  return {
    counts,
    invocations: invocations.length,
    webhooks: invocations.filter(({ entry }) => ['github-webhook', 'slack-interaction', 'cli-api'].includes(entry))
      .length,
    transitions: context.harness.emulator.transitions(),
  };
}

const secondsSince = (started: number): number => Math.round((performance.now() - started) / 100) / 10;
