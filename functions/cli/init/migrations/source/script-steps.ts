/** What the scripts of package.json run. */
import { posix } from 'node:path';
import type { ProgramCall } from '../../../../../shared/adapters/definition/starter.ts';
import { type ProjectFolder, scriptsOf } from '../../repository/project-folders.ts';

/** The usual names of the script that applies migrations, best first. */
export const scriptNames = [
  'migrate:deploy',
  'db:migrate:deploy',
  'migrate',
  'db:migrate',
  'migrate:up',
  'migration:run',
];

const scriptCall = /^(.*?)\b(?:npm|pnpm|yarn|bun)(?: run)? ([\w:.-]+)(?: --(?= ))?( .*|)$/;
/** Runs on another machine, and may have flags of its own after the tool's. */
const remoteCall = /^(heroku|fly|flyctl|ssh|kubectl) /;
const applies = / (up|deploy|push|migrate(:latest)?)(?= |$)/g;
const otherAction =
  /(?<! -[\w-]+) (migrate:(?!latest)\w+|seed\S*|dev|down|redo|create|new|generate|studio|reset|diff|resolve|status)( |$)/;

/** A script's commands, with those of its hooks and of the scripts that it calls. Each script is expanded once. */
export function stepsOf(scripts: Readonly<Record<string, string>>, name: string): string[] {
  const left = new Map(Object.entries(scripts));
  function expand(script: string, args = ''): string[] {
    const text = [left.get(`pre${script}`), `${left.get(script)}${args}`, left.get(`post${script}`)].join('\n');
    left.delete(script);
    return (text.match(/(?=\S)(?:"[^"]*"|'[^']*'|[^&|;\n])+/g) ?? []).flatMap((step) => {
      const [, before = '', called = '', rest] = scriptCall.exec(step.trim()) ?? [];
      return left.has(called) ? expand(called, rest).map((inner) => before + inner) : step.trim();
    });
  }
  return expand(name);
}

const workspaceCall =
  /\b(turbo|nx|lerna) |\b(npm|pnpm|yarn|bun)\b.* (-[CFrw]|--(filter|prefix|cwd|dir|recursive)|(--)?workspaces?)\b/;

/** Whether a step hands over to another package of the repository. */
export const callsOtherPackage = ({ hasFile }: ProjectFolder, step: string): boolean =>
  workspaceCall.test(step) || (step.startsWith('cd ') && hasFile(posix.join(step.slice(3), 'package.json')));

/** The calls of a program outside tests and seeds. The one most likely to apply the migrations comes first. */
export function callsOf(folder: ProjectFolder, program: string): { script: string; call: string }[] {
  const scripts = scriptsOf(folder);
  const names = new Set([...scriptNames.filter((name) => name in scripts), ...Object.keys(scripts)]);
  const calls = [...names]
    .filter((name) => !/test|e2e|seed/.test(name))
    .flatMap((script) =>
      stepsOf(scripts, script)
        .filter((step) => !remoteCall.test(step))
        .flatMap((step) => new RegExp(`\\b${program}\\b.*`).exec(step)?.[0] ?? [])
        .map((call) => ({ script, call })),
    );
  return calls.sort((a, b) => rankOf(a.script, a.call) - rankOf(b.script, b.call));
}

function rankOf(script: string, call: string): number {
  if (otherAction.test(call)) return 2;
  return scriptNames.includes(script) || call.search(applies) >= 0 ? 0 : 1;
}

/** Names the flags with which scripts migrate and the line does not. A value could be a secret, so it shows none. */
export function droppedFlagNotes(folder: ProjectFolder, run: ProgramCall): string[] {
  if (run.by !== 'node') return [];
  const line = 'shell' in run ? run.shell(run.program) : run.args.join(' ');
  const spaced = (text: string): string => ` ${text.replace(/["']/g, '').replace(/[=/]/g, ' ').trim()} `;
  const program = /node_modules\/(?:\.bin\/)?([\w-]+)/.exec(line)?.[1] ?? run.program;
  const calls = callsOf(folder, program).filter(
    ({ script, call }) => rankOf(script, call) === 0 || (rankOf(script, call) === 1 && /^\S+ -/.test(call)),
  );
  return calls.flatMap(({ script, call }) => {
    const dropped = [...call.replace(applies, '').matchAll(/ (--\w[\w-]*|-\w)(?:[ =]?("[^"]*"|'[^']*'|[^-\s]\S*))?/g)]
      .filter(([, flag = '', value]) => !spaced(line).includes(spaced(posix.normalize(value ?? flag))))
      .map(([, flag]) => flag);
    const note = `Its line does not pass ${dropped.join(', ')} as the script ${script} does. Add what previews need.`;
    return dropped.length > 0 ? [note] : [];
  });
}
