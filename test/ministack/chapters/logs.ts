import { leaksIn } from '../../../functions/demo/actions/leaks.ts';
import type { Chapter } from '../../../functions/demo/context/chapter.ts';
import { check } from '../../../functions/demo/context/chapter.ts';
import { canaries } from '../../../functions/demo/harness/harness.ts';
import { runEndedLine, sweptLine } from '../../../infra/constructs/alarms.ts';

/** Checks the functions' logs and passes them to the final secret search. */
export const logs = (read: () => Promise<readonly string[]>): Chapter => ({
  name: 'logs',
  title: 'Function logs reach CloudWatch without secrets',
  after: [],
  async run(context, page) {
    const lines = await read();
    check(
      lines.some((line) => line.includes('"level"')),
      'the functions’ log lines are in their log groups',
      lines.length,
    );
    const counted = (message: string, field: string) =>
      lines.filter((line) => line.includes(`"message":"${message}"`) && line.includes(`"${field}":`));
    check(
      counted(runEndedLine, 'status').length > 0 && counted(sweptLine, 'oldestQuestionSeconds').length > 0,
      'the logs contain the lines that alarms count',
    );
    check(
      leaksIn(context, { 'a planted line': [canaries.NEON_API_KEY] }).length > 0,
      'the search detects a planted secret',
    );
    check(leaksIn(context, { logs: lines }).length === 0, 'the logs contain no secret');
    for (const line of lines) context.log.note(line);
    page.step(
      'The test reads every log group',
      `The ${lines.length} lines include those that alarms count, and contain no secret`,
    );
  },
});
