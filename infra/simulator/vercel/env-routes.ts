import { takeOut } from '../kit/edit.ts';
import { type Json, numberOf, objectOf, ok, type SimRequest, type SimResponse, stringOf } from '../kit/message.ts';
import { paginationShape, variableShape, vercelError } from './shapes.ts';
import type { Context, VercelProject, VercelTarget, VercelVariable } from './state.ts';
import { type Refusal, type VariableInput, writeVariable } from './variables.ts';

const targets: readonly string[] = ['production', 'preview', 'development'];
const types: readonly string[] = ['encrypted', 'sensitive', 'plain', 'system'];
const unknownType = `\`type\` should be one of ${types.join(', ')}`;

export function listVariables(request: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  const { query } = request;
  const { settings } = ctx.state;
  const until = numberOf(query, 'until', Number.MAX_SAFE_INTEGER, 0, Number.MAX_SAFE_INTEGER);
  const branch = query.get('gitBranch');
  const target = query.get('target');
  const custom = query.get('customEnvironmentId');
  const hidden = project.variables.filter((each) => isHidden(ctx, each));
  const found = project.variables
    .filter((each) => !hidden.includes(each) && !(settings.listLagMs && each.createdAt + settings.listLagMs > ctx.now))
    .filter((each) => each.createdAt < until)
    .filter((each) => branch === null || each.gitBranch === undefined || each.gitBranch === branch)
    .filter((each) => target === null || each.target.some((one) => one === target))
    .filter((each) => custom === null || each.customEnvironmentIds?.includes(custom))
    .toSorted((a, b) => b.createdAt - a.createdAt);
  const page = found.slice(0, Math.min(settings.pageSize, numberOf(query, 'limit', 1000, 1, 1000)));
  const shown = query.get('decrypt') === 'true' && settings.decryptLists ? 'plain' : 'encrypted';
  const times = page.map(({ createdAt }) => createdAt);
  return ok({
    envs: page.map((each) => ({ ...variableShape(each, shown), securityIssues: [] })),
    ...(hidden.length > 0 ? { hiddenProductionEnvCount: hidden.length } : {}),
    pagination: paginationShape(times, found.length),
  });
}

export function getVariable(request: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  const found = find(request, project);
  if (found === undefined || isHidden(ctx, found)) return gone();
  const { value, ...rest } = variableShape(found, 'plain');
  return ok(found.type === 'sensitive' ? rest : { ...rest, value });
}

export function removeVariable(request: SimRequest, _ctx: Context, project: VercelProject): SimResponse {
  const found = find(request, project);
  if (found === undefined) return gone();
  takeOut(project.variables, found);
  return ok(variableShape(found, 'encrypted'));
}

export function changeVariable(request: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  const found = find(request, project);
  if (found === undefined) return gone();
  const given = objectOf(request.body);
  const value = stringOf(given, 'value');
  const type = stringOf(given, 'type') ?? found.type;
  if (given === undefined || !types.includes(type))
    return vercelError(400, 'bad_request', `Invalid request: ${unknownType}`);
  if (found.type === 'sensitive' && type !== 'sensitive')
    return vercelError(400, 'bad_request', 'A sensitive variable cannot be given another type.');
  const refused = type === 'sensitive' && found.type === type ? undefined : typeRejection(ctx, found.key, type);
  if (refused) return refused;
  found.value = value ?? found.value;
  found.type = type as VercelVariable['type'];
  found.updatedAt = ctx.moment();
  return ok(variableShape(found, 'encrypted'));
}

export function createVariables(request: SimRequest, ctx: Context, project: VercelProject): SimResponse {
  const many = Array.isArray(request.body);
  const wanted: unknown[] = many ? (request.body as unknown[]) : [request.body];
  const wishes = wanted.map(parseVariable);
  const wrong = wishes.find((input) => typeof input === 'string');
  if (wrong !== undefined) return vercelError(400, 'bad_request', `Invalid request: ${wrong}`);
  const [rejected] = (wishes as VariableInput[]).flatMap((input) => rejection(ctx, project, input) ?? []);
  if (rejected) return rejected;
  const created: Json[] = [];
  const failed: Json[] = [];
  for (const input of wishes as VariableInput[]) {
    const outcome = write(ctx, project, input, request.query.get('upsert') === 'true');
    if (wishes.length === 1 && 'code' in outcome && outcome.code === 'ENV_CONFLICT')
      return vercelError(403, 'ENV_ALREADY_EXISTS', outcome.message);
    const { key, target, gitBranch } = input;
    if ('id' in outcome) created.push(variableShape(outcome, 'encrypted'));
    else failed.push({ error: { ...outcome, key, envVarKey: key, target, gitBranch } });
  }
  const [first] = failed;
  if (!many && first !== undefined) return { status: 400, body: first };
  return { status: 201, body: { created: many ? created : created[0], failed } };
}

