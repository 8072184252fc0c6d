/** Follows the suggestions that a scenario prints. It is replayed up to each message, because following changes its state. */
import type { ClockedCloud } from '../../support/harness/cloud.ts';
import { createFixture, type ScenarioFixture } from '../fixture.ts';
import type { Scenario } from '../options.ts';
import { playStep } from '../play.ts';
import { canFollow, follow, noRemedy } from './follow.ts';
import { type Message, watchMessages } from './messages.ts';
import type { Suggestion } from './suggestions.ts';

export interface Printed {
  readonly fixture: ScenarioFixture;
  readonly message: Message;
  readonly suggestion: Suggestion;
  /** The scenario ends with this message. */
  readonly isLast: boolean;
}

/** Plays a scenario, and yields each suggestion before the next step. */
async function* printedBy(cloud: ClockedCloud, scenario: Scenario): AsyncGenerator<Printed> {
  const fixture = createFixture(cloud, scenario);
  const messages = watchMessages(fixture);
  for (const step of scenario.steps) {
    const shown = messages((await playStep(fixture, step)).seen);
    if (step.except?.advice || step.unheard || step.undelivered) continue;
    for (const message of shown)
      for (const suggestion of message.suggestions.filter((one) => canFollow(fixture, one)))
        yield { fixture, message, suggestion, isLast: step === scenario.steps.at(-1) };
  }
}

/** Suggestions of one kind differ only in names, and in the channel that shows the same command. */
export function kindOf({ fixture, message: { run, pull }, suggestion }: Printed): string {
  const { command, argv, name, sentence, control } = suggestion;
  const report = run && fixture.house.report(run.id);
  const problems = new Set(
    [report?.problem, ...(report?.lines ?? []).map(({ problem }) => problem)].flatMap((problem) => problem?.code ?? []),
  );
  const comment = command.startsWith('/') ? `comment on ${pull?.open ? 'open' : 'closed'}` : undefined;
  const where = control?.place ?? comment ?? fixture.scenario.host;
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

/**
 * @param keyOf suggestions with the same key are followed once.
 * @param followed the keys that earlier scenarios had. This one's are added.
 * @returns what went wrong.
 */
export async function followScenario(
  cloud: ClockedCloud,
  scenario: Scenario,
  keyOf: (printed: Printed) => string,
  followed: Set<string>,
): Promise<string[]> {
  const wanted: string[] = [];
  for await (const printed of printedBy(cloud, scenario)) {
    const key = keyOf(printed);
    if (!followed.has(key)) wanted.push(key);
    followed.add(key);
  }
  const faults: string[] = [];
  for (const key of wanted) {
    for await (const printed of printedBy(cloud, scenario)) {
      if (keyOf(printed) !== key) continue;
      const { fixture, message, suggestion } = printed;
      const wrong = await follow(fixture, message, suggestion);
      faults.push(...wrong.map((fault) => `${fault} [${message.channel}: ${suggestion.sentence}]`));
      break;
    }
  }
  return faults;
}
