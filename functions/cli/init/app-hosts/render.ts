import { parse } from 'yaml';
import type { Todo } from '../../../../shared/adapters/definition/starter.ts';
import { orUndefined } from '../../../../shared/errors/error.ts';
import { isPlainMap } from '../../../../shared/json/json-value.ts';
import type { ProjectFolder } from '../repository/project-folders.ts';
import {
  type AppHost,
  type AppInput,
  type AppLines,
  changingValues,
  dependsOn,
  namePlaceholder,
  recipeLine,
  variableLines,
} from './app-host.ts';

type Service = Readonly<Record<string, unknown>>;

/** The recipe's parameters, by their keys in a Blueprint. */
const paramNames = {
  rootDir: 'root_dir',
  buildCommand: 'build_command',
  startCommand: 'start_command',
  dockerfilePath: 'dockerfile_path',
  dockerContext: 'docker_context',
  dockerCommand: 'docker_command',
  previewPlan: 'plan',
  region: 'region',
};

const mapsIn = (list: unknown): Service[] => [list].flat().filter(isPlainMap);

/** The Blueprint's web services that Render builds from the repository and that run code. */
function webServices({ read }: ProjectFolder): Service[] {
  const [blueprint = {}] = mapsIn(
    orUndefined(() => parse(read('render.yaml') ?? '', { logLevel: 'error', merge: true })),
  );
  const environments = mapsIn(blueprint['projects']).flatMap((project) => mapsIn(project['environments']));
  return [blueprint, ...environments]
    .flatMap((part) => mapsIn(part['services']))
    .map((service): Service => ({ runtime: service['env'], ...service }))
    .filter(({ type, runtime }) => type === 'web' && runtime !== 'static' && runtime !== 'image');
}

function serviceLines(input: AppInput, service: Service, suffix: string): AppLines {
  const id = input.newId(`app${suffix}`);
  const todo: Todo[] = [];
  function fillIn(param: string, placeholder: string, hint: string): string {
    todo.push({ path: `changes.${id}.${param}`, placeholder, hint });
    return placeholder;
  }
  const textAt = (key: string): string | undefined =>
    typeof service[key] === 'string' ? service[key].trim().replaceAll('${', () => '$${') : undefined;
  const runtimeHint = 'Use `docker`, or a language such as `python` with `build_command` and `start_command`.';
  const params = {
    ...dependsOn(input.after),
    name: `${/^[\w-]+$/.exec(textAt('name') ?? '')?.[0] ?? fillIn('name', namePlaceholder, 'Keep the ending.')}-\${ctx.slug}`,
    owner_id: fillIn('owner_id', 'fill-in-the-render-workspace', "The workspace's settings show its ID."),
    repo: textAt('repo') ?? fillIn('repo', 'fill-in-the-repository-url', 'Use the URL that Render has access to.'),
    branch: '${ctx.git.branch}',
    runtime: textAt('runtime') ?? fillIn('runtime', 'fill-in-the-runtime', runtimeHint),
    ...Object.fromEntries(
      Object.entries(paramNames).flatMap(([key, name]) => (textAt(key) ? [[name, textAt(key)]] : [])),
    ),
  };
  const service_id = { from: `${id}.id` };
  const variables = variableLines(input, id, 'render.env_var', (key, value) => ({ service_id, key, value }));
  const watch = changingValues(input.values);
  const deploy = recipeLine(input.newId(`deploy${suffix}`), 'render.deploy', {
    ...dependsOn(input.after, variables),
    service_id,
    ...(Object.keys(watch).length > 0 && { watch }),
  });
  return {
    lines: [recipeLine(id, 'render.web_service', params), ...variables, deploy],
    todo,
    notes: [
      `Turn off Render's own previews. Render builds the new service of line ${id} before it has variables, which may fail. Line ${deploy.id} then deploys it with them.`,
    ],
  };
}

export const render: AppHost = {
  id: 'render',
  title: 'Render',
  evidence: (folder) => (webServices(folder).length > 0 ? ['render.yaml'] : []),
  lines(input) {
    const { folder } = input;
    const declared = webServices(folder);
    const assumed = {
      ...(folder.path !== '.' && { rootDir: folder.path }),
      ...(folder.hasFile('Dockerfile') && { runtime: 'docker' }),
    };
    const all = (declared.length > 0 ? declared : [assumed]).map((service: Service) =>
      serviceLines(input, service, declared.length > 1 ? `-${service['name']}` : ''),
    );
    return {
      lines: all.flatMap(({ lines }) => lines),
      todo: all.flatMap(({ todo }) => todo),
      notes: all.flatMap(({ notes }) => notes),
    };
  },
};
