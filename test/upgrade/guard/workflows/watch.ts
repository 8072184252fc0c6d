import { readFileSync } from 'node:fs';
import { parseOutputs } from '../../../e2e/action/runner.ts';
import type { Action, Jobs, Project, Variables } from '../../../e2e/workflows/project.ts';
import type { Observation } from '../compare.ts';
import { changedFacts, type Facts, stateFacts } from '../facts.ts';
import { normalizer } from '../normalize.ts';
import { type Fields, shapeOf } from '../shape.ts';

export interface Watch {
  /** The project, with hooks that watch its jobs. */
  readonly project: Project;
  readonly observations: readonly Observation[];
  /** The commits that the story has made. */
  readonly commits: string[];
  /** Observes the jobs that have just ended, and what they did to the targets. */
  observe(step: string, jobs: Jobs): void;
}

interface ActionStep {
  readonly name: string;
  readonly exit: number;
  readonly outputs: Variables;
}

/** The other outputs are ids, addresses and JSON. */
const comparedOutputs = ['status', 'exit-code', 'error-code', 'has-changes'];

/** @param commands returns the names of the command lines that have run. */
export function watch(project: Project & { readonly action: Action }, commands: () => readonly string[]): Watch {
  const observations: Observation[] = [];
  const commits: string[] = [];
  const actionSteps: ActionStep[] = [];
  let job = '';
  let [targets, commandsSeen] = [targetFacts(), commands().length];

  function targetFacts(): Facts {
    // The simulator would end a build only when somebody next reads it.
    for (const { id, state } of project.sim.stateOf('vercel').projects.flatMap(({ deployments }) => deployments))
      if (state !== 'READY') project.sim.control.edit('vercel.finish', { id });
    const { source, neon, vercel } = project.sim.state();
    const normalize = normalizer(source, commits);
    return { ...stateFacts('neon', neon, normalize), ...stateFacts('vercel', vercel, normalize) };
  }

  function fieldsOf({ name, exit, outputs }: ActionStep): [string, Fields] {
    const { 'result-file': file, outputs: lines = '{}' } = outputs;
    const normalize = normalizer(project.sim.stateOf('source'), commits);
    const values = Object.entries(outputs).flatMap(([output, value]) =>
      value ? [[output, comparedOutputs.includes(output) ? value : '<set>']] : [],
    );
    const json = file ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
    const shown = { ...Object.fromEntries(values), outputs: shapeOf(JSON.parse(lines), normalize) };
    return [name, { exit: String(exit), outputs: shown, ...shapeOf({ json }, normalize) }];
  }

  const run: Action['run'] = async (cwd, environment) => {
    const ended = await project.action.run(cwd, environment);
    const outputs = parseOutputs(readFileSync(String(environment['GITHUB_OUTPUT']), 'utf8'));
    actionSteps.push({ name: `${job}.${environment['INPUT_COMMAND']}`, exit: ended.exit, outputs });
    return ended;
  };

  return {
    observations,
    commits,
    project: {
      ...project,
      action: { ...project.action, run },
      async beforeJob(name) {
        job = name;
        await project.beforeJob?.(name);
      },
    },
    observe(step, jobs) {
      const [before, ran] = [targets, commands().slice(commandsSeen)];
      [targets, commandsSeen] = [targetFacts(), commandsSeen + ran.length];
      observations.push({
        step,
        exact: {
          ...Object.fromEntries(Object.entries(jobs).map(([name, { exit }]) => [`${name}.exit`, String(exit)])),
          commands: JSON.stringify(ran),
          ...changedFacts(before, targets),
        },
        extensible: Object.fromEntries(actionSteps.splice(0).map(fieldsOf)),
      });
    },
  };
}
