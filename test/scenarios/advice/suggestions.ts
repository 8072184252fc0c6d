/** Finds the commands and controls that a text suggests, as a reader would. */
import { named } from '../../../events/command-spelling.ts';
import { parseCommandLine } from '../../../functions/cli/command-line.ts';
import type { Invocation } from '../../../functions/cli/model/input.ts';
import { runResult } from '../../../functions/cli/output/run-result.ts';
import type { HintFlags } from '../../../functions/queries/reader.ts';
import type { RunReport } from '../../../shared/model/run/report.ts';

export interface Suggestion {
  /** `lockkeeper …`, `/lockkeeper …` for a comment, or a control's label and place. */
  readonly command: string;
  /** The words after the program's name, as a POSIX shell splits them. */
  readonly argv: readonly string[];
  /** The command's name, such as `prune` for `resource prune`. */
  readonly name: string;
  readonly control?: Control;
  /** The environment to choose, if the command goes into the CI host's form. */
  readonly form?: string | undefined;
  /** The sentence that suggests it, without its commands. */
  readonly sentence: string;
  /** The reader has to do or wait for something first. */
  readonly conditional: boolean;
  /** The sentence, or its note, says that resources are deleted or replaced. */
  readonly announcesLoss: boolean;
}

export interface Control {
  readonly place: 'check' | 'Slack' | 'console' | 'dashboard';
  readonly label: string;
}

/** The command that does the same, by label. */
const commandsByLabel: Readonly<Record<string, string>> = {
  Approve: 'approve',
  Reject: 'reject',
  Reconcile: 'reconcile',
  Hold: 'hold',
  'Lift hold': 'unhold',
  'Roll back': 'rollback',
  'Undo rollback': 'rollback',
  Hotfix: 'hotfix',
  Apply: 'apply',
  Repair: 'reconcile',
  again: 'retry',
};

const buttonPattern = /[Pp]ress ([A-Z][A-Za-z ]*?) (?:on the|in the|in) (check|Slack|console)/g;
const checkboxPattern =
  /[Ss]elect (?:(its) checkbox in the dashboard|the dashboard checkbox (again)|(Apply|Repair) on the dashboard)/g;

const controlsIn = (sentence: string): Control[] => [
  ...[...sentence.matchAll(buttonPattern)].flatMap(([, labels = '', place]) =>
    labels.split(' or ').map((label) => ({ place: place as Control['place'], label })),
  ),
  ...[...sentence.matchAll(checkboxPattern)].map(([, its, again, label]) => ({
    place: 'dashboard' as const,
    label: its ? 'Approve' : (again ?? label ?? ''),
  })),
];

const formNamedIn = (sentence: string): string | undefined => /into the form for ([\w-]+)/.exec(sentence)?.[1];

const condition = /\b(then|after|when|once|if|otherwise|before you)\b/i;
const loss = /\b(remov|delet|replac|revok|destroy|new value)/i;

/** A command in backticks, or one that ends a terminal row, alone or after a label. */
const commandPattern = /`(\/?lockkeeper [a-z-][^`\n]*)`|(?<=^ +|: | {2})(lockkeeper [a-z][^`\n]*)$/gm;

/** The commands in plain text, and then its controls. Convert Markdown with {@link asRead} first. */
export function suggestionsIn(text: string): Suggestion[] {
  const commands: string[] = [];
  const prose = text.replaceAll(commandPattern, (_, quoted?: string, row?: string) => {
    commands.push(quoted ?? row ?? '');
    return quoted === undefined ? '␚.' : '␚';
  });
  // Only the terminal indents, to continue a sentence.
  const sentences = prose.replaceAll(/\n +(?!- )/g, ' ').split(/(?<=[.!?])\s+|\n/);
  const around = sentences.flatMap((sentence) =>
    [...sentence.matchAll(/␚/g)].map(() => sentence.replaceAll('␚', '…').trim()),
  );
  const places = sentences.flatMap((sentence, at) => [...sentence.matchAll(/␚/g)].map(() => at));
  const typed = commands.map((command, at) => ({
    command,
    argv: wordsOf(command).slice(1),
    name: named(command.replace(/^\S+ /, '')).split(' ')[0] ?? '',
    form: formNamedIn(around[at] ?? ''),
    ...read(around[at] ?? '', sentences[(places[at] ?? 0) + 1]),
  }));
  const controls = sentences.flatMap((sentence) =>
    controlsIn(sentence).map((control) => ({
      command: `${control.label} (${control.place})`,
      argv: [],
      name: commandsByLabel[control.label] ?? control.label,
      control,
      ...read(sentence.replaceAll('␚', '…').trim()),
    })),
  );
  return [...typed, ...controls];
}

const read = (sentence: string, next = '') => ({
  sentence,
  conditional: condition.test(sentence),
  announcesLoss: loss.test(sentence) || /^(That|The rebuild) deletes/.test(next),
});

/** The commands that the CLI suggests for a report, in order and without repeats. */
export function suggestionsOf(report: RunReport, flags: Partial<HintFlags> = {}): Suggestion[] {
  const result = runResult(report, { sim: false, local: false, stateDir: '.lockkeeper', ...flags });
  const text = result.text({ paint: (_tone, words) => words, colour: false, width: Number.POSITIVE_INFINITY });
  const all = suggestionsIn(`${text}\n${result.problem?.hint ?? ''}`);
  return all.filter((one, at) => all.findIndex(({ command }) => command === one.command) === at);
}

const entities: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&' };

/** GitHub Markdown or Slack mrkdwn as it is displayed, without the plan author's instructions and the JSON for programs. */
export const asRead = (markup: string): string =>
  markup
    .replaceAll(/<pre>.*?<\/pre>|```json.*?```|<!--.*?-->/gs, '')
    .replaceAll(/<\/?code>/g, '`')
    .replaceAll(/&(?:#(\d+)|(lt|gt|amp));/g, (_, number?: string, name = '') =>
      number ? String.fromCodePoint(Number(number)) : (entities[name] ?? ''),
    );

const wordsOf = (command: string): string[] =>
  [...command.matchAll(/(?:'[^']*'|"[^"]*"|<[^<>]*>|\\.|\S)+/g)].map(([word]) =>
    word.replaceAll(/'([^']*)'|"([^"]*)"|\\(.)/g, (_, single, double, escaped) => single ?? double ?? escaped),
  );

/** Building the parser is slow, and most commands are printed many times. */
const parsed = new Map<string, Invocation | undefined>();

/** Parses with the CLI's parser. Undefined for a command that only prints help. @throws LockkeeperError USAGE */
export function invocationOf({ argv }: Pick<Suggestion, 'argv'>): Invocation | undefined {
  const key = JSON.stringify(argv);
  if (!parsed.has(key)) {
    const line = parseCommandLine(argv, 'advice');
    parsed.set(key, 'invocation' in line ? line.invocation : undefined);
  }
  return parsed.get(key);
}
