/** Reads the files that a commit's stacks and commands run, in the forms that a hold can refuse. */

import type { PlanLocation } from '../../engine/plan-file/plan-lines.ts';
import { codeFilesIn } from '../../engine/stacks/files/code-files.ts';
import { hasCode } from '../../errors/error.ts';
import type { ActiveLine } from '../../model/config/plan.ts';
import { lineTraitsOf } from '../../model/op/line-kind.ts';
import type { Run } from '../../model/run/run.ts';
import { opOf } from '../../runtime/line-call.ts';
import type { Ports } from '../../runtime/ports.ts';
import { type WordsOfLines, wordsIn } from './file-words.ts';
import { codeValues } from './refused-values.ts';

interface Code {
  /** One for all the files of each line. */
  readonly digests: readonly string[];
  readonly words: WordsOfLines;
}

/** Empty if the files cannot be read. Makes no request for lines that run none. */
export async function codeAt(
  ports: Ports,
  run: PlanLocation & Partial<Pick<Run, 'request'>>,
  commit: string | undefined,
  lines: readonly ActiveLine[],
  only?: 'committed',
): Promise<Code> {
  const running = lines.filter((line) => lineTraitsOf(opOf(ports, line)).runsFiles);
  const archive =
    commit === undefined || running.length === 0
      ? undefined
      : await ports.codeHost
          .archive(run.repository, commit, only, run.request?.options.worktree)
          .catch((error: unknown) => {
            if (!hasCode(error, 'SOURCE_TOO_LARGE', 'PROVIDER_NOT_FOUND', 'GIT_FAILED')) throw error;
          });
  if (!archive) return { digests: [], words: new Map() };
  const { digestOf, contentsOf } = codeFilesIn(ports, run, archive);
  const words = running.flatMap((line) => {
    const files = contentsOf(line);
    return files ? [[line.id, wordsIn(files)] as const] : [];
  });
  return { digests: running.map(digestOf).flatMap(codeValues), words: new Map(words) };
}
