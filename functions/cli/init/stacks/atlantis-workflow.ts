import { isPlainMap } from '../../../../shared/json/json-value.ts';
import { credentialParts, isCredentialName } from '../../../../shared/redact/credentials.ts';

/** What an Atlantis workflow passes to the tool. Notes name steps and flags, never their values, which may be secrets. */
export interface Workflow {
  tool?: string;
  /** The program that it tells Terragrunt to run. */
  engine?: 'terraform' | 'tofu';
  readonly varFiles: string[];
  readonly variables: Record<string, string>;
  /** For each variable, how many of `varFiles` came before it. A later file overrides it. */
  readonly filesBefore: Map<string, number>;
  readonly backend: (string | Record<string, string>)[];
  readonly notes: string[];
}

/** Flags that Lockkeeper sets itself. */
const implied = new Set(['input', 'no-color', 'out', 'auto-approve', 'reconfigure', 'non-interactive']);

/** @param known the values of the variables that Atlantis sets for a project, such as `WORKSPACE`. */
export function convertWorkflow(
  stages: Readonly<Record<string, unknown>>,
  known: ReadonlyMap<string, string>,
): Workflow {
  const workflow: Workflow = { varFiles: [], variables: {}, filesBefore: new Map(), backend: [], notes: [] };
  for (const [stage, definition] of Object.entries(stages)) {
    const steps = isPlainMap(definition) ? definition['steps'] : undefined;
    if (!Array.isArray(steps) || !['plan', 'apply'].includes(stage)) workflow.notes.push(`the \`${stage}\` stage`);
    else for (const [index, step] of steps.entries()) convertStep(workflow, step, `${stage} step ${index + 1}`, known);
  }
  return workflow;
}

function convertStep(workflow: Workflow, step: unknown, where: string, known: ReadonlyMap<string, string>): void {
  const [kind = '', body] = isPlainMap(step) ? (Object.entries(step)[0] ?? []) : [String(step).split(/\s/)[0]];
  const settings = isPlainMap(body) ? body : { command: body };
  const [, tool, rest] =
    (kind === 'run' &&
      /^(terraform|tofu|terragrunt) (?:init|plan|apply)\b([^|;&<>`(\n]*)$/.exec(String(settings['command']).trim())) ||
    [];
  if (kind === 'env' && convertVariable(workflow, settings)) return;
  if (tool !== undefined) workflow.tool = tool;
  else if (!['init', 'plan', 'apply', 'show'].includes(kind)) {
    const advice = kind === 'env' ? ` ${settings['name']}: set it in \`stacks.env\` or \`stacks.secrets\`` : '';
    workflow.notes.push(`${where} (\`${kind}\`${advice})`);
    return;
  }
  // Atlantis joins the arguments and hands them to a shell.
  const line = (rest ?? [settings['extra_args']].flat().join(' ')).replace(
    /\$\{(\w+)\}|\$(\w+)/g,
    (all, a, b) => known.get(a ?? b) ?? all,
  );
  const words = (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const [, flag, inline] = /^--?([a-z-]+)(?:=(.*))?$/s.exec(word) ?? [];
    if (flag !== undefined)
      convertFlag(workflow, flag, inline ?? (words[0]?.startsWith('-') ? '' : words.shift()) ?? '', where);
    else if (!word.includes('PLANFILE')) workflow.notes.push(`an argument of ${where}`);
  }
}

/** False unless the variable needs no note. */
function convertVariable(workflow: Workflow, { name, value, command }: Readonly<Record<string, unknown>>): boolean {
  if (name !== 'TG_TF_PATH' && name !== 'TERRAGRUNT_TFPATH') return name === 'TF_IN_AUTOMATION';
  const engine = /\b(terraform|tofu)/.exec(String(value ?? command))?.[1];
  if (engine === 'terraform' || engine === 'tofu') workflow.engine = engine;
  return engine !== undefined;
}

function convertFlag(
  { varFiles, variables, filesBefore, backend, notes }: Workflow,
  flag: string,
  argument: string,
  where: string,
): void {
  if (implied.has(flag) || (flag === 'upgrade' && argument === 'false')) return;
  const [, name, value = ''] = /^([\w-]+)=(.*)$/s.exec(argument) ?? [];
  const file = argument.replace(/^\.\//, '');
  const isLiteral = argument !== '' && !/[$`\\]|^\//.test(argument) && !/^[[{]/.test(value);
  const isSecret = isCredentialName(name ?? '') || credentialParts(value).length > 0;
  const usable = isLiteral && !isSecret ? flag : undefined;
  if (usable === 'var-file') varFiles.push(file);
  else if (usable === 'var' && name !== undefined) {
    variables[name] = value;
    filesBefore.set(name, varFiles.length);
  } else if (usable === 'backend-config') backend.push(name === undefined ? file : { [name]: value });
  else notes.push(`\`-${flag}${name === undefined ? '' : ` ${name}`}\` of ${where}`);
}
