/**
 * Vercel's REST API, as far as variables and deployments go. What it assumes (verified: against the schemas Vercel publishes with its SDK 1.28):
 *
 * - V1  Bearer authentication; errors are `{error: {code, message}}`. Shape verified. No token is 401, not verified.
 * - V2  `teamId` names the team that owns the project; another team's id answers 403 `forbidden`; without one the token's default
 *       team is meant. Parameter verified, behaviour not.
 * - V3  `GET /v10/projects/{p}/env` answers `{envs, pagination: {count, next, prev}}`; `next` is a moment that goes into `until`.
 *       Shape verified; the parameters `until` and `limit` are not in the description.
 * - V4  Lists hold ciphertext even with the deprecated `decrypt=true`: from users' reports, not verified.
 *       `GET /v1/projects/{p}/env/{id}` returns one variable decrypted. Verified.
 * - V5  A `sensitive` value is never shown again. Verified for one variable (the value is absent), not for lists (it is empty).
 * - V6  `POST /v10/projects/{p}/env` takes one object or an array and answers 201 `{created, failed}`: `created` is an object or an
 *       array as the body was, `failed` is `[{error: {code, message, key, …}}]`. Verified.
 * - V7  A variable conflicts with one of the same key and branch that shares a target. `upsert=true` overwrites it in place, under its
 *       id, when the targets are the same, and fails otherwise. Not verified.
 * - V8  Without upsert a conflict is 403 `ENV_ALREADY_EXISTS` for one variable, and an entry under `failed` for several. Not verified.
 * - V9  `DELETE /v9/projects/{p}/env/{id}` answers 200 with the variable that was removed; 404 when it is gone. Not verified.
 * - V10 `GET /v7/deployments` (and v6) lists newest first, filtered by `projectId`, `sha`, `branch`, `target`, `state`, `until`, `since`,
 *       `limit` (20, to 100); a preview has target null and is found by `target=preview`. Parameters verified, the last part not.
 * - V11 `GET /v13/deployments/{id or host name}` answers one; its `readyState` and `status` are the same. Verified.
 * - V12 `POST /v13/deployments` starts a build: of `gitSource` (type, repoId or org and repo, ref, sha), or of the commit of
 *       `deploymentId`. Path and answer verified, the rules not.
 * - V13 Vercel builds every pushed commit of a linked repository by itself. For a commit nobody pushed here (a plan run from somebody's
 *       terminal) the first question about it counts as the push: that is the fake's own convenience. Not verified.
 * - V14 `PATCH /v9/projects/{p}/env/{id}` changes value and type of the one variable and answers it, its value as ciphertext. Path, body and
 *       answer verified. A sensitive variable stays one. Not verified.
 * - V15 A deployment of a branch has a host name of the branch beside its own, `<project>-git-<branch>-<owner>.vercel.app`, which goes over to
 *       the branch's newest ready deployment: in `meta.branchAlias`, and in `alias` of the one deployment once it is ready. That `alias` is
 *       a list of names is verified. That Vercel shortens names over 63 characters is left out here. The rest: Not verified.
 * - V16 `source` is a guess, so builds started through the API are reported as `git`. The request's `meta` is kept. Verified.
 * - V17 A skipped build ends as `CANCELED`, with the reason in `errorMessage`. The Ignored Build Step also runs for builds started through the API.
 *       No build is certain to send a GitHub event. The fields are verified; the behaviour is from users' reports, not verified.
 * - V18 With `autoAssignCustomDomains: false` a production build is `READY` and `STAGED`. `POST /v10/projects/{p}/promote/{id}` answers 201 and
 *       works in the background. Verified. As in Vercel's CLI, it takes the body `{}`, and `rollbackInfo=true` on the project shows its progress.
 *       It answers 409 for the live deployment and switches `autoAssignCustomDomains` back on: from users' reports, not verified.
 * - V19 A preview variable for the production branch or an unpushed branch is refused with 400. From users' reports. Not verified.
 * - V20 A team that requires sensitive variables converts or refuses other types, and a list can lag behind writes. Each is a setting. Not verified.
 * - V21 A list counts production variables hidden from the token in `hiddenProductionEnvCount`. The field is verified, the behaviour not.
 * - V22 `GET /v9/projects/{p}/custom-environments` lists custom environments. Variables name them in `customEnvironmentIds`, new builds in
 *       `customEnvironmentSlugOrId`, deployments in `customEnvironment`. Verified.
 * - V23 A variable write that overlaps another in the project answers 400 `envs_ongoing_update`. From public clients, not verified.
 *       `updateMs` sets how long a write lasts.
 */
import type { Answer, Incoming } from '../wire/answer.ts';
import type { Routes } from '../wire/router.ts';
import type { Scene } from '../world/world.ts';
import { createDeployment, getDeployment, listDeployments } from './deploy-routes.ts';
import { changeVariable, createVariables, getVariable, listVariables, removeVariable } from './env-routes.ts';
import { vercelError } from './errors.ts';
import { getProject, listCustomEnvironments, promote, updateProject } from './project-routes.ts';
import { findProject } from './projects.ts';
import type { VercelProject } from './state.ts';

export const vercelRoutes: Routes<Scene> = {
  'GET /v9/projects/:project': inProject(getProject),
  'PATCH /v9/projects/:project': inProject(updateProject),
  'POST /v10/projects/:project/promote/:deployment': inProject(promote),
  'GET /v9/projects/:project/custom-environments': inProject(listCustomEnvironments),
  'GET /v10/projects/:project/env': inProject(listVariables),
  'POST /v10/projects/:project/env': inProject(exclusively(createVariables)),
  'GET /v1/projects/:project/env/:variable': inProject(getVariable),
  'PATCH /v9/projects/:project/env/:variable': inProject(exclusively(changeVariable)),
  'DELETE /v9/projects/:project/env/:variable': inProject(exclusively(removeVariable)),
  'GET /v7/deployments': listDeployments,
  'GET /v6/deployments': listDeployments,
  'GET /v13/deployments/:deployment': getDeployment,
  'POST /v13/deployments': createDeployment,
};

/** Finds the project by id or name, for the team that asks. */
function inProject(then: (request: Incoming, scene: Scene, project: VercelProject) => Answer) {
  return (request: Incoming, scene: Scene): Answer => {
    const team = request.query.get('teamId');
    const project = findProject(scene, request.params['project'] ?? '', team);
    if (team !== null && !scene.world.vercel.projects.some((each) => each.accountId === team)) return vercelError(403, 'forbidden', 'Not authorized');
    if (project === undefined || (team !== null && project.accountId !== team)) return vercelError(404, 'not_found', 'Project not found.');
    return then(request, scene, project);
  };
}

function exclusively(write: typeof createVariables): typeof createVariables {
  return (request, scene, project) => {
    if (scene.now < (project.updatingUntil ?? 0))
      return { ...vercelError(400, 'envs_ongoing_update', 'Another variable update is in progress.'), locked: true };
    const { updateMs } = scene.world.vercel.settings;
    if (updateMs) project.updatingUntil = scene.now + updateMs;
    return write(request, scene, project);
  };
}
