import { mixed } from '../kit/ids.ts';
import type { Context, VercelProject, VercelVariable } from './state.ts';

export type VariableInput = Omit<VercelVariable, 'id' | 'visibility' | 'createdAt' | 'updatedAt'>;

export type Refusal = { readonly code: string; readonly message: string };

const environmentsOf = ({ target, customEnvironmentIds = [] }: VariableInput): string[] => [
  ...target,
  ...customEnvironmentIds,
];

/** Finds a variable with the same key and branch and an overlapping target. */
function findConflict(project: VercelProject, input: VariableInput): VercelVariable | undefined {
  return project.variables.find(
    (each) =>
      each.key === input.key &&
      each.gitBranch === input.gitBranch &&
      environmentsOf(each).some((one) => environmentsOf(input).includes(one)),
  );
}

/** Creates a variable. With `upsert`, overwrites a conflicting one that has the same targets. */
export function writeVariable(
  ctx: Context,
  project: VercelProject,
  input: VariableInput,
  upsert: boolean,
): VercelVariable | Refusal {
  const present = findConflict(project, input);
  if (present === undefined) return addVariable(ctx, project, input);
  const sameTargets =
    present.target.length === input.target.length && present.target.every((target) => input.target.includes(target));
  const message = `Another variable with the name ${input.key} exists for the target ${present.target.join(', ')}.`;
  if (!upsert || !sameTargets) return { code: 'ENV_CONFLICT', message };
  present.value = input.value;
  present.type = input.type;
  present.comment = input.comment ?? present.comment;
  present.updatedAt = ctx.moment();
  return present;
}

export function addVariable(ctx: Context, project: VercelProject, input: VariableInput): VercelVariable {
  const at = ctx.moment();
  const variable = { ...input, target: [...input.target], id: mixed(ctx.source, 16), createdAt: at, updatedAt: at };
  project.variables.push(variable);
  return variable;
}
