/** Follows each kind of suggestion that the scenarios print. A scenario is replayed up to the message, because following changes its state. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { codes } from '../../../shared/errors/codes.ts';
import { type ClockedCloud, openCloud } from '../../support/harness/cloud.ts';
import { isDrawn } from '../../support/search-size.ts';
import { createFixture, type ScenarioFixture } from '../fixture.ts';
import type { Scenario } from '../options.ts';
import { playStep } from '../play.ts';
import { scenarioFiles, scenarioIn } from '../run-files.ts';
import { canFollow, follow, noRemedy } from './follow.ts';
import { type Message, watchMessages } from './messages.ts';
import type { Suggestion } from './suggestions.ts';

let cloud: ClockedCloud;
beforeAll(async () => {
  cloud = await openCloud('direct');
});
afterAll(() => cloud.stop());

interface Printed {
  readonly fixture: ScenarioFixture;
  readonly message: Message;
  readonly suggestion: Suggestion;
}

/** Plays a scenario, and yields each suggestion before the next step. */
async function* printedBy(scenario: Scenario): AsyncGenerator<Printed> {
  const fixture = createFixture(cloud, scenario);
  const messages = watchMessages(fixture);
  for (const step of scenario.steps) {
    const shown = messages((await playStep(fixture, step)).seen.outcome);
    if (step.except?.advice || step.unheard || step.undelivered) continue;
    for (const message of shown)
      for (const suggestion of message.suggestions.filter(canFollow)) yield { fixture, message, suggestion };
  }
}

/** Suggestions of one kind differ only in names, and in the channel that shows the same command. */
function kindOf({ fixture, message: { run, pull }, suggestion: { command, argv, name, sentence } }: Printed): string {
  const report = run && fixture.house.report(run.id);
  const problems = new Set(
    [report?.problem, ...(report?.lines ?? []).map(({ problem }) => problem)].flatMap((problem) => problem?.code ?? []),
  );
  const where = command.startsWith('/') ? `comment on ${pull?.open ? 'open' : 'closed'}` : fixture.scenario.host;
  const flags = argv.filter((word) => /^--(?!env|pr|branch|installation)/.test(word));
  if (noRemedy.includes(name)) return JSON.stringify([where, name, flags, run === undefined]);
  // Without a run, only the sentence tells the situations apart.
  return JSON.stringify([
    where,
    name,
    flags,
    run ? [run.kind, report?.status, run.settings.gated, [...problems].sort()] : sentence,
  ]);
}

const followed = new Set<string>();
const folder = join(import.meta.dirname, '..');

/** Playing all scenarios takes minutes. Selects each that is the first to name a code, a status or a command. A run before a merge plays half of those. */
function selectFiles(): string[] {
  if (process.env['LOCKKEEPER_ADVICE'] === 'all') return scenarioFiles();
  const names = new RegExp(
    `\\b(${Object.keys(codes).join('|')})\\b|(status|command): [a-z-]+|lockkeeper ((run|resource|env|state|drift) )?[a-z-]+|\\borphan\\b`,
    'g',
  );
  const named = new Set<string>();
  const first = scenarioFiles().filter((file) => {
    const [text, before] = [readFileSync(join(folder, file), 'utf8'), named.size];
    for (const [name] of text.matchAll(names)) named.add(`${text.includes('host: machine')} ${name}`);
    return named.size > before || file.startsWith('advice');
  });
  return first.filter((file, at) => file.startsWith('advice') || isDrawn(at, 2));
}

it.each(selectFiles())('the advice in %s makes progress without loss', async (file) => {
  const scenario = scenarioIn(file);
  const wanted: string[] = [];
  for await (const printed of printedBy(scenario)) {
    const kind = kindOf(printed);
    if (!followed.has(kind)) wanted.push(kind);
    followed.add(kind);
  }
  const faults: string[] = [];
  for (const kind of wanted) {
    for await (const printed of printedBy(scenario)) {
      if (kindOf(printed) !== kind) continue;
      faults.push(
        ...(await follow(printed.fixture, printed.message, printed.suggestion)).map(
          (fault) => `${fault} [${printed.suggestion.sentence}]`,
        ),
      );
      break;
    }
  }
  expect(faults, faults.join('\n')).toEqual([]);
});
