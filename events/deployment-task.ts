/** The `task` of the GitHub deployments that Lockkeeper records. Their webhooks are ignored. Users filter by it, so it must not change. */
export const ownDeploymentTask = 'deploy:lockkeeper';