function write(ctx: Context, project: VercelProject, input: VariableInput, upsert: boolean): VercelVariable | Refusal {
  const refused = ctx.state.settings.refuseKeys.includes(input.key);
  if (refused) return { code: 'INVALID_ENV_KEY', message: `The name ${input.key} is not accepted.` };
  const isForced = ctx.state.settings.enforceSensitive && !isPublic(input.key);
  return writeVariable(ctx, project, isForced ? { ...input, type: 'sensitive' } : input, upsert);
}

/** Returns the parsed variable or an error message. */
function parseVariable(value: unknown): VariableInput | string {
  const given = objectOf(value);
  if (given === undefined) return 'should be object';
  const key = stringOf(given, 'key');
  const text = stringOf(given, 'value');
  const type = stringOf(given, 'type');
  const target = typeof given['target'] === 'string' ? [given['target']] : (given['target'] ?? []);
  const custom = [given['customEnvironmentIds'] ?? []].flat().map(String);
  const gitBranch = stringOf(given, 'gitBranch');
  if (key === undefined || !/^[A-Za-z_][A-Za-z0-9_]*$/.test(key))
    return '`key` should be a name of letters, digits and underscores';
  if (text === undefined) return '`value` should be string';
  if (type === undefined || !types.includes(type)) return unknownType;
  const isKnown = (each: unknown): boolean => targets.includes(String(each));
  if (!Array.isArray(target) || target.length + custom.length === 0 || !target.every(isKnown))
    return '`target` should be a list of production, preview, development';
  if (gitBranch !== undefined && !(target.length === 1 && target[0] === 'preview'))
    return '`gitBranch` needs the target preview alone';
  if (type === 'sensitive' && target.includes('development'))
    return 'a sensitive variable cannot have the target development';
  return {
    key,
    value: text,
    type: type as VercelVariable['type'],
    target: target as VercelTarget[],
    gitBranch,
    customEnvironmentIds: custom,
    comment: stringOf(given, 'comment'),
  };
}

const find = (request: SimRequest, project: VercelProject): VercelVariable | undefined =>
  project.variables.find((each) => each.id === request.params['variable']);

const gone = (): SimResponse => vercelError(404, 'not_found', 'The environment variable was not found.');

const isHidden = (ctx: Context, { target }: VercelVariable): boolean =>
  ctx.state.settings.hideProduction === true && target.includes('production');

const publicPrefixes =
  'NEXT_PUBLIC NUXT_PUBLIC EXPO_PUBLIC PUBLIC VUE_APP REACT_APP NG_APP GATSBY GRIDSOME STORYBOOK VITE REDWOOD_ENV'.split(
    ' ',
  );
const isPublic = (key: string): boolean => publicPrefixes.some((prefix) => key.toUpperCase().startsWith(`${prefix}_`));

function typeRejection({ state }: Context, key: string, type: string): SimResponse | undefined {
  if (isPublic(key))
    return type === 'sensitive'
      ? vercelError(400, 'bad_request', `${key} is public and cannot be sensitive.`)
      : undefined;
  const isRefused = state.settings.enforceSensitive === 'refuse' && type !== 'sensitive';
  return isRefused ? vercelError(400, 'bad_request', 'This team allows only sensitive variables.') : undefined;
}

/** Why the whole request is refused because of one variable. */
function rejection(ctx: Context, project: VercelProject, input: VariableInput): SimResponse | undefined {
  const { key, gitBranch, type } = input;
  const { anyBranch, unpushedBranches } = ctx.state.settings;
  const refused = typeRejection(ctx, key, type);
  if (refused) return refused;
  if (gitBranch === undefined || anyBranch) return undefined;
  if (gitBranch === project.link?.productionBranch)
    return vercelError(400, 'BAD_REQUEST', `The Production Branch "${gitBranch}" takes no preview variable.`);
  return unpushedBranches?.includes(gitBranch)
    ? vercelError(400, 'git_branch_not_found', `Branch "${gitBranch}" not found in the repository.`)
    : undefined;
}
