/** What the line of a root or a unit reads of other stacks, and the names by which they read it. */

import type { PlanValue } from '../../../model/config/plan.ts';
import type { Dependency, FoundStack, LinkFinder } from '../../definition/detection.ts';
import { statesOf } from './remote-states.ts';
import { orderOnly, stateKeysOfUnit, terragruntUnits, unitAt } from './terragrunt-units.ts';

type Line = Parameters<ReturnType<LinkFinder>>[0];

const paramsOf = ({ root, variables, backendConfig = [] }: Line): FoundStack['params'] => ({
  path: root.path,
  workspace: root.stack ?? 'default',
  var_files: root.varFiles,
  variables,
  backend_config: backendConfig as PlanValue,
});

export const rootLinks: LinkFinder = (files) => (line) => {
  const params = paramsOf(line);
  const { keys, dependencies } = statesOf(files, params);
  return { params, keys: [`folder:${params.path}`, ...keys], dependencies };
};

export const unitLinks: LinkFinder = (files) => {
  let all: readonly FoundStack[] | undefined;
  function generatedAt(path: string): FoundStack | undefined {
    all ??= terragruntUnits(files).stacks;
    return all.find(({ params }) => params.path === path);
  }
  return (line) => {
    const params = paramsOf(line);
    const isCommitted = files.namesIn(params.path).includes('terragrunt.hcl');
    const { keys = [], dependencies = [] } =
      (isCommitted ? unitAt(files, params.path) : generatedAt(params.path)) ?? {};
    return {
      params,
      keys: [...keys, ...stateKeysOfUnit(files, params)],
      dependencies: dependencies
        .filter(({ label }) => label !== orderOnly)
        .map((dependency) => ({ select: inSameWorkspace, ...dependency })),
    };
  };
};

/** Terragrunt reads a dependency in the reader's workspace. */
const inSameWorkspace: NonNullable<Dependency['select']> = (candidates, reader) =>
  candidates.filter(({ params }) => params['workspace'] === reader.params['workspace']);
