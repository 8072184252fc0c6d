import type { Observation } from '../compare.ts';
import { changedFacts, type Facts, type Normalize, stateFacts } from '../facts.ts';
import { normalizer } from '../normalize.ts';
import { shapeOf } from '../shape.ts';
import type { RecordedStep, Recording } from './recorder.ts';

/** Reduces a recording to what must not change. */
export function observe({ targets, steps, error, source, commits }: Recording): Observation[] {
  const normalize = normalizer(source, commits);
  const states = new Map<string, Facts>();
  function changesOf(changed: Readonly<Record<string, unknown>>): Facts {
    const changes = {};
    for (const [name, state] of Object.entries(changed)) {
      const facts = stateFacts(name, state, normalize);
      Object.assign(changes, changedFacts(states.get(name) ?? {}, facts));
      states.set(name, facts);
    }
    return changes;
  }
  // The seed belongs to the simulator, which may gain providers and fields.
  changesOf(targets);
  const observations = steps.map((step, index): Observation => {
    const checks = Object.fromEntries(step.checks.map(({ name, sha, result }) => [`${name} ${sha}`, result]));
    const reports = step.runs.flatMap(({ report }) => report ?? []);
    return {
      step: String(index + 1),
      exact: { ...resultFacts(step, normalize), ...changesOf({ ...step.targets, checks }) },
      extensible: shapeOf({ json: step.json, reports, events: step.events.map(withName) }, normalize),
    };
  });
  const failed = { step: String(steps.length + 1), exact: { unplayable: String(error) }, extensible: {} };
  return error === undefined ? observations : [...observations, failed];
}

function withName(event: unknown): object {
  const { announced, ...detail } = event as { announced: string };
  return { event: announced, detail };
}

function resultFacts({ exit, http, runs, writes, jobs, commands, wrong }: RecordedStep, normalize: Normalize): Facts {
  // Independent lines may run in any order.
  const sorted = (texts: readonly string[]): string => JSON.stringify(texts.map(normalize).sort());
  return {
    exit: String(exit),
    http: String(http),
    runs: sorted(runs.map(({ name, status }) => `${name}: ${status}`)),
    writes: sorted(writes),
    jobs: sorted(jobs),
    commands: sorted(commands),
    harness: sorted(wrong),
  };
}
